import type { FileChanges } from '@dbcluster/base'
import type { Damage } from '../integrity/verified.js'

/** One sleep of a database, with one set of voters. */
export interface SleepKey {
  readonly clusterId: string
  readonly recovery: number
  readonly run: number
  /** Their Raft ids, sorted. */
  readonly voters: readonly string[]
}

/** A state of a sleeping database. It counts the deltas. */
export interface SleeperState extends SleepKey {
  readonly lastTerm: number
  /** 1 for a database that has neither run nor taken a delta. */
  readonly lastIndex: number
}

/** Where a sleeping replica stands, with the deltas that are not synced yet. */
export interface SleeperPosition extends SleeperState {
  /** Raft's `CurrentTerm`, and at least `lastTerm`. */
  readonly currentTerm: number
  /** False if its files allow no fold, or the network is below level 7. A wake and a sleep renew the files. */
  readonly takesDeltas: boolean
  /** The checksum of its SQLite file without the WAL. Each fold changes it. */
  readonly fileChecksum: number | undefined
  /** The committed frames of its WAL. Without frames, it has no WAL. */
  readonly frames: number
  /** Whether the WAL has reached the size for a fold. */
  readonly isFoldDue: boolean
}

/** One write to a sleeping database. It takes the index after `from.lastIndex`, but at least 3. */
export interface Delta {
  readonly from: SleeperState
  /** At least `from.lastTerm`. */
  readonly term: number
  readonly changes: FileChanges
  /** What rqlited would have in its log. */
  readonly command: Uint8Array
  /** By the clock of the writer. */
  readonly appendedAtMs: number
}

/**
 * - `notAsleep`: the replica runs, has no stop record, or is not here
 * - `passed`: it has this delta, or a later one of the same sleep. A fold can bring a replica ahead of the last sync
 * - `otherState`: it has any other state than the delta names
 * - `otherBytes`: its files are sound, but the changes do not fit them
 * - `unfit`: see {@link SleeperPosition.takesDeltas}
 * - `noRoom`: the disk is full
 */
export type RefusalReason = 'notAsleep' | 'passed' | 'otherState' | 'otherBytes' | 'unfit' | 'noRoom'

/** The position afterwards, or why nothing has changed. */
export type SleeperOutcome =
  | { readonly position: SleeperPosition; readonly refused?: undefined }
  | { readonly refused: RefusalReason }
  | { readonly refused: 'damage'; readonly damage: Damage }

/** The rows of a database after a delta, which another node may fetch. */
export interface FileOffer {
  /** Names it in the requests for further pieces. */
  readonly id: string
  readonly term: number
  readonly index: number
  readonly bytes: number
  /** Of the whole file, as in a stop record. */
  readonly checksum: number
  /** Its first piece. */
  readonly first: Uint8Array
}

/** What the caller has stored with its last sync. */
export interface StoredState {
  /** Undefined before the first one. With `isLost`, it is the newest one that is left, and perhaps not the last. */
  readonly state: unknown
  /** The store was damaged, deleted or set back, and no state has been stored since. */
  readonly isLost: boolean
}
