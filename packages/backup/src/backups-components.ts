import type { CopyPosition, Logger, StoreRequests } from '@dbcluster/protocol'
import type { BackupClock } from './backup-clock.js'
import type { AboutCopy } from './catalog/backup-record.js'
import type { LogEnd } from './catalog/log-ends.js'
import type { LifeState } from './catalog/retention.js'
import type { SetBacksStatus } from './catalog/set-backs.js'
import type { HistoryConfig } from './history/write/components.js'
import type { HistorySource } from './history/write/context.js'
import type { HistoryStatus } from './history/write/history-writer.js'
import type { OwnNetwork } from './network/network-backups.js'
import type { KeeperComponents, KeeperStatus } from './schedule/backup-keeper.js'
import type { Subject } from './schedule/backup-plan.js'
import type { StoredSleepers } from './schedule/stored-sleepers.js'
import type { BackupStore } from './store/backup-store.js'
import type { StoreStatus } from './store/known-store.js'

/** Settings of `Backups`. */
export interface BackupsInit {
  readonly store: BackupStore
  /** For copies on their way; it is emptied at the start. */
  readonly directory: string
  /** Without a history: how often a database is copied while it is awake. */
  readonly intervalMs: number
  /** How long backups are kept; see `expiredBackups`. */
  readonly keepMs: number
  /** Absent: the node stores only whole copies. */
  readonly history?: HistoryConfig | undefined
  readonly sleepers: StoredSleepers
}

/** What is copied. */
export interface WantedCopy {
  readonly database: string
  /** Id of a cluster that was deleted or replaced. Absent: the current cluster. */
  readonly endedCluster?: string | undefined
  /** Whether the copy should be exactly the state at its position. @default false */
  readonly asImage?: boolean
}

/** What a copy is a copy of. */
export interface CopiedDatabase {
  readonly about: AboutCopy
  /** When the database was deleted or replaced. Absent: it exists. */
  readonly endedAtMs?: number | undefined
  /** Its node knows of no settings, and may have missed them. */
  readonly mayLackSettings?: boolean
  readonly position?: CopyPosition | undefined
  /** Whether it is exactly the state at `position`. `about` then has the version of SQLite. */
  readonly isImage?: boolean | undefined
}

/** What backups need of their node. */
export interface BackupsComponents {
  /** Undefined until the node is a member of a network. */
  network(): OwnNetwork | undefined
  /** Databases that this node can copy: those with a replica here, and what is left of deleted and replaced ones. */
  subjects(): Promise<readonly Subject[]>
  /** The same in two parts, so that the schedule need not read all sleeping databases each time. */
  readonly followed: Pick<KeeperComponents, 'subjects' | 'changes'>
  /**
   * Copies a database as it is now to a new file, or as it was in the end.
   * @returns undefined when this node's replica may lack something
   */
  copy(wanted: WantedCopy, file: string, signal: AbortSignal): Promise<CopiedDatabase | undefined>
  /** Describes a database for its first image. Undefined unless the name still belongs to the one from this seed. */
  aboutSeeded(database: string, seed: string): AboutCopy | undefined
  /** The position of the replica on this node, if a majority confirms now that it has all writes, and this node reaches a majority of the roster. */
  confirm(database: string): Promise<CopyPosition | undefined>
  /** For each member of the roster, where its log of an ended cluster ends. */
  logEndsOf(clusterId: string, signal: AbortSignal): Promise<readonly LogEnd[]>
  /** The data version of the replica on this node. */
  dataVersionOf(database: string): Promise<number | undefined>
  /** Opens a copy and checks it. @throws DbClusterError `FILE_INVALID` when it is damaged */
  checkCopy(file: string, signal: AbortSignal): Promise<void>
  /** @throws DbClusterError `DISK_FULL` unless a file of this size fits into this directory */
  checkRoom(directory: string, bytes: number): Promise<void>
  /** What became of a generation of a database. */
  stateOf(database: string, generation: number): LifeState
  isAsleep(database: string): boolean
  /** The last generation of a name, also if it was deleted. */
  generationOf(database: string): number | undefined
  /** Absent: the node stores only whole copies. */
  readonly history?: HistorySource | undefined
  readonly logger: Logger
  nowMs(): number
  /** Its `nowMs` is the one above. */
  readonly clock: BackupClock
  /** From 0 to 1. */
  random(): number
}

/** How the backups and the history of a node are doing. */
export interface BackupsStatus extends KeeperStatus {
  /** Absent: the node has no history. */
  readonly history?: HistoryStatus
  /** Absent: the node has found none since its start. */
  readonly setBacks?: SetBacksStatus
  /** Absent: the store has no identity yet. */
  readonly store?: StoreStatus
  /** Since the start. Absent: the store is no bucket. */
  readonly requests?: StoreRequests
}
