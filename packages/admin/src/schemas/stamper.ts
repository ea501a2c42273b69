import { setTimeout as pause } from 'node:timers/promises'
import { Deadline } from '@dbcluster/base'
import { stampOf, toldCondition } from '@dbcluster/metadata'
import type { DatabaseRecord, DataOperation } from '@dbcluster/protocol'
import { OLDEST_LEVEL } from '@dbcluster/protocol'
import { type CheckedStatement, checkHeld, holdersOf, type LocalDatabases } from '@dbcluster/replica'
import type { AdminComponents } from '../components.js'
import type { Stamps } from './stamps.js'

/** A migration has several writes in a row, which share one check. */
const SOON_MS = 200
/** After a new stamp, and after a failure, a database is checked again so much later. */
const AGAIN_MS = 5_000
const TRIES_MAX = 3
const LEASE_WITHIN_MS = 2_000
/** The first sweep, and each while the node is dormant; and the later ones. */
const SWEEP_MS = { first: 15_000, later: 10 * 60_000 } as const
/** After a check, the node pauses for this multiple of the time for which the check has blocked it. */
const PAUSE_FACTOR = 4

interface Components extends Pick<AdminComponents, 'coordinator' | 'logger' | 'network' | 'nowMs' | 'replicas'> {
  readonly databases: LocalDatabases
  readonly stamps: Stamps
}

/**
 * Keeps the stamp of each database's schema in its record. The leader's node, or the writer of a sleeper, checks it after a write that may have changed it. That node may
 * die first, so one replica checks again when the database falls asleep, and a sweep checks the databases that stay awake or have no stamp.
 */
export class Stamper {
  readonly #components: Components
  readonly #timers = new Map<string, NodeJS.Timeout>()
  /** The databases to check, with their failed tries. Those of a sweep come last. */
  readonly #due = new Map<string, number>()
  #swept: string[] = []
  /** The replicas here that are awake, and whether an open transaction has changed their schema. */
  readonly #awake = new Map<string, boolean>()
  /** The sleepers whose schema an open transaction has changed. */
  readonly #changedAsleep = new Set<string>()
  #sweeper: NodeJS.Timeout | undefined
  #isWorking = false
  #blockedMs = 0

  constructor(components: Components) {
    this.#components = components
  }

  start(delayMs: number = SWEEP_MS.first): void {
    this.#sweeper = setTimeout(() => {
      if (this.#isOn) this.#sweep()
      this.start(this.#isOn ? SWEEP_MS.later : SWEEP_MS.first)
    }, delayMs).unref()
  }

  stop(): void {
    for (const timer of [this.#sweeper, ...this.#timers.values()]) clearTimeout(timer)
    this.#sweeper = undefined
  }

  /** Call it after each request that may have written, also after its failure. */
  onWrite(name: string, operation: DataOperation, statements: readonly CheckedStatement[]): void {
    const changes = statements.some(({ plan }) => plan.kind === 'ddl' || /dbcluster_migrations/i.test(plan.sql))
    if (operation.op === 'interact' && operation.end !== 'commit') {
      if (changes && this.#components.replicas.get(name) !== undefined) this.#awake.set(name, true)
      else if (changes && this.#isWriter(name)) this.#changedAsleep.add(name)
    } else if (changes || (operation.op === 'interact' && (this.#changedAsleep.delete(name) || this.#awake.get(name))))
      this.#schedule(name, SOON_MS)
  }

  onRecordChanged(record: DatabaseRecord): void {
    const { name } = record
    const condition = record.deleted ? 'lost' : toldCondition(record, this.#components.network.peerId)
    if (condition === 'active') this.#awake.set(name, this.#awake.get(name) ?? false)
    else if (this.#awake.delete(name) && condition === 'stopped') this.#schedule(name, SOON_MS)
  }

  get #isOn(): boolean {
    return this.#sweeper !== undefined && this.#components.coordinator.level >= OLDEST_LEVEL
  }

  /** Each node begins with other databases, so that few are stamped twice. */
  #sweep(): void {
    const { coordinator, network, replicas } = this.#components
    this.#swept = coordinator
      .databases('')
      .filter((record) => stampOf(record) === undefined || replicas.get(record.name) !== undefined)
      .map((record) => ({ name: record.name, rank: holdersOf(record).indexOf(network.peerId) }))
      .sort((a, b) => b.rank - a.rank)
      .map(({ name }) => name)
    void this.#work()
  }

  #schedule(name: string, delayMs: number, tries = 0): void {
    if (!this.#isOn || (delayMs > SOON_MS && this.#timers.has(name))) return
    clearTimeout(this.#timers.get(name))
    const enqueue = (): void => {
      this.#timers.delete(name)
      this.#due.set(name, tries)
      void this.#work()
    }
    this.#timers.set(name, setTimeout(enqueue, delayMs).unref())
  }

  async #work(): Promise<void> {
    if (this.#isWorking) return
    this.#isWorking = true
    while (this.#isOn && this.#due.size + this.#swept.length > 0) {
      const [[name, tries] = [this.#swept.pop() ?? '', TRIES_MAX]] = this.#due
      this.#due.delete(name)
      this.#blockedMs = 0
      await this.#check(name).catch((error: unknown) => {
        this.#components.logger.debug('A schema could not be read', { database: name, error: String(error) })
        if (tries < TRIES_MAX) this.#schedule(name, AGAIN_MS, tries + 1)
      })
      await pause(PAUSE_FACTOR * this.#blockedMs, undefined, { ref: false })
    }
    this.#isWorking = false
  }

  async #check(name: string): Promise<void> {
    const { coordinator, databases, network, nowMs } = this.#components
    const record = coordinator.database(name)
    if (record === undefined || !holdersOf(record).includes(network.peerId) || databases.running(name)?.follows) return
    if (!this.#isWriter(name) && this.#leavesItToOther(record)) return
    const known = stampOf(record)
    // The first read costs no message. Only a fresh one may change the record.
    if (known !== undefined && known === (await this.#read(name, 'none'))) return
    const [stamp, { generation }] = [await this.#read(name, 'weak'), record.decree]
    if (stamp === known) return
    await coordinator.ask({ kind: 'putStamp', name, generation, stamp, atMs: known === undefined ? 0 : nowMs() })
    this.#schedule(name, AGAIN_MS)
  }

  #isWriter(name: string): boolean {
    return this.#components.databases.writerOf(name) === this.#components.network.peerId
  }

  /** Of the replicas that can be reached and sleep since the same run, only the first one checks. */
  #leavesItToOther(record: DatabaseRecord): boolean {
    const { peerId } = this.#components.network
    const reached = [peerId, ...this.#components.network.connectedPeers()]
    const sleeps = (one: string): boolean =>
      toldCondition(record, one) === 'stopped' && record.replicas[one]?.value.run === record.replicas[peerId]?.value.run
    const sleepers = holdersOf(record).filter((one) => reached.includes(one) && sleeps(one))
    return stampOf(record) !== undefined && sleepers.indexOf(peerId) > 0
  }

  async #read(name: string, consistency: 'none' | 'weak'): Promise<string> {
    const { databases, stamps } = this.#components
    const deadline = new Deadline(LEASE_WITHIN_MS)
    const lease = await databases
      .get(name)
      .lease(consistency, deadline)
      .finally(() => deadline.end())
    if (lease === undefined) throw new Error('the replica has no lease')
    // Only the stamp of a `weak` read is stored, so only that read is worth a pass over a sleeper's file.
    const file =
      consistency === 'none' ? { ...lease.file, checksum: undefined } : await databases.files.verify(lease.file)
    checkHeld(lease)
    const startedMs = performance.now()
    try {
      return stamps.ofFile(file)
    } finally {
      this.#blockedMs += performance.now() - startedMs
    }
  }
}
