import type { RaftFabric } from '../model/raft/raft-fabric.js'
import type { SimNode } from '../sim-node.js'
import type { Votes } from './votes.js'

/** What the checks that run during a simulation may read of its world. */
export interface ObservedWorld {
  readonly nodes: readonly SimNode[]
  readonly fabric: RaftFabric
  readonly monitor: { readonly votes: Votes }
}
