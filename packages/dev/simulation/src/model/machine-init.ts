import type { Random } from '../random.js'
import type { Schedule } from '../schedule.js'
import type { Directory } from './directory.js'
import type { Processors } from './processors.js'
import type { Voter } from './raft/entry.js'
import type { RaftFabric } from './raft/raft-fabric.js'
import type { StartReplica } from './start-replica.js'

/** How rqlited behaves on this machine; may change while it runs. */
export interface Temper {
  startMs: { low: number; high: number }
  /** SIGTERM to exit. */
  stopMs: { low: number; high: number }
  /** Starts and planned stops share these. @default each has a processor of its own */
  processors?: Processors
  /** Share of starts that fail. */
  failure: number
  /** Share of planned stops without a snapshot. */
  snapshotFailure: number
  /** Whether its host records checksums, verifies replicas and halts lost ones. Set it before the node starts. */
  verifies: boolean
}

export const GOOD_TEMPER: Readonly<Temper> = {
  startMs: { low: 30, high: 150 },
  stopMs: { low: 4, high: 10 },
  failure: 0,
  snapshotFailure: 0,
  verifies: false,
}

export interface MachineInit {
  readonly peerId: string
  readonly schedule: Schedule
  readonly random: Random
  readonly fabric: RaftFabric
  /** A process is about to exist: what the directory says is what it will believe. */
  readonly onSpawn: (start: StartReplica, directory: Directory) => void
  /** A directory is about to be moved out of the way. */
  readonly onSetAside: (name: string, directory: Directory) => void
}

/** Raft as a node sees it in its own rqlited. */
export interface RaftSight {
  readonly raftId: string
  readonly isLeader: boolean
  readonly leaderId: string | undefined
  readonly term: number
  readonly lastIndex: number
  readonly lastTerm: number
  readonly commitIndex: number
  readonly voters: readonly Voter[]
}
