import { mkdtempSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Backups } from '../../../src/backups.js'
import type { BackupsComponents, CopiedDatabase, WantedCopy } from '../../../src/backups-components.js'
import type { RestoreInit } from '../../../src/history/read/planning.js'
import type { HistorySource } from '../../../src/history/write/context.js'
import { withWrittenSleepers } from '../../../src/history/write/written-logs.js'
import { restorableFrom } from '../../../src/restorable.js'
import { restAfter, type Subject } from '../../../src/schedule/backup-plan.js'
import { WrittenSleepers } from '../../../src/schedule/written-sleepers.js'
import type { BackupStore } from '../../../src/store/backup-store.js'
import {
  aboutOf,
  createBackups,
  DATABASE,
  fetchContent,
  HISTORY,
  logger,
  NETWORK,
  signal,
  writeContent,
} from '../backup-node.js'
import { unpacking } from '../unpacking.js'
import { ModelClocks } from './clocks.js'
import { applyWrite, RaftDatabase } from './raft-database.js'

/** How long a sleeper counts as awake after a delta. */
export const QUIET_MS = 5 * 60_000

/** A node that runs. */
interface RunningNode {
  readonly backups: Backups
  readonly holds: Map<string, number | undefined>
}

/** What a restore gave. */
export interface Restored {
  readonly content: number
  readonly timeMs: number | undefined
  readonly notes: readonly string[]
}

/** Three nodes with their real backups and histories, and databases without rqlited. Nodes that are up have applied everything. */
export class HistoryNetwork {
  readonly folder = mkdtempSync(join(tmpdir(), 'dbcluster-history-'))
  nowMs = Date.UTC(2027, 0, 1)
  /** Nodes that start without it store segments and no packs, as release 0.3.0 did. */
  keepsPacks = true
  /** Whether new databases begin asleep, from a snapshot. */
  createsByFiles = false
  sqliteVersion = '3.45.1'
  /** Runs before each read of a log, and before each copy. */
  before: (call: 'read' | 'copy', database: string) => unknown = () => undefined
  /** Whether the next report between two nodes is lost. */
  losesReport: () => boolean = () => false
  /** The nodes that cannot read their logs, as after a stop without a stop record. */
  readonly unreadable = new Set<number>()
  readonly nodes = new Map<number, RunningNode>()
  readonly clocks = new ModelClocks({ nowMs: () => this.nowMs, isUp: (id) => this.nodes.has(id) })
  /** The last generation of each name, and those that have ended. */
  readonly #last = new Map<string, RaftDatabase>()
  readonly #ended: RaftDatabase[] = []
  /** What the next node that starts gets. */
  store: BackupStore
  /** By the number of a write: the node that has led it, as it ran then. */
  readonly #writers = new Map<number, RunningNode['holds'] | undefined>()
  #written = 0
  #setBacks = 0
  /** All warnings of the nodes. */
  readonly warnings: { readonly message: string; readonly fields: unknown }[] = []
  /** Whether the nodes that start keep a history. */
  keepsHistory = true
  /** Whether the shared log has a writer. That is the `leader` of each sleeper. */
  hasWriter = true
  readonly #deltaListeners = new Map<number, (database: string) => void>()

  constructor(store: BackupStore) {
    this.store = store
    for (const id of [0, 1, 2]) this.start(id)
  }

  node(id = 0): Backups {
    return (this.nodes.get(id) as RunningNode).backups
  }

  /** Creates it if the name is free. */
  database(name = DATABASE): RaftDatabase {
    const last = this.#last.get(name)
    if (last !== undefined && last.endedAtMs === undefined) return last
    const created = new RaftDatabase(name, (last?.generation ?? 0) + 1, 'y'.repeat(this.#setBacks))
    created.leader = Math.min(...this.nodes.keys())
    if (this.createsByFiles) created.beginFrom(0)
    this.#last.set(name, created)
    return created
  }

  /** Adds entries that write nothing, as strong reads and elections do. It wakes the database. */
  read(count = 1, name = DATABASE): RaftDatabase {
    const database = this.database(name)
    if (database.isAsleep) database.run += 1
    database.isAsleep = false
    database.lastIndex += count
    for (const id of this.nodes.keys()) database.replicaOn(id).applied = database.lastIndex
    return database
  }

  /** @param asDelta whether a sleeper takes it without a wake @returns what the database holds then */
  write({ name = DATABASE, bytes = 4, asDelta = false } = {}): number {
    const database = asDelta && this.database(name).isAsleep ? this.#appendDelta(name) : this.read(1, name)
    const command = Buffer.alloc(bytes)
    this.#written += 1
    command.writeUInt32BE(this.#written)
    this.#writers.set(this.#written, this.nodes.get(database.leader)?.holds)
    this.nowMs += 10
    const appendedAtMs = this.clocks.machineMs(database.leader)
    database.writes.push({ index: database.lastIndex, term: 1 + database.leader, appendedAtMs, command })
    this.nowMs += 10
    return database.contentAt()
  }

  #appendDelta(name: string): RaftDatabase {
    const database = this.database(name)
    database.lastIndex = Math.max(database.lastIndex + 1, 3)
    for (const id of this.nodes.keys()) {
      database.replicaOn(id).applied = database.lastIndex
      this.#deltaListeners.get(id)?.(name)
    }
    return database
  }

  /** The replicas cut their logs as far as their holds let them. Before its first hold, a replica keeps all. */
  snapshot({ name = DATABASE, ignoresHolds = false } = {}): void {
    for (const [id, { holds }] of this.nodes) {
      const replica = this.database(name).replicaOn(id)
      const released = Math.min(replica.applied, (holds.has(name) ? holds.get(name) : 0) ?? replica.applied)
      const firstIndex = Math.max(replica.firstIndex, (ignoresHolds ? replica.applied : released) + 1)
      replica.hasUnheldCut ||= firstIndex > Math.max(replica.firstIndex, released + 1)
      replica.firstIndex = firstIndex
    }
  }

  sleep(name = DATABASE): void {
    this.read(1, name).isAsleep = true
    this.snapshot({ name })
  }

  elect(id: number): void {
    this.read().leader = id
  }

  /** A new replica takes the place of a node's own. It gets a snapshot, and so none of the earlier entries. */
  renewReplica(id: number): void {
    const database = this.read()
    Object.assign(database.replicaOn(id), { firstIndex: database.lastIndex + 1, hasUnheldCut: true })
    this.read()
  }

  /** The log begins anew behind a snapshot. */
  recover(): void {
    this.read().recovery += 1
    this.#forgetHolds()
    for (const replica of this.database().replicas)
      Object.assign(replica, { firstIndex: this.database().lastIndex + 1, hasUnheldCut: true })
    this.read()
  }

  delete(): void {
    const database = this.database()
    database.endedAtMs = this.nowMs
    this.#ended.push(database)
    this.#forgetHolds()
  }

  /** A database from a file takes the place of the present one. */
  async replace(content: number): Promise<void> {
    const file = join(this.folder, 'seed')
    writeContent(file, content)
    await this.node(Math.min(...this.nodes.keys())).withFirstImage(
      { database: DATABASE, seed: 'a', file },
      async (onBegun) => {
        this.delete()
        this.database().seed = content
        for (const replica of this.database().replicas) replica.firstIndex = 2
        if (this.createsByFiles) this.database().beginFrom(content)
        this.nowMs += 1
        onBegun()
        // rqlited goes on with this file.
        writeContent(file, content + 1)
      },
    )
  }

  /** Copies what the disks of all nodes have of `DATABASE`. @returns a function that starts all nodes from those copies, a minute later */
  copyDisks(): () => void {
    const copies = [...new Set([...this.#ended, ...this.#last.values()])]
      .filter(({ name }) => name === DATABASE)
      .map((database) => database.clone())
    return () => {
      const databases = copies.map((database) => database.clone())
      this.#ended.splice(0, this.#ended.length, ...databases.filter(({ endedAtMs }) => endedAtMs !== undefined))
      this.#last.delete(DATABASE)
      for (const database of databases) this.#last.set(database.name, database)
      this.#setBacks += 1
      this.nowMs += 60_000
      for (const id of [0, 1, 2]) this.start(id)
    }
  }

  stop(id: number): void {
    this.nodes.delete(id)
    for (const database of this.#living()) if (database.leader === id) database.leader = Math.min(...this.nodes.keys())
  }

  /** A node that starts remembers nothing. */
  start(id: number): void {
    const holds = new Map<string, number | undefined>()
    this.clocks.restart(id)
    this.#deltaListeners.delete(id)
    this.nodes.set(id, {
      holds,
      backups: createBackups(
        this.keepsPacks ? this.store : unpacking(this.store),
        this.folder,
        this.#componentsOf(id, holds),
      ),
    })
    this.clocks.exchange()
    for (const database of this.#living()) database.replicaOn(id).applied = database.lastIndex
  }

  /** Lets time pass, and then each node ship. */
  async tick(durationMs = HISTORY.intervalMs): Promise<void> {
    this.nowMs += durationMs
    for (const { backups } of this.nodes.values()) await backups.shipDue()
  }

  /** The same, and each node makes the backups that are due. */
  async pass(durationMs: number): Promise<void> {
    await this.tick(durationMs)
    for (const { backups } of this.nodes.values()) await backups.backUpDue()
  }

  /** Restores from the store alone, as after the loss of all nodes. @throws DbClusterError `HISTORY_GAP` */
  async restore(atMs?: number, more: Partial<RestoreInit> = {}): Promise<Restored | undefined> {
    const backups = this.node(Math.min(...this.nodes.keys()))
    const about = { database: more.database ?? DATABASE, network: NETWORK }
    const copies = restorableFrom({ ...about, stored: await backups.list(about.database, signal), quarantined: [] })
    const init = { ...about, copies, atMs, skipsEmpty: true, createsTable: () => true, ...more }
    const plan = await backups.historyReader.plan(init, signal)
    if (plan === undefined) return undefined
    const { copy, replay, timeMs, notes } = plan
    let content = replay?.chain.afterIndex === 0 ? 0 : ((await fetchContent(backups, this.folder, copy)) ?? 0)
    const replayed = replay && backups.historyReader.replay(replay, signal)
    for await (const entry of replayed?.entries ?? []) content = applyWrite(content, entry)
    return { content, timeMs, notes: [...notes, ...(replayed?.notes() ?? [])] }
  }

  /** A hold ends with the log that it was for. */
  #forgetHolds(): void {
    for (const { holds } of this.nodes.values()) holds.delete(DATABASE)
  }

  #living(): readonly RaftDatabase[] {
    return [...this.#last.values()].filter(({ endedAtMs }) => endedAtMs === undefined)
  }

  #componentsOf(id: number, holds: RunningNode['holds']): Partial<BackupsComponents> {
    const asleep = (name: string) => this.#living().find((one) => one.name === name && one.isAsleep)
    const written = new WrittenSleepers(
      {
        quietMs: QUIET_MS,
        onDelta: (listener) => void this.#deltaListeners.set(id, listener),
        lastIndexOf: (name) => asleep(name)?.replicaOn(id).applied,
        writerOf: (name) =>
          this.hasWriter ? asleep(name) && (asleep(name)?.leader === id ? 'here' : 'elsewhere') : undefined,
        confirmWriter: async () => true,
      },
      () => this.nowMs,
    )
    const current = (): readonly Subject[] => {
      written.update()
      return this.#living().map(({ name: database, generation, clusterId, isAsleep, run, settings, beganEmpty }) => {
        const life = isAsleep ? { rest: restAfter(run, settings), rank: (id + 1) % 3 } : { rank: 0 }
        return written.subjectOf({ database, generation, clusterId, settings, beganEmpty, ...life })
      })
    }
    const history = this.#logsOf(id, holds)
    const ended = async (): Promise<readonly Subject[]> =>
      this.#ended.map((one) => ({
        ...{ database: one.name, generation: one.generation, clusterId: one.clusterId, rest: 'ended' },
        ...{ rank: (id - one.leader + 3) % 3, removedAtMs: one.endedAtMs as number, beganEmpty: one.beganEmpty },
        position: { recovery: one.recovery, index: one.replicaOn(id).applied },
      }))
    return {
      ...this.clocks.componentsOf(id),
      subjects: async () => [...current(), ...(await ended())],
      generationOf: (name) => this.#last.get(name)?.generation,
      stateOf: (name, generation) => {
        if (generation > (this.#last.get(name)?.generation ?? 0)) return 'unknown'
        return this.#ended.some((one) => one.name === name && one.generation === generation) ? 'ended' : 'living'
      },
      aboutSeeded: (name) => {
        const { generation, clusterId } = this.database(name)
        return { ...aboutOf(generation), cluster_id: clusterId, sqlite_version: this.sqliteVersion }
      },
      copy: async (wanted, file) =>
        !wanted.endedCluster && written.follows(wanted.database) ? undefined : this.#copy(id, wanted, file),
      confirm: async (name) => {
        const database = this.#living().find((one) => one.name === name && (one.isAsleep || one.leader === id))
        if (database?.replicaOn(id).applied !== database?.lastIndex) return undefined
        return (
          database && {
            recovery: database.recovery,
            index: (database.isAsleep ? database : this.read(1, name)).lastIndex,
          }
        )
      },
      logEndsOf: async (clusterId) => {
        const database = this.#ended.find((one) => one.clusterId === clusterId)
        const endOn = (node: number) =>
          database === undefined ? 'none' : { recovery: database.recovery, index: database.replicaOn(node).applied }
        return [0, 1, 2].map((node) => (this.nodes.has(node) ? endOn(node) : 'silent'))
      },
      dataVersionOf: async (name) => {
        const database = this.#living().find((one) => one.name === name)
        return database?.contentAt(database.replicaOn(id).applied)
      },
      logger: { ...logger, warn: (message, fields) => void this.warnings.push({ message, fields }) },
      history: this.keepsHistory
        ? { ...history, logs: withWrittenSleepers(history.logs, written), ended, changes: changesOf(current) }
        : undefined,
    }
  }

  /** Restarts the nodes that are up, with packs or without. */
  usePacks(keepsPacks: boolean): void {
    this.keepsPacks = keepsPacks
    for (const id of [...this.nodes.keys()]) this.start(id)
  }

  #logsOf(id: number, holds: RunningNode['holds']): Omit<HistorySource, 'ended' | 'changes'> {
    const living = (name: string) => this.#living().find((one) => one.name === name)
    return {
      logs: {
        read: async (name, range) => {
          await this.before('read', name)
          const database = living(name)
          if (database === undefined || this.unreadable.has(id)) return undefined
          const { clusterId, recovery, isAsleep, leader } = database
          return { ...database.read(id, range), clusterId, recovery, isAsleep, isLeader: !isAsleep && leader === id }
        },
        idleStamp: (name) => {
          const database = living(name)
          if (database === undefined || database.isAsleep || this.unreadable.has(id)) return undefined
          const { throughIndex } = database.read(id, { afterIndex: Number.MAX_SAFE_INTEGER, maxBytes: 0 })
          return `${database.recovery} ${database.leader} ${throughIndex}`
        },
        hold: (name, index) => {
          holds.set(name, index)
          const replica = living(name)?.replicaOn(id)
          if (replica !== undefined && (index ?? replica.firstIndex) >= replica.firstIndex - 1)
            replica.hasUnheldCut = false
        },
      },
      removedReplicas: {
        readLog: async (clusterId, range) => this.#ended.find((one) => one.clusterId === clusterId)?.read(id, range),
      },
      annotate: async (_, entries) =>
        entries.map((entry) =>
          this.#writers.get(Buffer.from(entry.command).readUInt32BE()) === holds
            ? { ...entry, outcome: { results: [1] } }
            : entry,
        ),
      peersOf: () => ['0', '1', '2'].filter((peerId) => peerId !== String(id)),
      labelOf: (peerId) => peerId,
      report: async (peerId, payload) => {
        const peer = this.nodes.get(Number(peerId))
        if (peer === undefined || this.losesReport()) throw new Error('the node does not answer')
        await peer.backups.takeReports(payload)
      },
      requestFill: async (peerId, payload) => {
        const peer = this.nodes.get(Number(peerId))
        if (peer === undefined) throw new Error('the node does not answer')
        return peer.backups.fillHistory(payload)
      },
      confirmAsleep: async (name) => (living(name)?.isAsleep === true ? living(name)?.lastIndex : undefined),
      sqliteVersion: this.sqliteVersion,
      shipsLog: true,
    }
  }

  async #copy(id: number, wanted: WantedCopy, file: string): Promise<CopiedDatabase | undefined> {
    const { database: name, endedCluster, asImage: isImage } = wanted
    await this.before('copy', name)
    const database = endedCluster
      ? this.#ended.find(({ clusterId }) => clusterId === endedCluster)
      : this.#living().find((one) => one.name === name && (one.isAsleep || one.leader === id))
    if (
      database === undefined ||
      (database.isAsleep && !endedCluster && database.replicaOn(id).applied < database.lastIndex)
    )
      return undefined
    const { generation, clusterId, recovery, isAsleep, run, settings, endedAtMs } = database
    // The leader first passes a read through its log.
    if (!isAsleep && endedAtMs === undefined) this.read(1, name)
    const index = database.replicaOn(id).applied
    writeContent(file, database.contentAt(index))
    const about = {
      ...{ ...aboutOf(generation), database: name, cluster_id: clusterId, ...(settings && { settings }) },
      ...(isAsleep && run > 0 && endedAtMs === undefined && { asleep_since_run: run }),
      ...(isImage && { sqlite_version: this.sqliteVersion }),
    }
    return { about, position: { recovery, index }, endedAtMs, isImage }
  }
}

const changesOf = (current: () => readonly Subject[]): HistorySource['changes'] => {
  let known = new Map<string, string>()
  return () => {
    const subjects = current()
    const changes = new Map<string, Subject | undefined>([...known.keys()].map((id) => [id, undefined]))
    for (const subject of subjects)
      if (known.get(subject.clusterId) === JSON.stringify(subject)) changes.delete(subject.clusterId)
      else changes.set(subject.clusterId, subject)
    known = new Map(subjects.map((subject) => [subject.clusterId, JSON.stringify(subject)]))
    return changes
  }
}
