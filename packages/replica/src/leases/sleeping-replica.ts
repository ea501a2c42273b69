import { BurstDetector, monotonicMs } from '@dbcluster/base'
import type { Consistency, StopRecord } from '@dbcluster/protocol'
import type { DatabaseFile } from '@dbcluster/reader'
import type { DatabaseComponents } from '../components.js'
import { isSameStop, type SleeperFiles, type StoppedFile } from '../integrity.js'
import { lineageKeyOf, nodesOfVoters } from '../placement.js'
import type { DatabaseLease, Members } from './database-lease.js'
import { IN_USE, LEASE_MS, type ReadLease } from './read-lease.js'
import type { SleepProofs } from './sleep-proofs.js'

interface Components extends Pick<DatabaseComponents, 'coordinator'> {
  readonly files: SleeperFiles
  readonly proofs: SleepProofs
  readonly standing: DatabaseLease
}

/** A lease on the file of a sleeping replica, with the record that was written when the replica stopped. */
export interface SleepingLease extends ReadLease, StoppedFile {}

/** Gives the leases on the file of one local replica while it sleeps. It never wakes the database. */
export class SleepingReplica {
  /** Whether its reads have been frequent enough for a standing lease. */
  wasInUse = false
  readonly #components: Components
  readonly #name: string
  readonly #reads = new BurstDetector(IN_USE.reads, IN_USE.withinMs)
  #opened: StoppedFile | undefined
  /** What the last proof has confirmed, unless it has failed. */
  #proven: StopRecord | undefined

  constructor(components: Components, name: string) {
    this.#components = components
    this.#name = name
  }

  /** The file, if a read may use it without a wait or a message. */
  fileNow(consistency: Consistency): DatabaseFile | undefined {
    const isFresh = consistency === 'none' || (consistency === 'weak' && this.#components.standing.mayRead('asleep'))
    return isFresh ? this.#current()?.file : undefined
  }

  /** Makes the file ready for reads. That may mend it, which ends all leases on it. */
  async open(): Promise<StoppedFile | undefined> {
    this.#opened = await this.#components.files.open(this.#name)
    return this.#opened
  }

  /**
   * Unless the consistency is `none`, a majority of the replicas must confirm that the database sleeps. This proves that the file is up to
   * date. If `weak` reads are frequent, the lease stands, and later reads need no proof.
   * @returns undefined if the database is awake or waking, if the local replica had not applied its whole log, or if no majority confirms
   */
  async lease(consistency: Consistency): Promise<SleepingLease | undefined> {
    const { standing } = this.#components
    const beganMs = monotonicMs()
    // The record is missing while the replica is still stopping. Then even a `none` read takes a proof, which waits for the stop.
    const isKnown = this.fileNow(consistency) !== undefined
    const proven = isKnown ? this.#opened?.stopped : await (consistency === 'weak' ? this.#stand() : this.prove())
    const opened = proven && (await this.current())
    if (proven === undefined || opened === undefined || !isSameStop(proven, opened.stopped)) return undefined
    const lasts = consistency === 'weak' ? (standing.basis('asleep') ?? { untilMs: beganMs }) : undefined
    return { role: 'asleep', term: proven.lastTerm, untilMs: beganMs + LEASE_MS, ...opened, ...lasts }
  }

  /** The file with all deltas so far. */
  async current(): Promise<StoppedFile | undefined> {
    return this.#current() ?? this.open()
  }

  /** A proof of sleep. @returns the stop record that it has confirmed */
  async prove(): Promise<StopRecord | undefined> {
    const proven = await this.#components.proofs.prove(this.#name)
    this.#proven = proven
    return proven
  }

  membersOf({ voters }: StopRecord): Members {
    return { lineage: lineageKeyOf(this.#components.coordinator.database(this.#name)), voters: nodesOfVoters(voters) }
  }

  #current(): StoppedFile | undefined {
    this.#opened &&= this.#components.files.follow(this.#name, this.#opened)
    return this.#opened
  }

  async #stand(): Promise<StopRecord | undefined> {
    const nowMs = monotonicMs()
    this.#reads.record(nowMs)
    if (!this.#reads.isBurst(nowMs)) return this.prove()
    this.wasInUse = true
    const prove = async (): Promise<(Members & { readonly stopped: StopRecord }) | undefined> => {
      const stopped = await this.prove()
      return stopped && { stopped, ...this.membersOf(stopped) }
    }
    // A request for promises recalls those of a writer. So it goes first only if this very sleep has had a proof.
    const known = this.#current()?.stopped
    const likely = known !== undefined && known === this.#proven ? this.membersOf(known) : undefined
    return (await this.#components.standing.sleep(prove, likely))?.stopped
  }
}
