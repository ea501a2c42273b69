import { refusalIfUnreached } from '@dbcluster/metadata'
import { type DatabaseRecord, isVoterOfLog } from '@dbcluster/protocol'
import { type CoreContext, Part } from '../context.js'
import type { Endings } from '../database/creation/endings.js'
import { standingsOf } from '../database/placement/repair-facts.js'
import type { Hosting } from '../replica/reconcile-context.js'

/** How often a node checks the shared logs of its network. */
const CHECK_EVERY_MS = 2_000
/** Replaces `logUnusedMs` if a voter is being drained, or has left the network. No database comes to such a set, and the drain waits. */
const ABANDONED_MS = 10_000

type Components = Pick<Hosting, 'replicas' | 'health' | 'sync'> & { readonly endings: Pick<Endings, 'expire'> }

/**
 * Deletes a shared log when its voters have had no database for a while.
 *
 * The wait only saves work; the vote on the end makes it safe. The voters that promise nothing are too few to commit an entry. Those
 * that promise know no database of the log, and their replicas of the log do not run until the vote is over.
 */
export class UnusedLogs extends Part {
  readonly #view: Components & { readonly context: CoreContext }
  /** By the cluster id and the wait of each unused log. So a voter that only rejoins the roster does not cut a wait short. */
  #unusedSinceMs = new Map<string, number>()
  #checkAtMs = 0

  constructor(context: CoreContext, components: Components) {
    super(context)
    this.#view = { context, ...components }
  }

  /** Whether this node objects to the end of a log. A node that has not compared its metadata objects (I5). */
  isNeeded(log: DatabaseRecord): boolean {
    if (this.#mayHaveDatabases(log)) return true
    if (this.#view.replicas.get(log.name)?.hasPlace !== true) return false
    // A log that has lost its majority for good commits nothing, and cannot fall asleep.
    const voters = standingsOf(this.#view, log)
    return voters.filter(({ isLost, hasLeft }) => !isLost && !hasLeft).length > voters.length / 2
  }

  tick(): void {
    const { context } = this
    const { nowMs, table } = context
    if (table.sharedLogs.length === 0 || !context.isDue(this.#checkAtMs)) return
    this.#checkAtMs = nowMs + CHECK_EVERY_MS
    context.isDue(this.#checkAtMs)
    const before = this.#unusedSinceMs
    this.#unusedSinceMs = new Map()
    for (const log of table.sharedLogs.filter((one) => !this.#mayHaveDatabases(one))) {
      const { clusterId, generation } = log.decree
      const waitMs = this.#waitMs(log)
      const key = `${clusterId} ${waitMs}`
      const sinceMs = before.get(key) ?? nowMs
      const isDue = this.#isDue(log, nowMs - sinceMs - waitMs)
      // After an objection, the wait begins again.
      this.#unusedSinceMs.set(key, isDue ? nowMs : sinceMs)
      if (!isDue) continue
      context.log('info', 'Deleting a shared log that has no databases', { database: log.name })
      this.#view.endings.expire(log.name, generation)
    }
  }

  #mayHaveDatabases({ name }: DatabaseRecord): boolean {
    return !this.#view.sync.synced || this.context.table.voterSets().has(name)
  }

  #waitMs({ name, decree }: DatabaseRecord): number {
    const { members, table, config } = this.context
    const staying = members.filter(
      ({ peerId }) => isVoterOfLog(name, peerId) && table.node(peerId)?.info.value.draining !== true,
    )
    return staying.length < decree.replicationFactor ? Math.min(config.logUnusedMs, ABANDONED_MS) : config.logUnusedMs
  }

  /** The voters delete their log, one after the other. Other nodes do so only if no voter is a member. */
  #isDue(log: DatabaseRecord, lateMs: number): boolean {
    const { context } = this
    const { members, self } = context
    const voters = members.map(({ peerId }) => peerId).filter((peerId) => isVoterOfLog(log.name, peerId))
    const rank = (voters.length === 0 ? context.liveMembers() : voters).indexOf(self.peerId)
    if (rank < 0 || lateMs < rank * CHECK_EVERY_MS || this.isNeeded(log)) return false
    const isLive = (peerId: string): boolean => context.isLive(peerId)
    return context.isMajorityWithUs(context.connected) && refusalIfUnreached(log, members, isLive) === undefined
  }
}
