import { isUtf8 } from 'node:buffer'
import type { ShownPayload } from '../state'

export const shownPayload = (payload: Buffer): ShownPayload =>
  isUtf8(payload) ? { text: payload.toString() } : { hex: payload.toString('hex') }
