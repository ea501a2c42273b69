import type { MessageStream, StreamMuxer, StreamMuxerFactory } from '@libp2p/interface'
import { yamux } from '@libp2p/yamux'
import type { Uint8ArrayList } from 'uint8arraylist'
import { BOUNDS } from '../bounds.js'

/** A connection as yamux has it; its bound is a public field of the class, and absent from the interface. */
type Bounded = MessageStream & Encrypted & { maxWriteBufferLength?: number }

const HEADER_BYTES = 12
const LENGTH_AT = 8

/** A stream as yamux has it. */
interface YamuxStream {
  readonly state: number
  /** What the other side may send at once, */
  readonly recvWindow: number
  /** and what is left of that. */
  readonly recvWindowCapacity: number
  sendWindowUpdate: () => void
}

/** yamux makes every stream with this method, whichever side opens it. */
interface YamuxMuxer {
  _newStream: (...init: readonly unknown[]) => YamuxStream
}

const ESTABLISHED = 3

/**
 * Lets the other side send more when it has used half of what it may. yamux says so after each message, which costs about as much as
 * the message.
 */
const savingUpdates = (muxer: StreamMuxer): StreamMuxer => {
  const yamuxMuxer = muxer as unknown as YamuxMuxer
  const newStream = yamuxMuxer._newStream.bind(muxer)
  yamuxMuxer._newStream = (...init) => {
    const stream = newStream(...init)
    const sendWindowUpdate = stream.sendWindowUpdate.bind(stream)
    stream.sendWindowUpdate = () => {
      const isHalfLeft = stream.recvWindowCapacity > stream.recvWindow / 2
      if (stream.state !== ESTABLISHED || !isHalfLeft) sendWindowUpdate()
    }
    return stream
  }
  return muxer
}

/** A connection as Noise has it. The decoder is private in its types. */
interface Encrypted {
  readonly decoder?: { lengthDecoder: (data: Uint8ArrayList) => number }
}

/** After each packet, Noise throws and catches an error because no further length follows. Its stack trace costs more than the decryption. */
const savingErrors = ({ decoder }: Encrypted): void => {
  // The decoder also waits for more data if the bytes of a length are missing.
  if (decoder !== undefined) decoder.lengthDecoder = (data) => (data.byteLength < 2 ? 0 : data.getUint16(0))
}

/**
 * yamux with bounds that it lacks: it would gather a frame of up to 4 GiB before it looks at the window, and answer
 * pings of a peer that never reads what it is sent.
 * @see https://github.com/hashicorp/yamux/blob/master/spec.md
 */
export const boundedMuxer = () => (): StreamMuxerFactory => {
  const { streamWindowBytes, streamsPerConnection, streamWriteBytes, connectionWriteBytes } = BOUNDS
  const inner = yamux({
    maxInboundStreams: streamsPerConnection,
    maxOutboundStreams: streamsPerConnection,
    streamOptions: {
      maxStreamWindowSize: streamWindowBytes,
      // A paused stream may still receive a full window, so the window has to be smaller than the read buffer.
      maxReadBufferLength: 4 * streamWindowBytes,
      maxWriteBufferLength: streamWriteBytes,
    },
  })()
  return {
    protocol: inner.protocol,
    createStreamMuxer: (connection: Bounded) => {
      connection.maxWriteBufferLength = connectionWriteBytes
      savingErrors(connection)
      const muxer = inner.createStreamMuxer(connection)
      // Private in yamux' types; a test notices if it changes. What is left here after each chunk is a frame that isn't
      // complete, header first. Only a frame with data can be longer than its header.
      const { buffer } = Reflect.get(muxer, 'decoder') as { readonly buffer: Uint8ArrayList }
      connection.addEventListener('message', () => {
        if (buffer.byteLength < HEADER_BYTES || buffer.getUint32(LENGTH_AT) <= streamWindowBytes) return
        connection.abort(new Error('a frame is larger than any window'))
      })
      return savingUpdates(muxer)
    },
  }
}
