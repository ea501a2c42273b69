import { KEEP_MS } from '../backup-node.js'
import { type Cluster, SKEW_MS, type State } from './cluster.js'

/** A copy that exists: a backup with a record, or a replica in quarantine. */
export interface KnownCopy extends State {
  readonly atMs: number
  isDamaged?: boolean
}

/**
 * Judges the promise "a restore gives what was there". It knows the true order of all states, and shares no code with the catalog.
 * It never orders by positions, and reads only the time from the store.
 */
export class Oracle {
  /** By the keys of their records. */
  readonly backups = new Map<string, KnownCopy>()
  readonly #cluster: Cluster

  constructor(cluster: Cluster) {
    this.#cluster = cluster
  }

  /** The earliest moment that is within the retention by the clock of every node. */
  get earliestMs(): number {
    return this.#cluster.nowMs - KEEP_MS + SKEW_MS
  }

  /** An intact backup may go only if another one serves all its moments, or its generation ended before the retention. */
  judgeDeletion(key: string): string | undefined {
    const gone = this.backups.get(key)
    this.backups.delete(key)
    if (gone === undefined || gone.isDamaged === true || this.#isOver(gone)) return undefined
    const serves = (other: KnownCopy): boolean =>
      other.generation === gone.generation &&
      other.order >= gone.order &&
      other.atMs <= Math.max(gone.atMs, this.earliestMs)
    return this.#intact().some(serves) ? undefined : `a backup that is needed was deleted: ${JSON.stringify(gone)}`
  }

  /**
   * A restore gives the newest state that was copied until then, or says that it is damaged. Generations without a table do not count.
   * @param got the copy that it chose, and whether it failed to read it
   */
  judgeRestore(
    atMs: number,
    got: { readonly copy: KnownCopy | undefined; readonly failed: boolean },
  ): string | undefined {
    const { copy, failed } = got
    const removed = [...this.#cluster.quarantined().values()].map((one) => ({ ...one, atMs: one.removedAtMs }))
    const all = [...this.backups.values(), ...removed]
    const hadTable = ({ generation }: State): boolean =>
      all.some((one) => one.generation === generation && one.content > 0)
    // A replica in quarantine is promised only as the last state, and only if it knows how much it holds.
    const promised = (atMs === Number.POSITIVE_INFINITY ? all : [...this.backups.values()]).filter(
      (one) => one.atMs <= atMs && one.content > 0 && one.position.estimated !== true,
    )
    const wanted = promised.toSorted((a, b) => a.order - b.order).at(-1)
    const found = `at ${atMs} it gave ${JSON.stringify(copy)}, and there is ${JSON.stringify(wanted)}`
    if (failed && copy?.isDamaged !== true) return `a restore failed without a reason: ${found}`
    if (copy !== undefined && copy.atMs > atMs) return `a restore gave a later state: ${found}`
    if (wanted === undefined) return undefined
    if (copy === undefined || copy.order < wanted.order) return `an older state passed for a newer one: ${found}`
    return hadTable(copy) ? undefined : `a generation without a table hid one with rows: ${found}`
  }

  /** The store must have an intact backup of this state, or of a later one of its generation. */
  judgeStored(state: State): string | undefined {
    // Disks that are set back return to a state that may have its backup already.
    const holds = (one: KnownCopy): boolean => one.order >= state.order || one.position === state.position
    const isStored = this.#intact().some((one) => one.generation === state.generation && holds(one))
    return isStored || this.#isOver(state) ? undefined : `the store has no intact backup of ${JSON.stringify(state)}`
  }

  /** Whether a generation may have ended before the retention, by the clock of some node. */
  #isOver(state: State): boolean {
    return this.#cluster.endOf(state) - SKEW_MS < this.earliestMs
  }

  #intact(): readonly KnownCopy[] {
    return [...this.backups.values()].filter(({ isDamaged }) => isDamaged !== true)
  }
}
