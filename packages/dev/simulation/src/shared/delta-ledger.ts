import { isSleepOver } from '@dbcluster/coordinator'
import type { Delta, Entry as LogEntry, Outcome } from '@dbcluster/shared-log'
import type { ClusterRecord } from '../model/raft/cluster-ledger.js'
import type { Entry, Write } from '../model/raft/entry.js'
import type { SimNode } from '../sim-node.js'
import type { World } from '../world.js'
import type { ModelLog } from './model-log.js'
import type { SleeperDisk } from './sleeper-disk.js'

/** A write that an executor has made, and what became of it. */
interface Made {
  readonly write: Write
  readonly cluster: ClusterRecord
  entry?: Entry
  isRefused?: boolean
}

/** The newest delta of a database. */
export interface LastDelta {
  readonly delta: Delta
  readonly entry: Entry
  readonly cluster: ClusterRecord
  readonly log: ModelLog
  readonly number: number
}

/** Follows each delta from its executor to the replicas, and checks what callers are told (I4, I15). */
export class DeltaLedger {
  readonly #world: World
  readonly #diskOf: (node: SimNode) => SleeperDisk
  readonly #made = new WeakMap<Uint8Array, Made>()
  readonly #last = new Map<ClusterRecord, LastDelta>()
  committed = 0

  constructor(world: World, diskOf: (node: SimNode) => SleeperDisk) {
    this.#world = world
    this.#diskOf = diskOf
  }

  /** The newest deltas that no later entry, deletion or recovery has made obsolete. */
  get standing(): readonly LastDelta[] {
    for (const last of this.#last.values()) if (this.#isOver(last)) this.#last.delete(last.cluster)
    return [...this.#last.values()]
  }

  /** The content of a new delta. */
  make(write: Write, cluster: ClusterRecord): Uint8Array {
    const content = new Uint8Array(this.#world.random.integer(10, 400))
    this.#made.set(content, { write, cluster })
    return content
  }

  /** The entry of the database's own Raft log that a committed delta stands for. */
  entryOf({ name, content }: Delta): Entry {
    return (
      this.#made.get(content)?.entry ?? this.#world.monitor.fail('I4 invented', `${name} takes a delta that no log has`)
    )
  }

  onCommitted(log: ModelLog, { number, deltas }: LogEntry): void {
    for (const delta of deltas) {
      const made = this.#made.get(delta.content) as Made
      const { write, cluster } = made
      if (made.entry !== undefined || made.isRefused)
        this.#world.monitor.fail(
          'I15 answers',
          `${write.id} is committed ${made.entry ? 'twice' : 'after its refusal'}`,
        )
      made.entry = { ...delta.position, command: { kind: 'write', write } }
      cluster.took(made.entry, delta.base)
      this.#last.set(cluster, { delta, entry: made.entry, cluster, log, number })
      this.committed += 1
    }
    this.checkExposure()
  }

  onEnded(content: Uint8Array, { type }: Outcome): void {
    const made = this.#made.get(content) as Made
    made.isRefused = type === 'refused'
    if (type !== 'unknown' && (type === 'committed') !== (made.entry !== undefined))
      this.#world.monitor.fail('I15 answers', `the caller of ${made.write.id} hears "${type}", which is not true`)
  }

  /**
   * Suppose that the power fails now, and only some majority returns. It must not be able to elect a leader without the newest delta.
   * So one of its replicas has that delta on disk, or still sleeps with a mark while the log keeps the delta.
   */
  checkExposure(): void {
    for (const last of this.standing) {
      const { cluster, log, delta } = last
      const exposed = log.isLost ? [] : this.#world.nodes.filter((node) => this.#wouldVoteWithout(node, last))
      if (exposed.length > cluster.voters.length / 2)
        this.#world.monitor.fail(
          'I4 exposed write',
          `${exposed.map(({ peerId }) => peerId)} could wake ${delta.name} without its entry ${delta.position.index}`,
        )
    }
  }

  #wouldVoteWithout(node: SimNode, { cluster, delta, entry, log, number }: LastDelta): boolean {
    const [directory, disk] = [node.machine.directory(delta.name), this.#diskOf(node)]
    if (directory === undefined || !cluster.voters.some(({ id }) => id === directory.raftId)) return false
    const wouldRead = directory.stopRecord !== undefined && disk.marks.has(log.id) && number > log.trimmed
    return !wouldRead && !disk.keeps(directory, entry)
  }

  #isOver({ cluster, delta, entry }: LastDelta): boolean {
    if (cluster.log.at(-1) !== entry || this.#world.fabric.record(cluster.clusterId) !== cluster) return true
    return this.#world.nodes.some(({ core }) => isSleepOver(core?.table.database(delta.name), delta.sleep, entry.index))
  }
}
