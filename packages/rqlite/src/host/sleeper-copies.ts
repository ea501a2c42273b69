import type { Decree, StopRecord } from '@dbcluster/protocol'
import type { RaftPeer } from '../internals/raft-peer.js'

/** A replica that sleeps since the end of a run. */
export interface Sleeper {
  readonly name: string
  readonly clusterId: string
  readonly run: number
  readonly raftId: string
}

/** A new replica, and the node whose sleeping replica it copies. */
export interface Newcomer extends Sleeper {
  readonly source: string
  readonly decree: Decree
  readonly stopped: StopRecord
  readonly recovery: number
}

/** The voters of a database after a copy has replaced one of them. */
export interface CopiedVoters {
  /** A Raft term above that of any leader of the old voters. */
  readonly term: number
  /** The lineage in which the copy was made. */
  readonly recovery: number
  readonly voters: readonly RaftPeer[]
}

/** What a host does for the copy of a sleeping replica. */
export interface SleeperCopies {
  /**
   * Checks that a replica is sound and can be copied, and that its next start can change its voters.
   * @returns the Raft term in its files
   * @throws DbClusterError `CONFLICT` with the obstacle
   */
  check(sleeper: Sleeper): Promise<number>
  /** Makes a sleeping replica from that of another node. It gets the log too, with the term and with the history that is not shipped yet. */
  fetch(newcomer: Newcomer): Promise<true>
}
