import * as fc from 'fast-check'
import { ProtocolError } from 'serfx'
import { observe } from '../support/observe/recording'
import { Intake } from '../support/peers/intake'
import { anyMessage, anyText, anyWireMember } from '../support/wire/arbitrary'
import { cutAt, cutEvery } from '../support/wire/cuts'
import { everyCommand } from '../support/wire/every-command'
import { double, frame, header, type Packable } from '../support/wire/pack'

type Command = keyof typeof everyCommand

/** A command, and the frames that the agent sends for it. */
interface Exchange {
  readonly command: Command
  readonly reply: (seq: number) => Buffer[]
}

const anyPayload: fc.Arbitrary<Packable> = fc.oneof(fc.uint8Array({ maxLength: 600 }), fc.constant(null))
const anyNumber = fc.bigInt({ min: 0n, max: 2n ** 64n - 1n })
const anyDictionary = fc.dictionary(anyText, anyText, { maxKeys: 5 })

const answered = <T extends Packable>(command: Command, anyBody: fc.Arbitrary<T>) =>
  anyBody.map((body): Exchange => ({ command, reply: (seq) => [frame(seq, body)] }))

/** Of a command that the agent accepts first. */
const recorded = <T extends Packable>(command: Command, anyRecord: fc.Arbitrary<T>) =>
  fc.array(anyRecord, { minLength: 1, maxLength: 3 }).map((records): Exchange => ({
    command,
    reply: (seq) => [header(seq), ...records.map((record) => frame(seq, record))],
  }))

/** What an agent may send. */
const anyExchange: fc.Arbitrary<Exchange> = fc.oneof(
  answered('members', fc.record({ Members: fc.array(anyWireMember, { maxLength: 6 }) })),
  fc
    .record({ Num: fc.nat(), error: anyText })
    .map(({ Num, error }): Exchange => ({ command: 'join', reply: (seq) => [frame(seq, { Num }, error)] })),
  answered('stats', fc.record({ agent: anyDictionary, serf: anyDictionary, tags: anyDictionary })),
  anyText
    .filter((text) => text !== '')
    .map((error): Exchange => ({ command: 'members', reply: (seq) => [header(seq, error)] })),
  recorded(
    'query',
    fc.record({
      From: anyText,
      Payload: anyPayload,
      Type: fc.constantFrom('ack', 'response', 'done', 'later'),
    }),
  ),
  recorded(
    'stream',
    fc.oneof(
      fc.record({
        Coalesce: fc.boolean(),
        Event: fc.constant('user'),
        LTime: anyNumber,
        Name: anyText,
        Payload: anyPayload,
      }),
      fc.record({
        Event: fc.constant('query'),
        ID: anyNumber,
        LTime: anyNumber,
        Name: anyText,
        Payload: anyPayload,
      }),
      fc.record({ Event: fc.constant('member-join'), Members: fc.array(anyWireMember, { maxLength: 3 }) }),
    ),
  ),
  recorded('monitor', fc.record({ Log: anyText })),
  answered(
    'get-coordinate',
    fc.double().map((value) => ({
      Coord: { Adjustment: double(value), Error: double(value), Height: double(value), Vec: [double(value)] },
      Ok: true,
    })),
  ),
  // For no request, with a body and without.
  anyMessage.map((body): Exchange => ({ command: 'leave', reply: (seq) => [frame(seq + 100, { body })] })),
  anyNumber
    .filter((seq) => seq > 100_000n)
    .map((seq): Exchange => ({ command: 'leave', reply: () => [header(seq)] })),
  // For a request, with the wrong body.
  fc
    .constantFrom<Command>('members', 'join', 'stats', 'get-coordinate')
    .chain((command) => answered(command, anyMessage)),
  fc.constantFrom<Command>('query', 'stream', 'monitor').chain((command) => recorded(command, anyMessage)),
)

/** Commands with the seqs from 1 on, and what the agent sends for them. */
interface Conversation {
  readonly commands: readonly Command[]
  readonly frames: readonly Buffer[]
}

const conversations = (minLength: number, maxLength: number): fc.Arbitrary<Conversation> =>
  fc.array(anyExchange, { minLength, maxLength }).map((exchanges) => ({
    commands: exchanges.map(({ command }) => command),
    frames: exchanges.flatMap(({ reply }, index) => reply(index + 1)),
  }))

interface Outcome {
  readonly outcomes: Intake['outcomes']
  /** Whether the connection has ended over what came. */
  readonly refused: boolean
}

function outcome(
  { commands }: Pick<Conversation, 'commands'>,
  pieces: readonly Buffer[],
  { maxFrameBytes, observed = false }: { maxFrameBytes?: number | undefined; observed?: boolean } = {},
): Outcome {
  using intake = new Intake({ maxFrameBytes })
  const { connection } = intake
  const ended = observe(connection.closed$)
  if (observed) observe(connection.frames$)
  intake.ask(...commands.map((command) => everyCommand[command])).read(...pieces)
  // Anything else would be a mistake of the decoder.
  if (connection.closed) expect(ended.values[0]?.cause).toBeInstanceOf(ProtocolError)
  return { outcomes: intake.outcomes, refused: connection.closed }
}

/**
 * The same, whether a malformed reply has been noticed or not: where a list is cut decides when that happens, perhaps
 * only after it is too large.
 */
function readable({ outcomes, refused }: Outcome): Outcome {
  return {
    outcomes: outcomes.map(({ values, end }) => ({ values, end: end === 'PROTOCOL_ERROR' ? false : end })),
    refused,
  }
}

describe('any frames', () => {
  it('come out the same however they are cut, whether shown or not', async () => {
    await fc.assert(
      fc.property(conversations(1, 12), fc.array(fc.nat(4000), { maxLength: 8 }), (given, cuts) => {
        const bytes = Buffer.concat(given.frames)
        const expected = outcome(given, given.frames)
        expect(expected.refused).toBe(false)
        for (const pieces of [[bytes], cutAt(bytes, ...cuts), cutEvery(bytes, 1), cutEvery(bytes, 13)]) {
          expect(outcome(given, pieces)).toEqual(expected)
          expect(outcome(given, pieces, { observed: true })).toEqual(expected)
        }
      }),
      { numRuns: 150 },
    )
  })

  it('are refused at the same place however they are cut when they exceed a small limit', async () => {
    await fc.assert(
      fc.property(
        conversations(1, 4),
        fc.integer({ min: 40, max: 1200 }),
        fc.array(fc.nat(1000), { maxLength: 5 }),
        (given, maxFrameBytes, cuts) => {
          const bytes = Buffer.concat(given.frames)
          const expected = readable(outcome(given, [bytes], { maxFrameBytes }))
          for (const pieces of [given.frames, cutAt(bytes, ...cuts), cutEvery(bytes, 1)])
            expect(readable(outcome(given, pieces, { maxFrameBytes }))).toEqual(expected)
        },
      ),
      { numRuns: 300 },
    )
  })
})

describe('random bytes', () => {
  const hostile = fc.oneof(
    fc
      .uint8Array({ maxLength: 300 })
      .map((bytes) => ({ commands: ['members' as const], bytes: Buffer.from(bytes) })),
    // Far more likely to be taken for the protocol at first.
    fc
      .record({ good: conversations(1, 3), bad: fc.uint8Array({ maxLength: 60 }) })
      .map(({ good: { commands, frames }, bad }) => ({ commands, bytes: Buffer.concat([...frames, bad]) })),
    fc
      .record({ good: conversations(1, 1), at: fc.nat(500), byte: fc.nat(255) })
      .map(({ good: { commands, frames }, at, byte }) => {
        const bytes = Buffer.concat(frames)
        bytes[at % bytes.length] = byte
        return { commands, bytes }
      }),
  )

  it('are refused or wait for more, and come to the same end however they are cut', async () => {
    const anyOptions = fc.record({ maxFrameBytes: fc.constantFrom(undefined, 2000), observed: fc.boolean() })
    await fc.assert(
      fc.property(hostile, fc.array(fc.nat(400), { maxLength: 4 }), anyOptions, (given, cuts, options) => {
        const expected = readable(outcome(given, [given.bytes], options))
        for (const pieces of [cutEvery(given.bytes, 1), cutAt(given.bytes, ...cuts)])
          expect(readable(outcome(given, pieces, options))).toEqual(expected)
      }),
      { numRuns: 1000 },
    )
  })
})
