import type { ReplicaStart } from '../../arguments/replica-spec.js'

/** The shipper of a node that has just started needs time to find out what the store has. */
const UNKNOWN_HOLD_MS = 10 * 60_000

/** After which index each replica keeps its log entries. This is in memory only. */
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

  /** @returns whether that is a change */
  set(name: string, afterIndex: number | undefined): boolean {
    const isChange = !this.#holds.has(name) || this.#holds.get(name) !== afterIndex
    this.#holds.set(name, afterIndex)
    return isChange
  }

  /** A recovery uses indexes again, so it keeps all entries until the next `set`. */
  onLaunch(name: string, { kind }: ReplicaStart): void {
    if (kind === 'recover' && this.#holds.get(name) !== undefined) this.#holds.set(name, 0)
    this.#launchedAtMs.set(name, performance.now())
  }

  /** The indexes of this name mean something else from now on. */
  forget(name: string): void {
    this.#holds.delete(name)
    this.#launchedAtMs.delete(name)
  }
}
