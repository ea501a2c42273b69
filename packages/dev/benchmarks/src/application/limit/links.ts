import { privateNetwork } from '@dbcluster/network'
import type { Stream } from '@libp2p/interface'
import { noise } from '@libp2p/noise'
import { tcp } from '@libp2p/tcp'
import { yamux } from '@libp2p/yamux'
import { multiaddr } from '@multiformats/multiaddr'
import { createLibp2p } from 'libp2p'

const PROTOCOL = '/limit'
/** The length of a frame, and the number of its call. */
const HEADER_BYTES = 8
const CALL_LIMIT_MS = 30_000

type Write = (id: number, text: string) => void

/** Sends a text to another node, and gets a text back. */
export type Call = (text: string, respond: (text: string) => void) => void

const addressOf = (port: number): string => `/ip4/127.0.0.1/tcp/${port}`

/** Answers the calls of other nodes, over libp2p with Noise in a private network. @returns a function that connects to a port */
export const listen = async (
  port: number,
  answer: (text: string) => string | Promise<string>,
): Promise<(port: number) => Promise<Call>> => {
  const host = await createLibp2p({
    addresses: { listen: [addressOf(port)] },
    transports: [tcp()],
    connectionEncrypters: [noise()],
    streamMuxers: [yamux()],
    connectionProtector: privateNetwork({ keys: [Buffer.alloc(32, 1)] }),
  })
  await host.handle(PROTOCOL, (stream) => {
    const respond = async (id: number, text: string): Promise<void> => write(id, await answer(text))
    const write = framed(stream, (id, text) => void respond(id, text))
  })
  return async (other) => callOver(await host.dialProtocol(multiaddr(addressOf(other)), PROTOCOL))
}

const callOver = (stream: Stream): Call => {
  const waiting = new Map<number, { readonly respond: (text: string) => void; readonly timer: NodeJS.Timeout }>()
  let lastId = 0
  const write = framed(stream, (id, text) => {
    const call = waiting.get(id)
    waiting.delete(id)
    clearTimeout(call?.timer)
    call?.respond(text)
  })
  return (text, respond) => {
    waiting.set(++lastId, { respond, timer: setTimeout(() => process.exit(1), CALL_LIMIT_MS) })
    write(lastId, text)
  }
}

/** The frames of one turn of the event loop share a packet. */
const framed = (stream: Stream, receive: Write): Write => {
  let rest = Buffer.alloc(0)
  const unsent: Buffer[] = []
  stream.addEventListener('message', ({ data }) => {
    rest = Buffer.concat([rest, data.subarray()])
    for (; rest.length >= HEADER_BYTES && rest.length >= rest.readUInt32BE(); rest = rest.subarray(rest.readUInt32BE()))
      receive(rest.readUInt32BE(4), rest.toString('utf8', HEADER_BYTES, rest.readUInt32BE()))
  })
  return (id, text) => {
    const frame = Buffer.allocUnsafe(HEADER_BYTES + Buffer.byteLength(text))
    frame.writeUInt32BE(frame.length)
    frame.writeUInt32BE(id, 4)
    frame.write(text, HEADER_BYTES)
    if (unsent.push(frame) === 1) setImmediate(() => stream.send(Buffer.concat(unsent.splice(0))))
  }
}
