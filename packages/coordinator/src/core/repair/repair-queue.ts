import { backoffMs } from '@dbcluster/base/portable'
import { effectiveReplicas } from '@dbcluster/metadata'
import { type DatabaseRecord, isSharedLog, type RepairProgress } from '@dbcluster/protocol'
import { type CoreContext, Part } from '../context.js'
import { chooseCopy } from '../copy/choose-copy.js'
import { beginCopy, leadsCopy } from '../copy/copying.js'
import { refusalOf } from '../database/placement/refusal.js'
import { nodeCondition } from '../database/placement/repair-facts.js'
import { needOf, type RepairNeed } from '../database/placement/repair-need.js'
import { Deadlines } from '../deadlines.js'
import type { Hosting } from '../replica/reconcile-context.js'
import { KEPT_AWAKE_MS, pollSoon } from '../replica/repair-wake.js'
import type { Replica } from '../replica/replica.js'
import { wake } from '../replica/waking.js'
import { type JobState, RepairCounts } from './repair-counts.js'
import { UrgencyQueue } from './urgency-queue.js'

/** How many databases are examined in one batch after a change in the network. A batch of this size takes a few milliseconds. */
const EXAMINED_PER_STEP = 200
/** The interval between attempts to wake a database while its nodes have no room for another awake replica. */
const WAKE_AGAIN_MS = 1_000
/**
 * A node keeps at most `ceil(max_awake / PLACES_PER_REPAIR)` databases awake for repairs: two with `max_awake: 16`.
 * A repair runs 4 replicas across the network (3 existing and 1 new). With the value 8, about half of the capacity remains for other work.
 */
const PLACES_PER_REPAIR = 8
/** The backoff before a database is woken again, after a repair attempt that made no progress. */
const PAUSES_MS = { firstMs: 30_000, maxMs: 3_600_000 } as const

const FAILED = 'an attempt changed nothing: the node of the leader logs "A failed node is not replaced" with the reason'

/** A repair that this node is responsible for. Each local replica has at most one. */
interface Job {
  need: RepairNeed
  state: JobState
  /** The database's Raft members when the job began. A job that ends with the same members is not counted as a finished repair. */
  readonly firstMembers: string
  members: string
  /** How many times this job has woken the database. The count restarts when the database's members change, or when a node's state changes. */
  wakes: number
  /** Whether a copy was tried. It is reset together with `wakes`. */
  hasTriedCopy?: boolean
  retryAtMs: number
}

type Components = Pick<Hosting, 'replicas' | 'health'>

/**
 * Decides when this node repairs or moves a sleeping database. It tries a copy first. Otherwise it wakes the database, and the leader's node does the work.
 * Databases closest to losing their quorum go first. The queue does not poll: it reacts when a database's record or a node's state changes.
 */
export class RepairQueue extends Part {
  readonly #counts = new RepairCounts(this.context)
  readonly #view: Components & { readonly context: CoreContext }
  readonly #jobs = new Map<string, Job>()
  readonly #waiting = new UrgencyQueue()
  /** When each copy began. After a failure, the database keeps this slot until it can be woken, so a passing fault fails only a few copies. */
  readonly #copying = new Map<string, number>()
  /** Maps each database that was woken for a repair to the deadline of that attempt. `#mayWake` limits the number of entries. */
  readonly #woken = new Map<string, number>()
  /** The urgency of each feasible repair of an awake database, by database name. The map also includes the repairs of other nodes. */
  readonly #awake = new Map<string, number>()
  /** The databases to examine again. Each value gives the cause: true for a change in a node's state, false for a change in the database's record. */
  readonly #stale = new Map<string, boolean>()
  readonly #deadlines = new Deadlines()
  #conditions = ''
  #room = ''
  #examineAtMs = 0
  /** The number of repairs that this node was running as Raft leader at the last tick. */
  #leading = 0

  constructor(context: CoreContext, components: Components) {
    super(context)
    this.#view = { context, ...components }
  }

  /** The progress that this node publishes. Moves of healthy replicas and shared logs are not counted. */
  get progress(): RepairProgress | undefined {
    return this.#counts.progress
  }

  onRecord({ name }: DatabaseRecord): void {
    const isRelevant = this.#view.replicas.get(name) !== undefined || this.#jobs.has(name)
    if (isRelevant) this.#stale.set(name, this.#stale.get(name) ?? false)
  }

  tick(): void {
    const { context } = this
    this.#watchNetwork()
    if (context.isDue(this.#deadlines.firstMs))
      for (const name of this.#deadlines.takeDue(context.nowMs)) this.#examine(name, false)
    if (this.#examineStale() && !this.#serveAwake()) this.#beginNext()
    if (this.#stale.size > 0) context.isDue(this.#examineAtMs)
    context.isDue(this.#deadlines.firstMs)
    this.#counts.publish(
      (name) => this.#jobs.get(name)?.need.obstacle ?? this.#view.replicas.get(name)?.watch.lastReason ?? FAILED,
    )
  }

  /**
   * Marks databases for another repair check when a node changes. If a node fails, returns or drains, all local databases are marked.
   * If a node only gains or loses the ability to host new replicas, fewer are marked: the awake databases, and those with a stuck repair.
   */
  #watchNetwork(): void {
    const { context, replicas } = this.#view
    let [conditions, room] = ['', '']
    for (const { peerId, incarnation } of context.members) {
      conditions += `${incarnation} ${nodeCondition(this.#view, peerId)},`
      room += `${context.table.node(peerId)?.info.value.rqliteMajor} ${refusalOf(context, peerId)},`
    }
    if (conditions !== this.#conditions) {
      for (const { saved } of replicas.inPhase('up', 'stopping', 'asleep')) this.#stale.set(saved.name, true)
    } else if (room !== this.#room) {
      for (const { saved } of replicas.awake()) this.#stale.set(saved.name, true)
      for (const [name, { state }] of this.#jobs) if (state === 'stuck') this.#stale.set(name, true)
    }
    this.#conditions = conditions
    this.#room = room
  }

  /** Examines the next batch of databases in `#stale`. Returns true if all are now examined, so that the caller can pick the most urgent repair. */
  #examineStale(): boolean {
    if (this.context.nowMs < this.#examineAtMs) return false
    let left = EXAMINED_PER_STEP
    for (const [name, hasNetworkChanged] of this.#stale) {
      if (left === 0) {
        this.#examineAtMs = this.context.nowMs + 1
        return false
      }
      left -= 1
      this.#stale.delete(name)
      this.#examine(name, hasNetworkChanged)
    }
    return true
  }

  /** Creates, updates or ends the repair job of a database. */
  #examine(name: string, hasNetworkChanged: boolean): void {
    const { context, replicas } = this.#view
    const record = context.usable(name)
    const replica = record && replicas.get({ name, clusterId: record.decree.clusterId })
    const need = record && takesPart(replica) ? needOf(this.#view, record) : undefined
    const isAwake = replica?.phase === 'up'
    this.#awake.delete(name)
    if (need !== undefined && isAwake) this.#hurry(replica, need, hasNetworkChanged)
    const known = this.#jobs.get(name)
    const copiedFromMs = this.#copying.get(name)
    if (copiedFromMs !== undefined && replica?.saved.copied && record && membersOf(record) !== known?.members)
      context.log('info', 'A sleeping replica was copied', {
        database: name,
        duration_ms: Math.round(context.nowMs - copiedFromMs),
      })
    // An awake database with an extra voter (`hasSurplus`) is already halfway through a job: a replica was added, and only a removal remains.
    // Start no second job for it, even if the change of members has made this node responsible for its repairs (`need.owner`).
    const isOwn = need?.owner === context.self.peerId && !(isAwake && need.hasSurplus)
    if (record === undefined || need === undefined || !(isOwn || (known?.state === 'running' && isAwake)))
      return this.#end(name, need === undefined ? record : undefined)
    const members = membersOf(record)
    const job = known ?? { need, state: 'waiting', firstMembers: members, members, wakes: 0, retryAtMs: 0 }
    if (members !== job.members && this.#woken.has(name)) this.#woken.set(name, context.nowMs + KEPT_AWAKE_MS)
    if (members !== job.members || hasNetworkChanged)
      Object.assign(job, { members, wakes: 0, retryAtMs: 0, hasTriedCopy: false })
    job.need = need
    this.#jobs.set(name, job)
    this.#schedule(name, job, isAwake)
  }

  /** Speeds up the repair of an awake database by polling its Raft state now. Repairs begin only after such a poll. */
  #hurry({ saved, watch }: Replica, need: RepairNeed, hasNetworkChanged: boolean): void {
    if (need.obstacle === undefined) this.#awake.set(saved.name, need.urgency)
    if (!hasNetworkChanged && ((watch.leads === false && !need.hasSurplus) || need.obstacle !== undefined)) return
    this.#view.replicas.update(saved.name, (pass) => {
      if (hasNetworkChanged && need.obstacle === undefined) pass.watch({ retryAtMs: 0 })
      pollSoon(pass)
    })
  }

  #schedule(name: string, job: Job, isAwake: boolean): void {
    const { nowMs } = this.context
    if (nowMs >= (this.#woken.get(name) ?? Number.POSITIVE_INFINITY)) {
      this.#woken.delete(name)
      job.retryAtMs = nowMs + backoffMs(Math.max(0, job.wakes - 1), PAUSES_MS)
    }
    const { obstacle, urgency } = job.need
    const hasSlot = this.#woken.has(name)
    const isPaused = nowMs < job.retryAtMs
    if (this.#copying.has(name)) job.state = 'running'
    else if (!hasSlot && (obstacle !== undefined || isPaused)) job.state = 'stuck'
    else job.state = hasSlot || isAwake ? 'running' : 'waiting'
    this.#waiting.set(name, job.state === 'waiting' ? urgency : undefined)
    if (!hasSlot) this.#deadlines.set(name, isPaused ? job.retryAtMs : Number.POSITIVE_INFINITY)
    else if (!this.#deadlines.has(name)) {
      this.#deadlines.set(name, nowMs + WAKE_AGAIN_MS)
      if (!isAwake && obstacle === undefined) this.#view.replicas.update(name, wake)
    }
    this.#counts.set(name, isCounted(name, job) ? job.state : undefined)
  }

  /** Removes a database's repair job. Pass the record as `whole` only if no repair is left. Without `whole`, the job never counts as finished. */
  #end(name: string, whole: DatabaseRecord | undefined): void {
    const job = this.#jobs.get(name)
    if (job === undefined) return
    const isDone = whole !== undefined && isCounted(name, job) && membersOf(whole) !== job.firstMembers
    for (const index of [this.#jobs, this.#copying, this.#woken, this.#deadlines]) index.delete(name)
    this.#waiting.set(name, undefined)
    this.#counts.set(name, isDone ? 'done' : undefined)
  }

  /** Gives freed repair slots to the awake databases that are waiting, most urgent first. Returns true if any database was waiting. */
  #serveAwake(): boolean {
    const { replicas } = this.#view
    const watched = [...this.#awake].map(([name, urgency]) => ({ name, urgency, watch: replicas.get(name)?.watch }))
    const leading = watched.filter(({ watch }) => watch?.repair !== undefined).length
    const waiting = watched.filter(({ watch }) => watch?.awaitsSlot === true).sort((a, b) => a.urgency - b.urgency)
    for (const { name } of waiting.slice(0, Math.max(0, this.#leading - leading))) replicas.update(name, pollSoon)
    this.#leading = leading
    return waiting.length > 0
  }

  #beginNext(): void {
    for (const name of [...this.#copying.keys()]) {
      if (leadsCopy(this.#view.replicas.get(name))) continue
      if (this.#jobs.get(name)?.hasTriedCopy && !this.#mayWake) continue
      this.#copying.delete(name)
      this.#begin(name)
    }
    while (this.#copying.size < this.context.config.replacementsAtOnce) {
      const name = this.#waiting.first
      if (name === undefined || !this.#begin(name)) return
    }
  }

  get #mayWake(): boolean {
    const { replacementsAtOnce, maxAwake } = this.context.config
    return this.#woken.size < Math.min(replacementsAtOnce, Math.ceil(maxAwake / PLACES_PER_REPAIR))
  }

  /** Begins a copy, or else wakes the database. @returns false if the database must wait for a wake */
  #begin(name: string): boolean {
    const { context, replicas } = this.#view
    // Check that the repair is still possible. While the database was queued, the nodes may have run out of room for a new replica.
    this.#examine(name, false)
    const [job, record] = [this.#jobs.get(name), context.usable(name)]
    if (job?.state !== 'waiting' || record === undefined) return true
    const choice = job.hasTriedCopy ? undefined : chooseCopy(this.#view, record)
    if (choice !== undefined) replicas.update(name, (pass) => beginCopy(pass, choice))
    if (leadsCopy(replicas.get(name))) {
      context.log('debug', 'Copying a sleeping replica', { database: name })
      job.hasTriedCopy = true
      this.#copying.set(name, context.nowMs)
    } else if (this.#mayWake) {
      const purpose = job.need.isMove ? 'move a replica' : 'repair it'
      context.log('info', `Waking a database to ${purpose}`, { database: name, earlier_tries: job.wakes })
      job.wakes += 1
      this.#woken.set(name, context.nowMs + KEPT_AWAKE_MS)
    } else return false
    this.#schedule(name, job, false)
    return true
  }
}

const isCounted = (name: string, { need }: Job): boolean => !need.isMove && !isSharedLog(name)

const takesPart = (replica: Replica | undefined): boolean =>
  replica?.saved.role !== 'warm' &&
  (replica?.phase === 'up' || replica?.phase === 'stopping' || replica?.phase === 'asleep')

const membersOf = (record: DatabaseRecord): string =>
  effectiveReplicas(record)
    .map(({ raftId }) => raftId.slice(-8))
    .sort()
    .join()
