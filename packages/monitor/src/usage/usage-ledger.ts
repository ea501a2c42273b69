import { databaseHealth, toldCondition } from '@dbcluster/metadata'
import {
  type ActivityPeriod,
  type DatabaseRecord,
  finalName,
  isSharedLog,
  splitInternalName,
} from '@dbcluster/protocol'
import { ActivitySeries, type Step } from './activity-series.js'
import { addRequests, type UsageDelivery } from './tallies.js'
import { type UsageEntry, UsageTable } from './usage-table.js'

/** Collaborators of a {@link UsageLedger}. */
export interface UsageLedgerComponents {
  /** The record of a database that exists, by its full name. */
  database(name: string): DatabaseRecord | undefined
  /** The time, in milliseconds since 1970. */
  nowMs(): number
  /** Gets each counted request once, whichever process answered it. @param code as in {@link UsageDelivery.codes} */
  onRequests?(code: string, count: number): void
}

/** How long a database was awake, and how often it woke. */
export interface AwakeTime {
  readonly awakeMs: number
  readonly wakes: number
}

/** The sleep of one database, as the metadata shows it. */
interface Tracked {
  readonly app: string
  readonly clusterId: string
  /** Whether it has slept since it was last awake. */
  hasSlept: boolean
  awakeSinceMs: number | undefined
  /** Without the time since `awakeSinceMs`. */
  awakeMs: number
  wakes: number
}

/**
 * All that one node has counted since its start. Requests count on the node that the client sent them to, so the sum over the nodes
 * has each of them once. Sleeps and wakes come from the metadata, so every node counts all of them.
 */
export class UsageLedger {
  /** When the counting began, in milliseconds since 1970. */
  readonly sinceMs: number
  readonly #components: UsageLedgerComponents
  readonly #table = new UsageTable()
  readonly #series = new ActivitySeries()
  /** By full name. One for each database that exists. */
  readonly #byName = new Map<string, Tracked>()
  /** Databases that are awake, by app. Apps without any are left out. */
  readonly #awake = new Map<string, number>()
  #allAwake = 0

  constructor(components: UsageLedgerComponents) {
    this.#components = components
    this.sinceMs = components.nowMs()
  }

  /** Adds the counts of a process. Those of a database that was deleted meanwhile are dropped. */
  add({ databases, apps, codes }: UsageDelivery): void {
    for (const tally of databases) {
      const record = this.#components.database(`${tally.app}_${tally.database}`)
      if (record?.decree.clusterId !== tally.clusterId) continue
      if (this.#byName.get(record.name)?.clusterId !== tally.clusterId) this.observe(record)
      this.#table.add(tally)
    }
    for (const [app, tally] of apps) this.#update(app, (step) => addRequests(step, tally))
    for (const [code, count] of codes) this.#components.onRequests?.(code, count)
  }

  /** Follows a database. Call it for each record at the start, and for each change of a record. */
  observe(record: DatabaseRecord): void {
    const { name, decree, deleted, established } = record
    const known = this.#byName.get(name)
    if (known !== undefined && (deleted || known.clusterId !== decree.clusterId)) this.#forget(name, known)
    if (deleted || !established || finalName(name) !== name || isSharedLog(name)) return
    const tracked = this.#byName.get(name) ?? newTracked(record)
    this.#byName.set(name, tracked)
    const { status } = databaseHealth(record, (peerId) => toldCondition(record, peerId))
    this.#setAwake(tracked, status === 'active' || status === 'waking')
    if (status === 'hibernating') tracked.hasSlept = true
  }

  /** Notes how long a replica on this node took to wake. @param name the full name of its database */
  replicaWoke(name: string, durationMs: number): void {
    const tracked = this.#byName.get(name)
    if (tracked === undefined) return
    this.#update(tracked.app, (step) => {
      step.replicaWakes += 1
      step.replicaWakeMs += durationMs
    })
  }

  /** Notes the number of awake databases, also if nothing changes. Call it at least once in each minute. */
  sample(): void {
    for (const app of this.#awake.keys()) this.#noteAwake(app)
  }

  /** The counts of a database; undefined if there are none. */
  entryOf({ decree }: DatabaseRecord): UsageEntry | undefined {
    return this.#table.get(decree.clusterId)
  }

  /** The time awake and the wakes of a database. */
  awakeTimeOf({ name }: DatabaseRecord): AwakeTime {
    const { awakeMs = 0, wakes = 0, awakeSinceMs } = this.#byName.get(name) ?? {}
    return { awakeMs: awakeMs + this.#msSince(awakeSinceMs), wakes }
  }

  /** The steps of a period, up to now. @param app undefined: all apps */
  steps(app: string | undefined, period: ActivityPeriod): readonly Step[] {
    if (app === undefined || this.#awake.has(app)) this.#noteAwake(app)
    return this.#series.steps(app, period)
  }

  #forget(name: string, tracked: Tracked): void {
    this.#setAwake(tracked, false)
    this.#byName.delete(name)
    this.#table.delete(tracked.clusterId)
  }

  #setAwake(tracked: Tracked, isAwake: boolean): void {
    const { app, awakeSinceMs } = tracked
    if (isAwake === (awakeSinceMs !== undefined)) return
    // The step may have begun after the last sample.
    this.#noteAwake(app)
    const change = isAwake ? 1 : -1
    const count = (this.#awake.get(app) ?? 0) + change
    if (count === 0) this.#awake.delete(app)
    else this.#awake.set(app, count)
    this.#allAwake += change
    this.#noteAwake(app)
    tracked.awakeMs += this.#msSince(awakeSinceMs)
    tracked.awakeSinceMs = isAwake ? this.#components.nowMs() : undefined
    if (!isAwake || !tracked.hasSlept) return
    tracked.hasSlept = false
    tracked.wakes += 1
    this.#update(app, (step) => {
      step.wakes += 1
    })
  }

  #noteAwake(app: string | undefined): void {
    const note = (owner: string | undefined, count: number): void =>
      this.#series.update(owner, this.#components.nowMs(), (step) => {
        step.awake = Math.max(step.awake, count)
      })
    note(undefined, this.#allAwake)
    if (app !== undefined) note(app, this.#awake.get(app) ?? 0)
  }

  #update(app: string, change: (step: Step) => void): void {
    for (const owner of [app, undefined]) this.#series.update(owner, this.#components.nowMs(), change)
  }

  #msSince(sinceMs: number | undefined): number {
    return sinceMs === undefined ? 0 : Math.max(0, this.#components.nowMs() - sinceMs)
  }
}

const newTracked = ({ name, decree }: DatabaseRecord): Tracked => ({
  app: splitInternalName(name).app,
  clusterId: decree.clusterId,
  hasSlept: false,
  awakeSinceMs: undefined,
  awakeMs: 0,
  wakes: 0,
})
