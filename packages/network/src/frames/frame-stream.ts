import { toDbClusterError } from '@dbcluster/protocol'
import type { Stream } from '@libp2p/interface'
import { Uint8ArrayList } from 'uint8arraylist'
import { BOUNDS } from '../bounds.js'
import type { Connections } from '../connections/connections.js'
import type { GuestMemory } from '../connections/guest-memory.js'
import type { SilenceWatcher } from '../connections/silence-watcher.js'
import type { Violations } from '../peers/violations.js'
import { encodeFrame, type Frame, HEADER_BYTES } from './frame.js'
import { FrameDecoder } from './frame-decoder.js'

/** Bytes handed to the stream at a time. */
const BATCH_BYTES = 128 * 1024

/** A frame on its way. */
export interface OutgoingFrame {
  readonly frame: Frame
  /** True from the moment its first byte may have reached the other side. */
  readonly sent: boolean
}

/** The parts of the host that a stream reports its traffic and its faults to. */
export interface FrameStreamParts {
  readonly connections: Connections
  readonly health: { heard(peerId: string): void }
  readonly memory: GuestMemory
  readonly silence: SilenceWatcher
  readonly violations: Violations
}

export interface FrameStreamInit {
  readonly parts: FrameStreamParts
  readonly peerId: string
  /** @throws Error if the peer may not send this frame; it is disconnected */
  readonly onFrame: (frame: Frame) => void
  /** Called once, with the frames that were not sent. */
  readonly onEnd: (reason: string, unsent: readonly Frame[]) => void
}

/** Frames to and from a peer, in order. Those written before the stream is attached, or while it is full, wait. */
export class FrameStream {
  readonly #init: FrameStreamInit
  readonly #decoder = new FrameDecoder(BOUNDS.payloadBytes)
  #stream: Stream | undefined
  #queue: { readonly frame: Frame; sent: boolean }[] = []
  #queuedBytes = 0
  #flushPlanned = false
  #blocked = false
  #ended = false

  constructor(init: FrameStreamInit) {
    this.#init = init
  }

  /** Frames that wait to be sent. */
  get queuedFrames(): number {
    return this.#queue.length
  }

  get queuedBytes(): number {
    return this.#queuedBytes
  }

  /** Parts of a frame, frames that wait, and what libp2p holds of either. */
  get heldBytes(): number {
    const { readBufferLength = 0, writeBufferLength = 0 } = this.#stream ?? {}
    return this.#decoder.pendingBytes + this.#queuedBytes + readBufferLength + writeBufferLength
  }

  /** Whether all frames have left this process. */
  get isFlushed(): boolean {
    return this.#queue.length === 0 && this.#stream?.writeBufferLength === 0
  }

  attach(stream: Stream): void {
    if (this.#ended) return stream.abort(new Error('no longer needed'))
    this.#stream = stream
    // 'end' comes after all data; a killed peer's stream ends as cleanly as a closed one.
    stream.addEventListener('end', () => this.end('the other side ended the stream'))
    stream.addEventListener('close', ({ error }) => this.end(error?.message ?? 'the stream was closed'))
    stream.addEventListener('message', ({ data }) => this.#received(data))
    // `onDrain()` of libp2p 3.3 resolves only the first time.
    stream.addEventListener('drain', () => {
      this.#blocked = false
      this.#planFlush()
    })
    // A stream over the other side's limit is handed out already reset.
    if (stream.status !== 'open') return this.end(`the stream is ${stream.status}`)
    this.#planFlush()
  }

  write(frame: Frame): OutgoingFrame {
    const outgoing = { frame, sent: false }
    this.#queue.push(outgoing)
    this.#queuedBytes += bytesOf(frame)
    this.#init.parts.memory.passed(frame.payload.length)
    this.#planFlush()
    return outgoing
  }

  /** Takes a frame back. False if it was sent already. */
  drop(outgoing: OutgoingFrame): boolean {
    if (outgoing.sent) return false
    this.#queue = this.#queue.filter((other) => other !== outgoing)
    this.#queuedBytes -= bytesOf(outgoing.frame)
    return true
  }

  end(reason: string): void {
    if (this.#ended) return
    this.#ended = true
    this.#init.onEnd(
      reason,
      this.#queue.map(({ frame }) => frame),
    )
    this.#queue = []
    this.#queuedBytes = 0
    if (this.#stream?.status === 'open') this.#stream.abort(new Error(reason))
  }

  #received(data: Uint8Array | Iterable<Uint8Array>): void {
    const { parts, peerId, onFrame } = this.#init
    parts.health.heard(peerId)
    parts.silence.heard(peerId)
    try {
      for (const chunk of data instanceof Uint8Array ? [data] : data) {
        parts.memory.passed(chunk.length)
        for (const frame of this.#decoder.push(chunk)) if (!this.#ended) onFrame(frame)
      }
    } catch (error) {
      const violation = toDbClusterError(error)
      this.end(violation.message)
      parts.connections.abort(peerId, violation)
      parts.violations.add(peerId, 'framingViolations', violation.message)
    }
  }

  #planFlush(): void {
    if (this.#flushPlanned || this.#stream === undefined || this.#blocked || this.#queue.length === 0) return
    this.#flushPlanned = true
    // The frames of one turn of the event loop share a packet: encryption, system calls and wake-ups cost more than a request.
    setImmediate(() => {
      this.#flushPlanned = false
      try {
        this.#flush(this.#stream)
      } catch (error) {
        this.end(toDbClusterError(error).message)
      }
    })
  }

  #flush(stream: Stream | undefined): void {
    while (stream !== undefined && !this.#blocked && this.#queue.length > 0) {
      // `drain` also comes when only the connection has room again. While the stream itself still holds data there will
      // be another one; what is sent before it would pile up in the stream, past every bound.
      this.#blocked = stream.writableNeedsDrain && stream.writeBufferLength > 0
      if (this.#blocked) return
      const pieces: Uint8Array[] = []
      let [count, bytes] = [0, 0]
      for (const outgoing of this.#queue) {
        if (count > 0 && bytes + bytesOf(outgoing.frame) > BATCH_BYTES) break
        pieces.push(...encodeFrame(outgoing.frame))
        bytes += bytesOf(outgoing.frame)
        outgoing.sent = true
        count++
      }
      this.#queue.splice(0, count)
      this.#queuedBytes -= bytes
      // One piece of memory passes through the layers of libp2p faster than many.
      this.#blocked = !stream.send(bytes <= BATCH_BYTES ? Buffer.concat(pieces, bytes) : new Uint8ArrayList(...pieces))
    }
  }
}

const bytesOf = ({ payload }: Frame): number => HEADER_BYTES + payload.length
