import { isDbClusterError } from '@dbcluster/protocol'
import type { RqliteClient } from '../client/rqlite-client.js'

/** What a guard needs of its replica. */
export interface RequestGuardComponents {
  nowMs(): number
  /** Called before each request. */
  onUse(): void
  /** The replica's role may have changed. */
  onDoubt(): void
  /** Called when no request has been open for `idleMs`. */
  onIdle(): void
  readonly idleMs: number
}

/** Codes after which rqlited may still work on the request. */
const UNANSWERED: ReadonlySet<string> = new Set(['TIMEOUT', 'CANCELLED', 'OUTCOME_UNKNOWN'])

/** Sees every request to one rqlited, so that it is never paused or deposed with a request open. */
export class RequestGuard {
  /** Since when requests have waited without any answer. */
  stalledSinceMs: number | undefined
  /** Whether the log may end with a write that still runs, or with an entry of Raft's own. A read through Raft settles both. */
  isUnsettled = false
  readonly #components: RequestGuardComponents
  #open = 0
  #endedAtMs = Number.NEGATIVE_INFINITY
  #held: Promise<unknown> | undefined
  #idleTimer: NodeJS.Timeout | undefined

  constructor(components: RequestGuardComponents) {
    this.#components = components
  }

  get isIdle(): boolean {
    return this.#open === 0
  }

  get isHeld(): boolean {
    return this.#held !== undefined
  }

  /** When a request was last open. */
  usedAtMs(nowMs: number): number {
    return this.isIdle ? this.#endedAtMs : nowMs
  }

  /** Makes new requests wait until the work has ended. */
  hold<T>(work: () => Promise<T>): Promise<T> {
    const result = Promise.resolve().then(work)
    this.#held = Promise.allSettled([result]).then(() => {
      this.#held = undefined
    })
    return result
  }

  /** @param status replaces that of the client. It does not count as use */
  wrap(client: RqliteClient, status: RqliteClient['status']): RqliteClient {
    const { onDoubt } = this.#components
    return {
      query: (statements, options) => this.run(() => client.query(statements, options)),
      execute: (statements, options) => this.run(() => client.execute(statements, options), true),
      knowsLeader: (options) => this.run(() => client.knowsLeader(options)),
      ready: (options) => this.run(() => client.ready(options)),
      readThroughRaft: (options) => this.run(() => client.readThroughRaft(options)),
      snapshot: (options) => this.run(() => client.snapshot(options)),
      remove: (raftId, options) => this.run(() => client.remove(raftId, options)).finally(onDoubt),
      status: (options) => this.#held?.then(() => status(options)) ?? status(options),
      close: () => client.close(),
    }
  }

  async run<T>(request: () => Promise<T>, writes = false): Promise<T> {
    while (this.#held !== undefined) await this.#held
    this.#begin()
    let isAnswered = true
    try {
      return await request()
    } catch (error) {
      const code = isDbClusterError(error) ? error.code : ''
      isAnswered = !UNANSWERED.has(code)
      if (writes && !isAnswered) this.isUnsettled = true
      if (code === 'NOT_LEADER' || code === 'NO_LEADER' || code === 'OUTCOME_UNKNOWN') this.#components.onDoubt()
      throw error
    } finally {
      this.#end(isAnswered)
    }
  }

  /** rqlited has shown that it works. */
  onProgress(): void {
    this.stalledSinceMs = this.isIdle ? undefined : this.#components.nowMs()
  }

  #begin(): void {
    clearTimeout(this.#idleTimer)
    this.#open += 1
    this.stalledSinceMs ??= this.#components.nowMs()
    this.#components.onUse()
  }

  #end(isAnswered: boolean): void {
    this.#open -= 1
    this.#endedAtMs = this.#components.nowMs()
    if (isAnswered) this.onProgress()
    if (this.isIdle) this.#idleTimer = setTimeout(this.#components.onIdle, this.#components.idleMs).unref()
  }
}
