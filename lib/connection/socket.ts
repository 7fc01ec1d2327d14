import { createConnection, type Socket } from 'node:net'
import type { Duplex } from 'node:stream'
import { Observable } from 'rxjs'
import { shown } from '../support/shown'
import type { ResolvedOptions } from './connection-options'

/** The maximum number of bytes per read. */
const READ_BYTES = 256 * 1024
/**
 * If the other side sends nothing for this many ms, the system probes it once a second, and ends the socket after ten
 * probes without an answer. Source: libuv `uv__tcp_keepalive`.
 */
const KEEPALIVE_DELAY = 5_000
/** How long Node tries each address of a host name, in ms. The system repeats a lost packet only after 1 s. */
const ADDRESS_TIMEOUT = 1_500

interface SocketSettings {
  /** Whether the socket keeps the process alive. */
  readonly ref: boolean
  /** Called with the socket when it is connected. */
  readonly onOpen: (socket: Duplex) => void
}

/**
 * A cold Observable of the chunks that a socket reads. Subscribing connects the socket, and unsubscribing closes it.
 * Completes when the other side ends the connection, and errors with the error of the system. A chunk is only valid
 * until `next` returns, because the next chunk overwrites its bytes.
 */
export function openSocket(options: ResolvedOptions, { ref, onOpen }: SocketSettings): Observable<Buffer> {
  return new Observable((subscriber) => {
    const received = (chunk: Buffer): void => subscriber.next(chunk)
    const socket = options.socket ? userSocket(options, received) : tcpSocket(options, received)
    socket.once('error', (error) => subscriber.error(error))
    socket.once('end', () => subscriber.complete())
    socket.once('close', () => subscriber.complete())
    const open = (): void => {
      // If Node has tried several addresses, the socket has a new handle, for which `unref` must be called again.
      if (!ref) unref(socket)
      onOpen(socket)
    }
    if (!ref) unref(socket)
    if ('connecting' in socket && socket.connecting) socket.once('connect', open)
    else open()
    return () => {
      // Without a listener, a late error would end the process.
      socket.on('error', () => undefined)
      socket.destroy()
    }
  })
}

const unref = (socket: Duplex & Partial<Pick<Socket, 'unref'>>): void => void socket.unref?.()

/** The socket that the option `socket` returns. */
function userSocket({ address, socket: make }: ResolvedOptions, received: (chunk: Buffer) => void): Duplex {
  const socket: (Partial<Duplex> & Partial<Pick<Socket, 'setKeepAlive'>>) | undefined = make?.(address)
  if (typeof socket?.on !== 'function') {
    throw new TypeError(`the option socket must return a Duplex, not ${shown(socket)}`)
  }
  if (!socket.writable)
    throw new Error('the option socket returned a socket that has ended: make a new one for each connection')
  // A TLS socket passes this on to its TCP socket, also while it connects. Source: Node, net.js, `setKeepAlive`.
  socket.setKeepAlive?.(true, KEEPALIVE_DELAY)
  return socket.on('data', received)
}

/** All sockets share one buffer, so that reading allocates no memory. Node delivers each chunk before the next read. */
let readBuffer: Buffer | undefined

function tcpSocket({ address }: ResolvedOptions, received: (chunk: Buffer) => void): Socket {
  const buffer = (readBuffer ??= Buffer.allocUnsafeSlow(READ_BYTES))
  return createConnection({
    ...address,
    autoSelectFamilyAttemptTimeout: ADDRESS_TIMEOUT,
    noDelay: true,
    keepAlive: true,
    keepAliveInitialDelay: KEEPALIVE_DELAY,
    onread: {
      buffer,
      callback: (size) => {
        received(buffer.subarray(0, size))
        return true
      },
    },
  })
}
