import type { ReplicaStart } from '../../arguments/replica-spec.js'

/** How long a replica keeps its whole log after a start. The history writer needs this time to find out what the backup store has. */
const UNKNOWN_HOLD_MS = 10 * 60_000

/** For each replica, the index after which it must keep its log entries for the history. Kept in memory only. */
export class LogHolds {
  readonly #holdsAtFirst: boolean
  readonly #holds = new Map<string, number | undefined>()
  readonly #launchedAtMs = new Map<string, number>()

  /** @param holdsAtFirst a replica keeps all entries until its first `set`, but at most for 10 minutes after its start */
  constructor(holdsAtFirst: boolean) {
    this.#holdsAtFirst = holdsAtFirst
  }

  /** Undefined when the replica keeps no entry for the history. */
  of(name: string): number | undefined {
    if (this.#holds.has(name) || !this.#holdsAtFirst) return this.#holds.get(name)
    return performance.now() - (this.#launchedAtMs.get(name) ?? Number.NEGATIVE_INFINITY) < UNKNOWN_HOLD_MS
      ? 0
      : undefined
  }

  /** @returns whether the hold has changed */
  set(name: string, afterIndex: number | undefined): boolean {
    const isChange = !this.#holds.has(name) || this.#holds.get(name) !== afterIndex
    this.#holds.set(name, afterIndex)
    return isChange
  }

  /** Records the start of a replica. A recovery reuses log indexes, so the replica then keeps all entries until the next `set`. */
  onLaunch(name: string, { kind }: ReplicaStart): void {
    if (kind === 'recover' && this.#holds.get(name) !== undefined) this.#holds.set(name, 0)
    this.#launchedAtMs.set(name, performance.now())
  }

  /** Drops the hold, because the name will refer to another log. */
  forget(name: string): void {
    this.#holds.delete(name)
    this.#launchedAtMs.delete(name)
  }
}
