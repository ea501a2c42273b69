import { DbClusterError, type NodeMessageOf } from '@dbcluster/protocol'
import type { CallerRequests } from '../caller-requests.js'
import { Part } from '../context.js'

/** How often a waiting multi-step request is resumed, so that it can resend its messages to other nodes. */
const AGAIN_MS = 100
/** The maximum number of multi-step requests in progress. Each of them keeps a caller waiting. */
const MAX_REQUESTS = 2_000

/** A node's report of its replica during a recovery. */
export interface Survivor extends NodeMessageOf<'DATABASE_RECOVER_TOLD'> {
  readonly peerId: string
}

/**
 * A multi-step request, written as a generator that returns the answer.
 * Each `yield` waits for an event. It returns undefined on a timer tick, or a {@link Survivor} when another node sends that report.
 * A timeout of the request does not cancel work that has already started.
 */
export type Steps = Generator<undefined, Answer, Survivor | undefined>

export type Answer = ReturnType<CallerRequests['drain' | 'hibernate']> | DbClusterError

/** Runs requests that take several steps: those of operators, and requests to put a database to sleep. */
export class Operating extends Part {
  readonly #requests = new Map<string, Steps>()
  #nextMs = 0

  begin(askId: string, steps: Steps): void {
    if (this.#requests.size >= MAX_REQUESTS) return this.#answer(askId, tooMany())
    this.#requests.set(askId, steps)
    this.#nextMs = 0
  }

  onSurvivor(from: string, message: NodeMessageOf<'DATABASE_RECOVER_TOLD'>): void {
    this.#continue(message.recoverId, { ...message, peerId: from })
  }

  tick(): void {
    if (this.#requests.size === 0 || !this.context.isDue(this.#nextMs)) return
    this.#nextMs = this.context.nowMs + AGAIN_MS
    for (const askId of [...this.#requests.keys()]) this.#continue(askId)
  }

  #continue(askId: string, survivor?: Survivor): void {
    const step = this.#requests.get(askId)?.next(survivor)
    if (step?.done) this.#answer(askId, step.value)
  }

  #answer(askId: string, answer: Answer): void {
    this.#requests.delete(askId)
    const result = 'code' in answer ? ({ ok: false, error: answer } as const) : ({ ok: true, ...answer } as const)
    this.context.answer(askId, result)
  }
}

const tooMany = (): DbClusterError =>
  new DbClusterError('OVERLOADED', `${MAX_REQUESTS} requests like this are in progress already`, { hint: 'try again' })

/** The answer to a request about a database that does not exist. */
export const notFound = (name: string): DbClusterError =>
  new DbClusterError('DATABASE_NOT_FOUND', `there is no database ${name}`)
