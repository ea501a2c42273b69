import { availableParallelism } from 'node:os'
import { monotonicMs } from '@dbcluster/base'
import { settingsOf } from '@dbcluster/metadata'
import type { DatabaseRecord, HistoryRecord, LeasePacket, LogEntry } from '@dbcluster/protocol'
import type { DatabaseComponents } from './components.js'
import { Notebook } from './entries/notebook.js'
import { Executor } from './executor/executor.js'
import { SleeperFiles } from './integrity.js'
import type { RunningReplica } from './leases/running-replica.js'
import { SleepProofs } from './leases/sleep-proofs.js'
import type { StandingLeases } from './leases/standing-leases.js'
import { LocalDatabase } from './local-database.js'
import { holdersOf, lineageKeyOf } from './placement.js'
import { SharedLogs } from './shared-log/shared-logs.js'
import { WakePolicy } from './shared-log/wake-policy.js'
import { CommitSlots } from './writes/commit-slots.js'

/** How long an unused {@link LocalDatabase} stays in memory if its replica is not running. This is longer than any request can last. */
const UNUSED_MS = 10 * 60_000
/**
 * Beyond so many objects, a sleeping database that was only read stays for a shorter time. A read of all databases would fill the memory.
 * One with a standing lease does so only beyond `leasedEntries`, because a new lease costs several messages.
 */
const CROWDED = { entries: 2_000, leasedEntries: 10_000, unusedMs: 10_000 }

interface Entry {
  readonly database: LocalDatabase
  usedAtMs: number
  /** The last known metadata record of the database. `onRecordChanged` uses it to detect a changed setting that requires new leases. */
  record: DatabaseRecord | undefined
}

/** The {@link LocalDatabase} of each name. There is never more than one for a name. */
export class LocalDatabases {
  readonly leases: StandingLeases
  /** For callers that copy the bytes of a leased file. */
  readonly files: Pick<DatabaseComponents['reader'], 'isDamaged' | 'verify'>
  readonly sleepers: SleeperFiles
  readonly proofs: SleepProofs
  readonly logs: SharedLogs
  readonly wakes: WakePolicy
  /** Each is called with the name of a sleeper that has taken a delta. */
  readonly deltaListeners = new Set<(name: string) => void>()
  readonly #executor: Executor
  readonly #components: DatabaseComponents
  readonly #entries = new Map<string, Entry>()
  readonly #byPath = new Map<string, LocalDatabase>()
  readonly #notebook = new Notebook()
  readonly #commits: CommitSlots
  #sweptAtMs = monotonicMs()

  constructor(components: DatabaseComponents) {
    this.#components = components
    this.files = components.reader
    // Serving processes and live queries then come for a new lease, which mends the file.
    this.sleepers = new SleeperFiles(components, (path) => void this.#byPath.get(path)?.revoke())
    const logs = new SharedLogs({
      ...components,
      replicaOf: (name) => this.get(name),
      onAppended: (name, { isFoldDue }) => {
        this.#entries.get(name)?.database.changes.announce()
        for (const listener of this.deltaListeners) listener(name)
        if (isFoldDue) this.foldSoon(name)
      },
    })
    const { reader, dialect, transfersDirectory: spillDirectory } = components
    this.logs = logs
    this.wakes = new WakePolicy({ ...components, logs })
    this.#executor = new Executor({ views: reader.views, dialect, spillDirectory })
    this.proofs = new SleepProofs({ ...components, logs })
    // For each commit that it leads, a machine also works on commits of other leaders.
    this.#commits = new CommitSlots(Math.ceil(availableParallelism() / 2), components.isMachineBusy)
    this.leases = components.createLeases({
      endReads: (name) => this.#entries.get(name)?.database.revoke(),
      onGrantRecalled: (name, terms) => this.get(name).leases.onGrantRecalled(terms),
      versionToGrant: (name) => {
        if (components.gates.isClosed(name)) return this.#entries.get(name)?.database.written.versionToGrant()
        const running = this.running(name)
        return running && this.get(name).leases.versionToGrant(running)
      },
    })
  }

  /** Returns the {@link LocalDatabase} for a name, and creates the object if needed. @param name the internal name, such as `myapp_users` */
  get(name: string): LocalDatabase {
    const nowMs = monotonicMs()
    const keptMs = this.#entries.size > CROWDED.entries ? CROWDED.unusedMs : UNUSED_MS
    if (nowMs - this.#sweptAtMs > keptMs) this.#sweep(nowMs, keptMs)
    let entry = this.#entries.get(name)
    if (entry === undefined) {
      const { leases, proofs, logs, wakes, sleepers: files } = this
      const own = { notebook: this.#notebook, commits: this.#commits, executor: this.#executor }
      const shared = { ...own, leases, files, proofs, logs, wakes }
      const database = new LocalDatabase(this.#components, name, shared)
      entry = { database, usedAtMs: nowMs, record: this.#components.coordinator.database(name) }
      this.#entries.set(name, entry)
      this.#byPath.set(database.path, database)
    }
    entry.usedAtMs = nowMs
    return entry.database
  }

  /** The replica of a database, if its rqlited runs on this node. */
  running(name: string): RunningReplica | undefined {
    return this.#components.replicas.get(name) && this.get(name).running
  }

  /** Folds a sleeper's WAL when its writes and transactions have ended. It leaves that to a later call while a task uses the file. */
  foldSoon(name: string): void {
    const { written, queue, tasks } = this.get(name)
    if (tasks.isEmpty) written.foldBetween(queue)
  }

  /** The node that takes the writes of a sleeping replica here, if its shared log is awake. */
  writerOf(name: string): string | undefined {
    const stopped = this.logs.isUsed ? this.#components.coordinator.ownReplica(name).stopped : undefined
    return stopped && this.wakes.writerOf(stopped)
  }

  /** The last index of a sleeping replica here, if a majority confirms now that it has every write. A writer pauses its writes for that. */
  async confirmAsleep(name: string): Promise<number | undefined> {
    const isWriter = this.writerOf(name) === this.#components.network.peerId && this.logs.seemsBound(name)
    return isWriter ? this.get(name).written.provenIndex() : (await this.proofs.prove(name))?.lastIndex
  }

  /**
   * Converts Raft log entries into history records. Omits dry runs, which the node sent only to see their results and then rolled back.
   * Adds each write's outcome if this node knows it, waiting up to 1 s for a write still in flight. Repeated calls return the same outcomes.
   * Outcomes are looked up by write id, which is unique across all databases, including deleted ones.
   */
  annotate(entries: readonly LogEntry[]): Promise<readonly HistoryRecord[]> {
    return this.#notebook.annotate(entries)
  }

  /** Takes a packet of the lease protocol, without the requests that could lead to a write past a fence. */
  receive(peerId: string, { run, messages }: LeasePacket): void {
    const allowed = messages.filter(
      (one) => one.type !== 'request' || this.#entries.get(one.name)?.database.fence.shutsOut(peerId) !== true,
    )
    this.leases.receive(peerId, { run, messages: allowed })
  }

  /** Ends the leases that a metadata change has made invalid. All leases end if the database was deleted, replaced or recovered. */
  onRecordChanged({ name }: DatabaseRecord): void {
    const [entry, record] = [this.#entries.get(name), this.#components.coordinator.database(name)]
    this.leases.dispatch({ type: 'recordChanged', name, lineage: lineageKeyOf(record) })
    if (entry === undefined) return
    // A serving process keeps the old value of this setting for as long as it keeps its lease.
    const isReplaced = lineageKeyOf(record) !== lineageKeyOf(entry.record)
    if (isReplaced || settingsOf(record).integerArguments !== settingsOf(entry.record).integerArguments)
      void entry.database.revoke()
    entry.record = record
    entry.database.changes.announce()
  }

  /** Makes live queries recheck their leases after contact with the node `peerId` is lost. Affects only databases with a replica on that node. */
  announceLossOf(peerId: string): void {
    for (const { database, record } of this.#entries.values())
      if (record !== undefined && holdersOf(record).includes(peerId)) database.changes.announce()
  }

  /** Gives up all leases of this node, so that other nodes can write without waiting for the leases to expire. */
  endLeases(): void {
    for (const { database } of this.#entries.values()) database.leases.standing.end()
  }

  /** Ends the leases on the SQLite file at `path`, and waits until no task uses the file. See {@link LocalDatabase.release}. */
  async release(path: string): Promise<void> {
    return this.#byPath.get(path)?.release()
  }

  #sweep(nowMs: number, keptMs: number): void {
    this.#sweptAtMs = nowMs
    const isFull = this.#entries.size > CROWDED.leasedEntries
    for (const [name, { database, usedAtMs }] of this.#entries) {
      const mayGoEarly = (): boolean => (isFull || !database.sleeping.wasInUse) && database.wasOnlyRead
      const unusedMs = nowMs - usedAtMs
      if (unusedMs <= keptMs || database.isInUse || (unusedMs <= UNUSED_MS && !mayGoEarly())) continue
      // Only the gate counts the reads of serving processes.
      const { lastQueryAt } = this.#components.gates.of(name)
      if (lastQueryAt !== undefined && Date.now() - lastQueryAt.getTime() <= CROWDED.unusedMs) continue
      void database.release()
      // The object stays until the serving processes have returned their leases, because a recall must wait for them (L7).
      if (database.revoke() !== undefined) continue
      this.#byPath.delete(database.path)
      this.#entries.delete(name)
    }
  }
}
