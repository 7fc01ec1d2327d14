name: Random calls and faults

on:
  schedule:
    - cron: '17 4 * * 1'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  random:
    runs-on: ubuntu-latest
    container: node:26-bookworm
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v6
      - run: npm ci
      # Each run has a new seed. After a failure, the log ends with the command that repeats it.
      - run: npm run random -- --runs 30000
