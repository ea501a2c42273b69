import type { ReplicaStart } from '../../arguments/replica-spec.js'

/** How long a replica keeps its whole log after a start. The history writer needs this time to find out what the backup store has. */
const UNKNOWN_HOLD_MS = 10 * 60_000

/** Tracks each replica's hold: the index after which its log entries must be kept, until the history has archived them. Not stored on disk. */
export class LogHolds {
  readonly #holdsAtFirst: boolean
  readonly #holds = new Map<string, number | undefined>()
  readonly #launchedAtMs = new Map<string, number>()

  /** @param holdsAtFirst whether a replica keeps all log entries until `set` is first called for it, for at most 10 minutes after its start */
  constructor(holdsAtFirst: boolean) {
    this.#holdsAtFirst = holdsAtFirst
  }

  /** The index after which the replica must keep its log entries. Undefined if the history needs no entries. */
  of(name: string): number | undefined {
    if (this.#holds.has(name) || !this.#holdsAtFirst) return this.#holds.get(name)
    return performance.now() - (this.#launchedAtMs.get(name) ?? Number.NEGATIVE_INFINITY) < UNKNOWN_HOLD_MS
      ? 0
      : undefined
  }

  /** @returns whether the replica's index is new or has changed */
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

  /** Forgets which entries a replica must keep, because its name will be reused for another log. */
  forget(name: string): void {
    this.#holds.delete(name)
    this.#launchedAtMs.delete(name)
  }
}
