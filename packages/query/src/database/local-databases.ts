import { monotonicMs } from '@dbcluster/base'
import type { HistoryRecord, LogEntry } from '@dbcluster/protocol'
import type { DatabaseComponents } from './components.js'
import type { RunningReplica } from './leases/running-replica.js'
import { LocalDatabase } from './local-database.js'
import { Notebook } from './notes/notebook.js'

/** The object of a database without a running replica is dropped after this time. No request lasts so long. */
const UNUSED_MS = 10 * 60_000

interface Entry {
  readonly database: LocalDatabase
  usedAtMs: number
}

/** The {@link LocalDatabase} of each name. There is never more than one for a name. */
export class LocalDatabases {
  readonly #components: DatabaseComponents
  readonly #entries = new Map<string, Entry>()
  readonly #notebook = new Notebook()
  #sweptAtMs = monotonicMs()

  constructor(components: DatabaseComponents) {
    this.#components = components
  }

  /** @param name an internal name */
  get(name: string): LocalDatabase {
    const nowMs = monotonicMs()
    if (nowMs - this.#sweptAtMs > UNUSED_MS) this.#sweep(nowMs)
    let entry = this.#entries.get(name)
    if (entry === undefined) {
      entry = { database: new LocalDatabase(this.#components, name, this.#notebook), usedAtMs: nowMs }
      this.#entries.set(name, entry)
    }
    entry.usedAtMs = nowMs
    return entry.database
  }

  /** The replica of a database, if its rqlited runs on this node. */
  running(name: string): RunningReplica | undefined {
    return this.#components.replicas.get(name) && this.get(name).running
  }

  /**
   * Prepares entries of a database's log for its history: leaves out trials, and adds the outcomes that this node remembers. It waits up
   * to 1 s for responses that are still on their way. A second call gives the same outcomes.
   * @param _name ids are unique among all databases, so the outcomes of a deleted one are found too
   */
  annotate(_name: string, entries: readonly LogEntry[]): Promise<readonly HistoryRecord[]> {
    return this.#notebook.annotate(entries)
  }

  /** Gives up the leases on a database, as {@link LocalDatabase.revoke} does. */
  async revoke(name: string): Promise<void> {
    await this.#entries.get(name)?.database.revoke()
  }

  /** Releases the database that has this file, as {@link LocalDatabase.release} does. */
  async release(path: string): Promise<void> {
    for (const { database } of this.#entries.values()) if (database.path === path) return database.release()
  }

  #sweep(nowMs: number): void {
    this.#sweptAtMs = nowMs
    for (const [name, { database, usedAtMs }] of this.#entries)
      if (nowMs - usedAtMs > UNUSED_MS && !database.isInUse) this.#entries.delete(name)
  }
}
