import type { Logger } from '@dbcluster/protocol'
import type { BackupClock } from '../../backup-clock.js'
import type { BackupCatalog } from '../../catalog/backup-catalog.js'
import type { PurgeMark } from '../../catalog/purge-mark.js'
import type { SetBacks } from '../../catalog/set-backs.js'
import type { Subject } from '../../schedule/backup-plan.js'
import type { HistoryStore } from '../history-store.js'
import type { PackStore } from '../packs/pack-store.js'
import type { Packer } from '../packs/packer.js'
import { openWholeHistory } from '../packs/whole-history.js'
import type { Timeline } from '../segment-name.js'
import type { HistoryComponents } from './components.js'

/** {@link HistoryComponents}, and what the history needs of the node's metadata. */
export interface HistorySource extends HistoryComponents {
  /** By cluster id: the databases that changed since the last call, at first all. Undefined: that replica neither runs nor sleeps. */
  changes(): ReadonlyMap<string, Subject | undefined>
  /** What is left on this node of databases that were deleted or replaced. */
  ended(): Promise<readonly Subject[]>
  /** The other nodes that have a replica of a database. */
  peersOf(database: string): readonly string[]
  /** The name of a node in logs. */
  labelOf(peerId: string): string
  /** The last index of a database, if its replicas confirm now that it sleeps. */
  confirmAsleep(database: string): Promise<number | undefined>
}

/** What a node has done for the history since its start. */
export interface HistoryCounts {
  /** Times that it found a log cut behind the last segment. */
  gaps: number
  /** When it found the last one. */
  lastGapAtMs?: number
  segments: number
  /** What those segments take in the store. */
  storedBytes: number
}

/** What the parts of the history's writer share. */
export interface WriterContext {
  readonly source: HistorySource
  readonly segments: HistoryStore
  readonly packs: PackStore
  readonly packer: Packer
  catalog(): BackupCatalog
  readonly setBacks: SetBacks
  /** Deletes what a purge covers, outside of packs. */
  enforce(mark: PurgeMark, signal: AbortSignal): Promise<void>
  /** The same on all nodes that share this store. */
  storeName(): string
  readonly intervalMs: number
  readonly counts: HistoryCounts
  readonly logger: Logger
  /** Fires when the node stops. */
  readonly signal: AbortSignal
  nowMs(): number
  readonly clock: BackupClock
}

/** The history of a timeline's database, with what is still in packs. */
export const wholeHistoryOf = (
  { packs }: Pick<WriterContext, 'packs'>,
  { network, database }: Timeline,
  signal: AbortSignal,
): Promise<HistoryStore> => openWholeHistory(packs, { networks: [network], database }, signal)

/** The log of a replica. */
export const timelineOf = (
  { network }: BackupCatalog,
  { database, generation, clusterId }: Subject,
  recovery: number,
): Timeline => ({ network, database, generation, clusterId, recovery })
