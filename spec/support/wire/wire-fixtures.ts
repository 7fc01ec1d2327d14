import captured from '../../fixtures/wire/replies.json'
import { requestBytes } from './wire-connection'
import { type Scene, SCENES } from './wire-scenes'

/** A scene with the bytes that a real agent sent in it. `npm run capture-wire` writes them. */
export interface WireFixture extends Omit<Scene, 'requests'> {
  readonly requests: readonly Buffer[]
  /** One MessagePack object per entry, in the order in which they came. */
  readonly reply: readonly Buffer[]
}

const replies: Readonly<Record<string, readonly string[]>> = captured.replies

export const wireFixtures: readonly WireFixture[] = SCENES.map((scene) => ({
  ...scene,
  requests: [...scene.requests, ...(scene.later?.requests ?? [])].map((request) => requestBytes(...request)),
  reply: (replies[scene.name] ?? []).map((hex) => Buffer.from(hex, 'hex')),
}))

export function wireFixture(name: string): WireFixture {
  const fixture = wireFixtures.find((candidate) => candidate.name === name)
  if (!fixture) throw new Error(`there is no scene ${name}`)
  return fixture
}
