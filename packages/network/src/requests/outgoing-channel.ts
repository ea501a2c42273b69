import { type CancelSignal, type DbClusterError, LIMITS } from '@dbcluster/protocol'
import { BOUNDS } from '../bounds.js'
import { FRAME, type Frame } from '../frames/frame.js'
import type { FrameStreamParts } from '../frames/frame-stream.js'
import { FrameStream, type OutgoingFrame } from '../frames/frame-stream.js'
import type { NetworkCounts, RequestOptions } from '../network.js'
import { decodeError } from './error-frame.js'
import {
  cancelled,
  invalidAnswer,
  outcomeUnknown,
  overloaded,
  type RequestTarget,
  timedOut,
  tooLarge,
  unreachable,
} from './request-errors.js'

interface Pending {
  readonly outgoing: OutgoingFrame
  readonly settle: (outcome: Uint8Array | DbClusterError) => void
}

const NOTHING = new Uint8Array(0)
const ID_MAX = 0xffff_ffff

/** The parts of the host that {@link OutgoingChannel} uses. */
export interface OutgoingChannelParts extends FrameStreamParts {
  readonly counts: NetworkCounts
}

/** Requests and messages to one peer on one protocol, over one stream that stays open. */
export class OutgoingChannel {
  readonly #parts: OutgoingChannelParts
  readonly #target: RequestTarget
  readonly #frames: FrameStream
  readonly #pending = new Map<number, Pending>()
  #lastId = 0
  #peerLeft = false

  /** `onEnd` is called once; the channel can't be used any more. */
  constructor(parts: OutgoingChannelParts, target: RequestTarget, onEnd: () => void) {
    this.#parts = parts
    this.#target = target
    this.#frames = new FrameStream({
      parts,
      peerId: target.peerId,
      onFrame: (frame) => this.#answered(frame),
      onEnd: (reason, unsent) => {
        onEnd()
        this.#ended(reason, unsent)
      },
    })
    this.#open().catch((error: unknown) => this.end(String(error)))
  }

  /** Requests without an answer yet. */
  get requestsInFlight(): number {
    return this.#pending.size
  }

  request(
    payload: Uint8Array,
    { signal, onSilent, timeoutMs = LIMITS.queryTimeoutMs, requestsMax = BOUNDS.requestsInFlight }: RequestOptions,
  ): Promise<Uint8Array> {
    const refusal = this.#refusal(payload, signal, requestsMax)
    if (refusal !== undefined) return Promise.reject(refusal)
    const id = this.#newId()
    return new Promise((resolve, reject) => {
      const outgoing = this.#frames.write({ type: FRAME.request, id, payload })
      const unwatch = onSilent && this.#parts.silence.watch(this.#target.peerId, onSilent)
      const settle = (outcome: Uint8Array | DbClusterError): void => {
        this.#pending.delete(id)
        clearTimeout(timer)
        unwatch?.()
        signal?.removeEventListener('abort', onAbort)
        if (outcome instanceof Uint8Array) resolve(outcome)
        else reject(outcome)
      }
      const giveUp = (error: DbClusterError): void => {
        settle(error)
        if (!this.#frames.drop(outgoing)) this.#frames.write({ type: FRAME.cancel, id, payload: NOTHING })
      }
      const onAbort = (): void => giveUp(cancelled(this.#target))
      const timer = setTimeout(() => giveUp(timedOut(this.#target, timeoutMs, outgoing.sent)), timeoutMs)
      signal?.addEventListener('abort', onAbort)
      this.#pending.set(id, { outgoing, settle })
    })
  }

  message(payload: Uint8Array): void {
    const { queuedFrames, queuedBytes } = this.#frames
    const isFull = queuedFrames >= BOUNDS.queuedMessages || queuedBytes > BOUNDS.outgoingBytes
    if (isFull) this.#parts.counts.messagesDropped++
    else this.#frames.write({ type: FRAME.message, id: 0, payload })
  }

  /** What was sent has an unknown outcome, what wasn't was certainly not delivered. */
  end(reason: string): void {
    this.#frames.end(reason)
  }

  async #open(): Promise<void> {
    const connection = await this.#parts.connections.connect(this.#target.peerId)
    const signal = AbortSignal.timeout(BOUNDS.openStreamTimeoutMs)
    this.#frames.attach(await connection.newStream(this.#target.protocol, { signal }))
  }

  #refusal(payload: Uint8Array, signal: CancelSignal | undefined, requestsMax: number): DbClusterError | undefined {
    const { queuedBytes } = this.#frames
    if (signal?.aborted === true) return cancelled(this.#target)
    if (payload.length > BOUNDS.payloadBytes) return tooLarge(payload.length)
    if (this.#pending.size >= requestsMax) {
      return overloaded(this.#target, `${this.#pending.size} requests are already waiting for an answer`)
    }
    if (queuedBytes <= BOUNDS.outgoingBytes) return undefined
    return overloaded(this.#target, `${queuedBytes} bytes are already waiting to be sent`)
  }

  #newId(): number {
    do this.#lastId = this.#lastId === ID_MAX ? 1 : this.#lastId + 1
    while (this.#pending.has(this.#lastId))
    return this.#lastId
  }

  #answered({ type, id, payload }: Frame): void {
    if (type === FRAME.goodbye) {
      this.#peerLeft = true
      return this.end('it is stopping')
    }
    if (type !== FRAME.answer && type !== FRAME.error) throw invalidAnswer(type)
    // Unknown ids are answers that nobody waits for any more.
    this.#pending.get(id)?.settle(type === FRAME.answer ? payload : decodeError(payload))
  }

  #ended(reason: string, unsent: readonly Frame[]): void {
    this.#parts.counts.messagesDropped += unsent.filter(({ type }) => type === FRAME.message).length
    for (const { outgoing, settle } of [...this.#pending.values()]) {
      // A peer that leaves has answered what it has accepted.
      const isUnknown = outgoing.sent && !this.#peerLeft
      settle(isUnknown ? outcomeUnknown(this.#target, reason) : unreachable(this.#target, reason))
    }
  }
}
