import { existsSync } from 'node:fs'
import { type CopyPosition, isSharedLog, type LogRead, type SettingValues } from '@dbcluster/protocol'
import { readCommitted } from '../../history/read-committed.js'
import type { LogRange } from '../../history/replica-logs.js'
import { raftLogEnd, raftLogFile } from '../../internals/raft-log.js'
import { bytesOf, replicaFiles } from '../../internals/replica-files.js'
import { snapshotIndexByName } from '../../internals/snapshot-files.js'
import { readMember } from '../../process/raft-state.js'
import { hasUnheldCut } from '../logs/unheld-cuts.js'
import { recoveryOnDisk } from '../start/lineage.js'
import { readStopRecord } from '../stop-record.js'
import { checksumsOfRows, readLastState } from './last-state.js'
import { readOrigin } from './origin.js'
import { type QuarantineEntry, quarantined } from './quarantine.js'

/** A replica in quarantine whose database was deleted or replaced. */
export interface RemovedReplica {
  /** Internal name of its database. */
  readonly name: string
  readonly clusterId: string
  /** The generation of the database that was deleted or replaced. */
  readonly generation: number
  readonly removedAtMs: number
  /** This replica's priority as the source of a backup. The leader comes first (0), because it has every acknowledged write. */
  readonly rank: number
  /** The position in the Raft log of the last entry applied to the SQLite file. Absent if the log cannot be read. */
  readonly position?: CopyPosition | undefined
  /** The last settings of the database. */
  readonly settings?: SettingValues | undefined
  /** Whether the database enforced foreign keys. Absent if the files of the replica do not say. */
  readonly foreignKeys?: boolean | undefined
  /** Its first snapshot was an empty file. */
  readonly beganEmpty?: boolean | undefined
  /** Path of its SQLite file. */
  readonly file: string
  /** The size of the SQLite file and its write-ahead log. */
  readonly bytes: number
}

/** How long {@link RemovedReplicas.isSound} trusts a verification. */
const VERIFIED_FOR_MS = 3_600_000

/** Finds the replicas in a node's quarantine whose databases were deleted or replaced. */
export class RemovedReplicas {
  readonly #dataDir: string
  /** Caches the result of `lookInto` for each quarantine directory. The results stay valid, because quarantined files never change. */
  #known = new Map<string, RemovedReplica | undefined>()
  readonly #damaged = new Set<string>()
  readonly #verified = new WeakMap<RemovedReplica, { readonly atMs: number; readonly isSound: Promise<boolean> }>()

  constructor(dataDir: string) {
    this.#dataDir = dataDir
  }

  /** All quarantined replicas of deleted or replaced databases, the oldest first. Shared logs get no backup and no restore. */
  async list(): Promise<readonly RemovedReplica[]> {
    const found = new Map<string, RemovedReplica | undefined>()
    for (const entry of await quarantined(this.#dataDir)) {
      const { directory, name } = entry
      if (isSharedLog(name)) continue
      try {
        found.set(directory, this.#known.has(directory) ? this.#known.get(directory) : await lookInto(entry))
      } catch {
        // Skip an unreadable directory, so that the other replicas are still listed. The next call tries the directory again.
      }
    }
    this.#known = found
    return [...found.values()].filter((replica) => replica !== undefined).filter(({ file }) => !this.#damaged.has(file))
  }

  /**
   * Whether the rows of a listed replica are as they were at its removal. If not, later lists leave it out. Its files stay.
   * @param file its SQLite file
   * @throws Error if this process cannot read the files
   */
  async verify(file: string, signal?: AbortSignal): Promise<boolean> {
    const [directory] = [...this.#known].find(([, one]) => one?.file === file) ?? []
    if (directory === undefined) return false
    const { checksums } = (await readLastState(directory)) ?? {}
    if (checksums === undefined || checksums === (await checksumsOfRows(directory, signal))) return true
    this.#damaged.add(file)
    return false
  }

  /** Like {@link verify}, for callers that ask again and again: it reads the files at most once an hour. An unreadable replica is not sound. */
  isSound(replica: RemovedReplica): Promise<boolean> {
    const last = this.#verified.get(replica)
    if (last !== undefined && performance.now() - last.atMs < VERIFIED_FOR_MS) return last.isSound
    const isSound = this.verify(replica.file).catch(() => false)
    this.#verified.set(replica, { atMs: performance.now(), isSound })
    return isSound
  }

  /**
   * Reads the Raft log of a cluster's quarantined replica, up to the last entry that the replica is known to have applied.
   * @returns undefined when no such replica is in quarantine
   * @throws Error when its log cannot be read
   */
  async readLog(clusterId: string, range: LogRange): Promise<LogRead | undefined> {
    await this.list()
    const [directory, replica] = [...this.#known].findLast(([, one]) => one?.clusterId === clusterId) ?? []
    if (directory === undefined || replica?.position === undefined) return undefined
    const { index, estimated } = replica.position
    const appliedIndex = estimated ? await snapshotIndexByName(directory) : index
    const read = await readCommitted({ directory, appliedIndex }, range)
    return hasUnheldCut(directory) ? { ...read, hasUnheldCut: true } : read
  }

  /**
   * Where the log of a cluster's quarantined replica ends, with the entries that it has not applied.
   * @returns undefined when no such replica is in quarantine
   * @throws Error when its log cannot be read
   */
  async logEndOf(clusterId: string): Promise<Pick<CopyPosition, 'recovery' | 'index'> | undefined> {
    await this.list()
    const [directory, replica] = [...this.#known].findLast(([, one]) => one?.clusterId === clusterId) ?? []
    if (directory === undefined) return undefined
    // A replica that has never run has only its snapshot.
    const logged = existsSync(raftLogFile(directory)) ? await raftLogEnd(directory) : 0
    const index = Math.max(logged, await snapshotIndexByName(directory), replica?.position?.index ?? 0)
    return { recovery: await recoveryOnDisk(directory), index }
  }
}

const lookInto = async ({ name, setAsideMs, directory }: QuarantineEntry): Promise<RemovedReplica | undefined> => {
  const last = await readLastState(directory)
  const member = await readMember(directory)
  const { database: file, wal } = replicaFiles(directory)
  const bytes = bytesOf(file) + bytesOf(wal)
  if (last === undefined || member === undefined || bytes === 0) return undefined
  const { generation, rank, appliedIndex, settings } = last
  const position = await positionOf(directory, appliedIndex).catch(() => undefined)
  const { foreignKeys, beganEmpty } = await readOrigin(directory)
  return {
    name,
    clusterId: member.clusterId,
    removedAtMs: setAsideMs,
    generation,
    rank,
    position,
    settings,
    foreignKeys,
    beganEmpty,
    file,
    bytes,
  }
}

const positionOf = async (directory: string, appliedIndex: number | undefined): Promise<CopyPosition> => {
  const { wal } = replicaFiles(directory)
  const recovery = await recoveryOnDisk(directory)
  const index = appliedIndex ?? (await readStopRecord(directory))?.lastIndex
  if (index !== undefined) return { recovery, index }
  // An empty WAL means that the database file equals the latest snapshot. rqlited empties the WAL at each snapshot and each start.
  if (bytesOf(wal) === 0) return { recovery, index: await snapshotIndexByName(directory) }
  return { recovery, index: await raftLogEnd(directory), estimated: true }
}
