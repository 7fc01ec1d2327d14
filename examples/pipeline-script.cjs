#!/usr/bin/env node
// Answers with the pipeline of examples/pipeline.cjs. An agent starts this file for each of these queries:
//
//   serf agent -event-handler "query:upcase,query:reverse=$PWD/examples/pipeline-script.cjs"
//   serf query -no-ack reverse foo
const { events$, ofQuery, respond } = require('serfx/handler')
const { pipeline } = require('./pipeline.cjs')

pipeline({ ofQuery, respond })(events$).subscribe()
