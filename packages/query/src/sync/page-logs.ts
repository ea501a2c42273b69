import { mkdir, readdir, rm } from 'node:fs/promises'
import { join } from 'node:path'
import type { AdminComponents } from '@dbcluster/admin'
import { KeyedLimit } from '@dbcluster/base'
import { type ReplicaStatus, splitInternalName } from '@dbcluster/protocol'
import { holdersOf, lineageKeyOf } from '@dbcluster/replica'
import { notSource } from './errors.js'
import { PageLog, randomId } from './page-log.js'
import { readSavedLog, type SavedLog } from './saved-log.js'

/** The folder of the logs in `transfersDirectory`. Unlike the other files there, it outlives the process. */
export const PAGE_LOGS_FOLDER = 'page-logs'
/** A log counts as at least so large, which limits their number too. */
const COUNTED_MIN_BYTES = 1024 * 1024
/** After so long without a request, a log gives way to other logs of its app. */
const IDLE_MS = 10 * 60_000
const SWEEP_MS = 60_000
/** How often the write-ahead log is read while a checkpoint is about to empty it, and for how long. */
const FOLLOW = { everyMs: 2, forMs: 2_000 } as const

/** The settings and the counter of a node's logs of pages. */
export interface SyncInit {
  /** For all logs together. 0 refuses embedded replicas. */
  readonly maxBytes: number
  readonly retentionMs: number
  count(kind: 'changes' | 'export' | 'bridge' | 'comparison', count: number): void
}

interface Components
  extends Pick<AdminComponents, 'coordinator' | 'logger' | 'network' | 'nowMs' | 'replicas' | 'transfersDirectory'> {
  readonly sync: SyncInit
}

interface Entry {
  readonly name: string
  readonly app: string
  /** Of the replica's file. */
  readonly path: string
  readonly log: PageLog
  /** It serves no client, and stays only until its files are deleted. */
  isDropped: boolean
}

/** The logs of pages on this node: their shares of the disk, and their ends. */
export class PageLogs {
  readonly #components: Components
  readonly #entries = new Map<string, Entry>()
  readonly #mutex = new KeyedLimit(1)
  readonly #parent: string
  #sweeper: NodeJS.Timeout | undefined
  #isClosed = false

  constructor(components: Components) {
    this.#components = components
    this.#parent = join(components.transfersDirectory, PAGE_LOGS_FOLDER)
  }

  /** Takes the logs that the last process has saved, and deletes all other files. Call it before the first request. */
  async load(): Promise<void> {
    for (const folder of await readdir(this.#parent).catch(() => [])) {
      const directory = join(this.#parent, folder)
      const saved = this.#components.sync.maxBytes > 0 && (await readSavedLog(directory).catch(() => undefined))
      if (saved && !this.#entries.has(saved.database))
        await this.settle(this.#add(saved.database, directory, saved).name)
      else await rm(directory, { recursive: true, force: true })
    }
  }

  get totals(): { readonly logs: number; readonly bytes: number } {
    return { logs: this.#entries.size, bytes: [...this.#entries.values()].reduce((sum, { log }) => sum + log.bytes, 0) }
  }

  statusOf(name: string): Pick<ReplicaStatus, 'page_log'> {
    const log = this.#entries.get(name)?.log
    if (log === undefined || log.generation === 0) return {}
    const { generation, bytes, usedAtMs } = log
    return { page_log: { generation, size_bytes: bytes, last_sync: new Date(usedAtMs).toISOString() } }
  }

  /** Runs a task with the log of a database, after the earlier tasks. The log may be new and empty. */
  use<T>(name: string, task: (log: PageLog) => Promise<T>): Promise<T> {
    return this.#mutex.run(name, async () => {
      await this.#removeIfOver(name)
      // A request may have waited while the log was handed over. A new log here would supersede it.
      if (this.#isClosed && !this.#entries.has(name)) throw notSource()
      const { log } = this.#entries.get(name) ?? this.#add(name, join(this.#parent, randomId()))
      try {
        return await task(log)
      } finally {
        log.usedAtMs = this.#components.nowMs()
        if (log.version === undefined) this.drop(name)
      }
    })
  }

  /** Takes the log of another node. `fetch` fills an empty directory, and `claim` makes this node the source. */
  receive(
    name: string,
    fetch: (directory: string) => Promise<void>,
    claim: (log: PageLog) => Promise<void>,
  ): Promise<void> {
    return this.#mutex.run(name, async () => {
      await this.#removeIfOver(name)
      if (this.#isClosed || this.#entries.has(name)) throw notSource()
      const directory = join(this.#parent, randomId())
      try {
        await mkdir(directory, { recursive: true, mode: 0o700 })
        await fetch(directory)
        await claim(this.#add(name, directory, await readSavedLog(directory)).log)
      } catch (error) {
        // A claim that lacks only its confirmation has superseded the sender's log already, so this one stays.
        if (!this.#entries.has(name)) await rm(directory, { recursive: true, force: true })
        throw error
      }
    })
  }

  /** Saves a log, and runs a task before any request changes it again. It does nothing if the log is over. */
  save(name: string, task?: (log: PageLog) => Promise<void>): Promise<void> {
    return this.#mutex.run(name, async () => {
      // A coordinator that has stopped knows no record. The next process judges the log.
      if (this.#components.coordinator.record(name) !== undefined) await this.#removeIfOver(name)
      const { log, isDropped } = this.#entries.get(name) ?? {}
      if (log === undefined || isDropped || log.generation === 0) return
      await log.save()
      await task?.(log)
    })
  }

  /** Ends a log. The clients of the next one get the whole file. */
  drop(name: string): void {
    const entry = this.#entries.get(name)
    if (entry !== undefined) entry.isDropped = true
    this.review(name)
  }

  /** Deletes a log soon if it is over, for example after a change of its database's record. */
  review(name: string): void {
    if (!this.#entries.has(name)) return
    void this.settle(name).catch((error: unknown) =>
      this.#components.logger.warn('A log of pages could not be deleted', { database: name, error: String(error) }),
    )
  }

  /** Resolves when no file is left of a log that is over. */
  settle(name: string): Promise<void> {
    return this.#mutex.run(name, () => this.#removeIfOver(name))
  }

  /**
   * By how many bytes a log may grow. An app gets half of what the others leave.
   * @param wantedBytes idle logs of the app are dropped until there is so much room, the least recently used first
   */
  roomFor(name: string, wantedBytes: number): number {
    const { sync, nowMs } = this.#components
    const entries = [...this.#entries.values()].filter((one) => !one.isDropped && one.name !== name)
    const { app } = splitInternalName(name)
    const own = entries.filter((one) => one.app === app)
    const bytes = this.#entries.get(name)?.log.bytes ?? 0
    const neededBytes = Math.max(COUNTED_MIN_BYTES, bytes + wantedBytes)
    let limit = (sync.maxBytes - countedBytes(entries) - countedBytes(own)) / 2
    const idle = own.filter(({ log }) => limit < neededBytes && nowMs() - log.usedAtMs > IDLE_MS)
    for (const entry of idle.sort((a, b) => a.log.usedAtMs - b.log.usedAtMs)) {
      if (limit >= neededBytes) break
      limit += countedBytes([entry])
      this.drop(entry.name)
    }
    return limit < COUNTED_MIN_BYTES ? 0 : Math.max(0, Math.floor(limit) - bytes)
  }

  /** Runs a checkpoint of a replica's file, and notes which pages it moves. The next sync then need not compare the whole file. */
  async duringCheckpoint(path: string, run: () => Promise<void>): Promise<void> {
    const log = [...this.#entries.values()].find((one) => one.path === path)?.log
    if (log === undefined) return run()
    const untilMs = performance.now() + FOLLOW.forMs
    const timer = setInterval(
      () => (performance.now() < untilMs ? log.followWal(path) : clearInterval(timer)),
      FOLLOW.everyMs,
    )
    log.followWal(path)
    await run().finally(() => clearInterval(timer))
  }

  /** Begins no further log. @returns the databases that have one, the most recently used first */
  close(): readonly string[] {
    this.#isClosed = true
    clearInterval(this.#sweeper)
    return [...this.#entries.values()].sort((a, b) => b.log.usedAtMs - a.log.usedAtMs).map(({ name }) => name)
  }

  #add(name: string, directory: string, saved?: SavedLog): Entry {
    const { coordinator, replicas, sync, nowMs } = this.#components
    const lineage = saved?.lineage ?? lineageKeyOf(coordinator.database(name))
    const log = new PageLog({ directory, database: name, lineage, retentionMs: sync.retentionMs, nowMs }, saved)
    const entry = { name, app: splitInternalName(name).app, path: replicas.file(name), log, isDropped: false }
    this.#entries.set(name, entry)
    const sweep = (): void => {
      for (const one of this.#entries.values()) if (this.#isOver(one)) this.review(one.name)
    }
    this.#sweeper ??= setInterval(sweep, Math.min(SWEEP_MS, sync.retentionMs)).unref()
    return entry
  }

  #isOver({ name, log, isDropped }: Entry): boolean {
    const { coordinator, network, sync, nowMs } = this.#components
    const record = coordinator.database(name)
    if (isDropped || record === undefined || lineageKeyOf(record) !== log.lineage) return true
    const isSuperseded = log.generation > 0 && !log.isNamed(record.sync?.source?.log)
    return isSuperseded || !holdersOf(record).includes(network.peerId) || nowMs() - log.usedAtMs > sync.retentionMs
  }

  async #removeIfOver(name: string): Promise<void> {
    const entry = this.#entries.get(name)
    if (entry === undefined || !this.#isOver(entry)) return
    entry.isDropped = true
    await entry.log.remove()
    this.#entries.delete(name)
  }
}

const countedBytes = (entries: readonly Entry[]): number =>
  entries.reduce((sum, { log }) => sum + Math.max(COUNTED_MIN_BYTES, log.bytes), 0)
