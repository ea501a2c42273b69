import type { PerformerComponents, WrittenFiles } from '@dbcluster/coordinator'
import type { StopRecord } from '@dbcluster/protocol'
import type { Query, Reply } from './query.js'

/** What the query path can do with a query that has found a closed gate. */
export interface Ways {
  done(reply: Reply): void
  /** The query was certainly not applied, and begins again. */
  again(why: string): void
  forward(peerId: string): void
  /** The query waits at the gate, which wakes the database. */
  wake(): void
  prove(then: (proof: StopRecord | undefined) => void): void
}

/** The part of a node's process that lets its sleeping replicas take writes. These are all its seams with the rest of the node. */
export interface Sleepers {
  readonly files: WrittenFiles
  /** Puts closes and folds before the host's starts and copies. */
  wrap(components: PerformerComponents): PerformerComponents
  /** Delays another node's question about a sleep until the replica is current. */
  beforeVote(name: string, vote: () => void): void
  serve(query: Query, ways: Ways): void
  /** The process has died. */
  end(): void
}
