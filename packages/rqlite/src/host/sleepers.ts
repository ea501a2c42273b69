import type { StopRecord } from '@dbcluster/protocol'
import type { Delta, SleeperOutcome, SleeperPosition, SleepKey, StoredState } from '../sleeper/deltas.js'
import type { CopiedVoters } from './sleeper-copies.js'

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
  /** Ends the deltas of a run and its voters for good, without a sync. It can be repeated. */
  close(name: string, of: SleepKey): Promise<SleeperOutcome>
  /** Writes the voters and the term of a copy into the files. Call it after the close of the old voters, and before a delta of the new ones. */
  takeVoters(name: string, copied: CopiedVoters): Promise<SleeperOutcome>
  /**
   * Makes all appends and closes durable that have resolved. After a restart, each replica is where the last sync or fold has left it.
   * @param state a small JSON value, which is stored in the same atomic step. @default the stored one stays
   * @returns the replicas whose WAL the disk has refused. They count as damaged
   * @throws Error if the store cannot be written. The next sync tries all of it again
   */
  sync(state?: unknown): Promise<{ readonly failed: readonly string[] }>
  stored(): StoredState
  /** Moves the WAL into the SQLite file and the snapshot, durably. A start, a copy and a removal do that by themselves. */
  fold(name: string): Promise<SleeperOutcome>
}
