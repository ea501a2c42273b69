import type { RqliteClient } from '../client/rqlite-client.js'
import type { RaftView } from '../internals/raft-view.js'
import type { ReplicaProcessState } from '../process/replica-process.js'
import type { RaftPort } from './raft-port.js'
import type { Times } from './situation.js'

/** A replica as its host hands it to the elections. */
export interface WatchedInit {
  readonly name: string
  /** Its cluster id and recovery. */
  readonly key: string
  /** Raft ids of the replicas that it starts with. Their nodes get reports until it is ready. */
  readonly startsWith: readonly string[]
  /** It starts after a sleep, and needs no other replica until it answers. */
  readonly wakes?: boolean
  readonly client: RqliteClient
  readonly port: RaftPort
  /** Derives the status from the files and from an earlier poll with the same key, or else polls. */
  readonly derive?: ((key: string, poll: () => Promise<RaftView>) => Promise<RaftView>) | undefined
  state(): Pick<ReplicaProcessState, 'phase' | 'answered' | 'launches' | 'pid'>
  signal(name: 'SIGSTOP' | 'SIGCONT'): void
}

/** What a replica needs of its node. */
export interface WatchedComponents {
  readonly peerId: string
  readonly times: Times
  readonly quiet: boolean
  nowMs(): number
  nodeOf(raftId: string): string
  hasOperations(name: string): boolean
  /** Runs routine work when few other replicas do theirs. */
  readonly routine: <T>(work: () => Promise<T>) => Promise<T>
  /** The node calls `decide` soon. */
  onChanged(replica: { readonly init: WatchedInit }): void
}
