import { wantedReplicas } from '@dbcluster/metadata'
import { type DatabaseRecord, isSharedLog } from '@dbcluster/protocol'
import { type CoreContext, Part } from './context.js'
import { mayHost } from './database/placement/log-hosts.js'
import { type NetworkView, nodesUp, standingsOf } from './database/placement/repair-facts.js'
import { needOf } from './database/placement/repair-need.js'
import type { VoterStanding } from './database/placement/repair-plan.js'
import type { Hosting } from './replica/reconcile-context.js'

/** Databases that are examined between two pauses. That takes a few milliseconds. */
const BATCH = 200
/** If no database becomes whole for this long, the node stops waiting for the starts on other nodes. Those nodes wait for them themselves. */
const STALL_MS = 5 * 60_000
/** Databases that a reason names. */
const NAMED_MAX = 3

/**
 * Decides when the next node may be stopped or emptied, after this node has started. Until then, a database may have no replica to spare.
 *
 * The node examines each database until it has seen that database whole once. So the wait ends under any load, and a node that was ready
 * stays ready. It waits only for processes and repairs, and never for the readiness of another node. So a start of all nodes cannot block.
 */
export class Readiness extends Part {
  /** The databases that were not whole yet. Undefined before the first check of a node that has caught up. */
  #pending: Set<string> | undefined
  #advancedAtMs = 0
  readonly #view: NetworkView & Pick<Hosting, 'replicas' | 'sync'>

  constructor(context: CoreContext, components: Pick<Hosting, 'health' | 'replicas' | 'sync'>) {
    super(context)
    this.#view = { context, ...components }
  }

  /** Examines the databases, and yields after each batch. @returns why this node is not ready; undefined if it is */
  *check(): Generator<undefined, string | undefined> {
    const { context } = this
    if (this.#pending === undefined) {
      if (!context.mayVote || !this.#view.sync.synced) return 'this node has not caught up with its network'
      this.#pending = new Set(
        [...context.table.sharedLogs, ...context.table.usableDatabases('')].map(({ name }) => name),
      )
      this.#advancedAtMs = context.nowMs
    }
    const pending = this.#pending
    const isStalled = context.nowMs - this.#advancedAtMs >= STALL_MS
    let examined = 0
    for (const name of pending) {
      const record = context.usable(name)
      if (record === undefined || !this.#waitsFor(record, isStalled)) {
        pending.delete(name)
        this.#advancedAtMs = context.nowMs
      }
      examined += 1
      if (examined % BATCH === 0) yield
    }
    if (pending.size === 0) return undefined
    const named = [...pending].slice(0, NAMED_MAX).join(', ') + (pending.size > NAMED_MAX ? ', …' : '')
    return `the replicas of ${pending.size} ${pending.size === 1 ? 'database' : 'databases'} catch up or are rebuilt: ${named}`
  }

  #waitsFor(record: DatabaseRecord, isStalled: boolean): boolean {
    const voters = standingsOf(this.#view, record)
    const remaining = voters.filter(({ isLost, hasLeft }) => !isLost && !hasLeft)
    // Only an operator can recover this database. The alert about unavailable databases names it.
    if (remaining.length <= voters.length / 2) return false
    const hasMajority = nodesUp(voters).length > voters.length / 2
    // The other holders of a database do not wait for its repair. One repair that fails would keep all nodes from being ready.
    const own = this.context.self.peerId
    const mayTakeIt = mayHost(record.name, own) && !remaining.some(({ peerId }) => peerId === own)
    const lacksReplica = remaining.length < wantedReplicas(record)
    const mayBeRepaired = (): boolean =>
      hasMajority ? needOf(this.#view, record)?.obstacle === undefined : !isSharedLog(record.name)
    if (lacksReplica && mayTakeIt && mayBeRepaired()) return true
    const awaited = isStalled ? remaining.filter(({ peerId }) => peerId === own) : remaining
    return hasMajority && awaited.some((voter) => this.#isStarting(record, voter))
  }

  #isStarting({ name, replicas }: DatabaseRecord, { peerId, condition }: VoterStanding): boolean {
    if (condition === 'dead' || condition === 'away') return false
    if (peerId !== this.context.self.peerId) return replicas[peerId]?.value.status === 'starting'
    // The record may have a report from before this node's start.
    const own = this.#view.replicas.get(name)
    return own?.phase === 'found' || (own?.phase === 'up' && own.process !== 'ready' && own.failures === 0)
  }
}
