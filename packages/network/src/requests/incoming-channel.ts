import type { Logger } from '@dbcluster/protocol'
import { Cancellation, DbClusterError, isDbClusterError } from '@dbcluster/protocol'
import type { Connection, Stream } from '@libp2p/interface'
import type { Admission } from '../admission/admission.js'
import { BOUNDS } from '../bounds.js'
import { FRAME, type Frame } from '../frames/frame.js'
import type { FrameStreamParts } from '../frames/frame-stream.js'
import { FrameStream } from '../frames/frame-stream.js'
import type { Listeners } from '../listeners.js'
import type { HandleOptions, IncomingMessage, RequestHandler } from '../network.js'
import { encodeError } from './error-frame.js'

/** One protocol, and who handles what comes in on it. */
export interface Protocol extends Required<HandleOptions> {
  readonly name: string
  handler: RequestHandler | undefined
  readonly messages: Listeners<[IncomingMessage]>
  /** How many requests the handler is busy with, by peer and over all of its streams. */
  readonly busy: Map<string, number>
}

/** The parts of the host that {@link IncomingChannel} uses. */
export interface IncomingChannelParts extends FrameStreamParts {
  readonly logger: Logger
  readonly admission: Admission
  readonly protocols: { readonly channels: Set<IncomingChannel> }
}

/** Serves what a peer asks on one stream. Handlers run side by side; none holds up the stream. */
export class IncomingChannel {
  readonly peerId: string
  /** The peer has not proven that it is a member. */
  readonly isGuest: boolean
  readonly #parts: IncomingChannelParts
  readonly #protocol: Protocol
  readonly #stream: Stream
  readonly #frames: FrameStream
  readonly #running = new Map<number, Cancellation>()
  /** Bytes of the requests that handlers are busy with. */
  #requestBytes = 0
  #paused = false
  #leaving = false

  constructor(
    parts: IncomingChannelParts,
    protocol: Protocol,
    { stream, connection }: { stream: Stream; connection: Connection },
  ) {
    this.peerId = connection.remotePeer.toString()
    this.isGuest = !parts.admission.isProven(connection)
    this.#parts = parts
    this.#protocol = protocol
    this.#stream = stream
    this.#frames = new FrameStream({
      parts,
      peerId: this.peerId,
      onFrame: (frame) => this.#accept(frame),
      onEnd: (reason) => this.#ended(reason),
    })
    parts.protocols.channels.add(this)
    this.#frames.attach(stream)
  }

  /** Everything that is held for the peer because of this stream. */
  get heldBytes(): number {
    return this.#requestBytes + this.#frames.heldBytes
  }

  /** Whether all answers have left, and the goodbye behind them. */
  get hasLeft(): boolean {
    return this.#running.size === 0 && this.#frames.isFlushed
  }

  /** Stops accepting requests, answers those that run, and then says goodbye. The peer can send the others to another node. */
  leave(): void {
    this.#leaving = true
    this.#sayGoodbye()
  }

  #sayGoodbye(): void {
    if (!this.#leaving || this.#running.size > 0) return
    this.#frames.write({ type: FRAME.goodbye, id: 0, payload: new Uint8Array(0) })
  }

  /** Handlers learn it from their signals, and their answers are dropped. */
  #ended(reason: string): void {
    const error = new DbClusterError('CANCELLED', `the asker's stream is gone: ${reason}`)
    for (const signal of this.#running.values()) signal.abort(error)
    this.#parts.protocols.channels.delete(this)
  }

  #accept(frame: Frame): void {
    if (this.#leaving) return
    switch (frame.type) {
      case FRAME.request:
        return this.#serve(frame)
      case FRAME.cancel:
        return this.#running.get(frame.id)?.abort(new DbClusterError('CANCELLED', 'the asker cancelled its request'))
      case FRAME.message: {
        const { allow, messages } = this.#protocol
        if (allow(this.peerId)) messages.emit({ from: this.peerId, payload: frame.payload })
        return
      }
      case FRAME.answer:
      case FRAME.error:
      case FRAME.goodbye:
        throw new DbClusterError('INVALID_REQUEST', `a peer sent a frame of type ${frame.type} where it may only ask`)
    }
  }

  #serve({ id, payload }: Frame): void {
    if (this.#running.has(id)) throw new DbClusterError('INVALID_REQUEST', `a peer used request id ${id} twice`)
    const { handler, busy } = this.#protocol
    const refusal = this.#refusal()
    if (refusal !== undefined || handler === undefined) return this.#answer(id, refusal ?? this.#notHandled())
    const { peerId: from } = this
    const signal = new Cancellation()
    busy.set(from, (busy.get(from) ?? 0) + 1)
    this.#running.set(id, signal)
    this.#hold(payload.length)
    const settle = (outcome: Uint8Array | DbClusterError): void => {
      const others = (busy.get(from) ?? 1) - 1
      if (others > 0) busy.set(from, others)
      else busy.delete(from)
      this.#running.delete(id)
      this.#hold(-payload.length)
      if (!signal.aborted) this.#answer(id, outcome)
      this.#sayGoodbye()
    }
    // `then` turns what a handler throws at once into a rejection.
    Promise.resolve()
      .then(() => handler({ from, payload, signal }))
      .then(settle, (error: unknown) => settle(this.#toAnswer(error)))
      .catch((error: unknown) => this.#parts.logger.error('Answering a request failed', { error }))
  }

  #refusal(): DbClusterError | undefined {
    const { name, allow, busy, requestsMax } = this.#protocol
    if (!allow(this.peerId)) {
      return new DbClusterError(
        'NOT_ADMITTED',
        `${name} is only for nodes that are members of the network, and ${this.peerId} is not one`,
        { hint: 'wait until that node is admitted; applications use the client protocol' },
      )
    }
    if ((busy.get(this.peerId) ?? 0) < requestsMax) return undefined
    const text = `${this.peerId} already has ${requestsMax} requests running here`
    return new DbClusterError('OVERLOADED', text, { hint: 'nothing was done: repeat the request later' })
  }

  #notHandled(): DbClusterError {
    return new DbClusterError('INVALID_REQUEST', `nothing answers requests on ${this.#protocol.name}`)
  }

  #toAnswer(error: unknown): DbClusterError {
    if (isDbClusterError(error)) return error
    const protocol = this.#protocol.name
    this.#parts.logger.error('A request handler threw', { protocol, error })
    return new DbClusterError('INTERNAL', `handling a request on ${protocol} failed`, {
      hint: "see the answering node's log",
    })
  }

  #answer(id: number, outcome: Uint8Array | DbClusterError): void {
    const checked = outcome instanceof Uint8Array ? this.#fitting(outcome) : outcome
    if (checked instanceof Uint8Array) this.#frames.write({ type: FRAME.answer, id, payload: checked })
    else this.#frames.write({ type: FRAME.error, id, payload: encodeError(checked) })
  }

  #fitting(answer: Uint8Array): Uint8Array | DbClusterError {
    if (answer.length > BOUNDS.payloadBytes) {
      const text = `an answer of ${answer.length} bytes is larger than the ${BOUNDS.payloadBytes} allowed`
      return new DbClusterError('RESULT_TOO_LARGE', text, { hint: 'ask for less at a time' })
    }
    if (this.#frames.queuedBytes <= BOUNDS.answerBytes) return answer
    return new DbClusterError(
      'OUTCOME_UNKNOWN',
      'the answer was dropped, because too many other answers have not been read yet',
      { hint: 'the request was carried out. Read answers as they arrive, or request less data at a time' },
    )
  }

  /** Stops reading while handlers hold too much; deferred, since libp2p undoes a pause made within `resume()`. */
  #hold(bytes: number): void {
    this.#requestBytes += bytes
    const isFull = this.#requestBytes > BOUNDS.incomingBytes
    if (isFull === this.#paused) return
    this.#paused = isFull
    queueMicrotask(() => {
      if (this.#stream.status !== 'open') return
      if (this.#paused) this.#stream.pause()
      else this.#stream.resume()
    })
  }
}
