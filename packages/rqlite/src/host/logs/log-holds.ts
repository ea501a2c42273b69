import type { ReplicaStart } from '../../arguments/replica-spec.js'

/** How long a replica keeps its whole Raft log after a start. This gives the node time to find out which entries the backup store still lacks. */
const UNKNOWN_HOLD_MS = 10 * 60_000

/** Tracks, in memory only, which Raft log entries each replica must keep until they are archived in the backup store. */
export class LogHolds {
  readonly #holdsAtFirst: boolean
  readonly #holds = new Map<string, number | undefined>()
  readonly #launchedAtMs = new Map<string, number>()

  /** @param holdsAtFirst if true, a newly started replica keeps its whole log until the first call of `set`, for at most 10 minutes */
  constructor(holdsAtFirst: boolean) {
    this.#holdsAtFirst = holdsAtFirst
  }

  /** Returns a log index: the replica must keep all later entries. Returns undefined if no entries need to be kept for archiving. */
  of(name: string): number | undefined {
    if (this.#holds.has(name) || !this.#holdsAtFirst) return this.#holds.get(name)
    return performance.now() - (this.#launchedAtMs.get(name) ?? Number.NEGATIVE_INFINITY) < UNKNOWN_HOLD_MS
      ? 0
      : undefined
  }

  /** As {@link of}, for a fold. A sleeper has no start to count from, so it keeps all until the first call of `set`. */
  ofSleeper(name: string): number | undefined {
    return this.#holds.has(name) || !this.#holdsAtFirst ? this.#holds.get(name) : 0
  }

  /** Makes a replica keep its log entries after `afterIndex`. Pass undefined if no entries are needed. @returns whether the value is new or changed */
  set(name: string, afterIndex: number | undefined): boolean {
    const isChange = !this.#holds.has(name) || this.#holds.get(name) !== afterIndex
    this.#holds.set(name, afterIndex)
    return isChange
  }

  /** Records that a replica has started. */
  onLaunch(name: string, { kind }: ReplicaStart): void {
    // A recovery reuses log indexes, so the stored index may now mean another entry. Keep the whole log until the next `set`.
    if (kind === 'recover' && this.#holds.get(name) !== undefined) this.#holds.set(name, 0)
    this.#launchedAtMs.set(name, performance.now())
  }

  /** Forgets which log entries a replica must keep. Call this before the replica's name is reused for another Raft log. */
  forget(name: string): void {
    this.#holds.delete(name)
    this.#launchedAtMs.delete(name)
  }
}
