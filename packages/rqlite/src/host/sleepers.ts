import type { StopRecord } from '@dbcluster/protocol'
import type { LogPosition } from '../history/state-at.js'
import type { Damage } from '../integrity/verified.js'
import type {
  Delta,
  FileOffer,
  SleeperOutcome,
  SleeperPosition,
  SleeperState,
  SleepKey,
  StoredState,
} from '../sleeper/deltas.js'
import type { CopiedVoters } from './sleeper-copies.js'

/** The offer of another node to a sleeper. */
export interface NewerFile {
  /** The sleep for which it was requested. */
  readonly of: SleepKey
  readonly offer: FileOffer
  fetchPiece(offset: number): Promise<Uint8Array>
}

/**
 * Lets the sleeping replicas of a host take writes. Calls for one replica take effect in their order, and wait for its start, its
 * verification and its other tasks. All methods throw if this process lacks descriptors or memory. DESIGN.md has the reasons.
 */
export interface Sleepers {
  /** Reads a few small files at first, and then answers from memory. It refuses with `notAsleep`, `damage` or `noRoom`. */
  position(name: string): Promise<SleeperOutcome>
  /** The same, if it is in memory. */
  knownPosition(name: string): SleeperPosition | undefined
  /** Where the log of the replica with this stop record ends, with its deltas. It reads no file of the replica. */
  endOf(name: string, stopped: StopRecord): Pick<StopRecord, 'lastIndex' | 'lastTerm'>
  /** Appends a committed delta to the WAL, without a sync. */
  append(name: string, delta: Delta): Promise<SleeperOutcome>
  /** The last delta of a replica that has started, as long as it has the snapshot of that start. */
  foldedAt(name: string): Promise<LogPosition | undefined>
  /**
   * Verifies a replica, and offers its rows to a replica in the state `to`.
   * @returns undefined unless it has later deltas, and the same voters
   * @throws DbClusterError `CONFLICT` if it cannot offer them now
   */
  offer(name: string, to: SleeperState): Promise<FileOffer | Damage | undefined>
  /** A further piece of an offer. @throws DbClusterError `CONFLICT` if the offer has ended */
  readOffer(id: string, offset: number): Promise<Uint8Array>
  /**
   * Fetches an offered file, and gives the sleeper its rows and its position, durably. Other calls go on during the transfer.
   * @throws DbClusterError `CONFLICT` if the file does not match its checksum; what `fetchPiece` throws
   */
  takeNewer(name: string, newer: NewerFile): Promise<SleeperOutcome>
  /** Writes the voters and the term of a copy into the files. Call it before the first delta or newer file of the new voters. */
  takeVoters(name: string, copied: CopiedVoters): Promise<SleeperOutcome>
  /**
   * Makes all appends durable that have resolved. After a restart, each replica is where the last sync or fold has left it.
   * @param state a small JSON value, which is stored in the same atomic step. @default the stored one stays
   * @returns the replicas whose WAL the disk has refused. They count as damaged
   * @throws Error if the store cannot be written. The next sync tries all of it again
   */
  sync(state?: unknown): Promise<{ readonly failed: readonly string[] }>
  stored(): StoredState
  /** Moves the WAL into the SQLite file and the snapshot, durably. A start, a copy and a removal do that by themselves. */
  fold(name: string): Promise<SleeperOutcome>
}
