import type { CallOptions, ExecuteOptions, RqliteClient, RqliteResult, RqliteStatement } from '@dbcluster/rqlite'
import type { QueryComponents } from '../server/components.js'
import type { CheckedStatement } from './check-statements.js'
import type { Deadline } from './deadline.js'
import { writeFailure } from './failures.js'
import type { ReplicaSessions } from './leases/running-replica.js'
import type { GroupCommit } from './writes/group-commit.js'
import type { KnownSchemas } from './writes/known-schemas.js'

/** What running operations on replicas takes. */
export interface ExecutionComponents extends Pick<QueryComponents, 'planner' | 'limits' | 'reader'> {
  readonly sessions: Pick<ReplicaSessions, 'readLeading' | 'readProven' | 'readOwn'>
  readonly writes: GroupCommit
  readonly schemas: KnownSchemas
}

/** One operation on a replica of this node. */
export interface Execution extends ExecutionComponents {
  /** Of the database, as the nodes know it. */
  readonly name: string
  readonly clusterId: string
  /** Whether the database has them, as its creation decided. */
  readonly foreignKeys: boolean
  readonly client: RqliteClient
  readonly deadline: Deadline
  readonly given: readonly CheckedStatement[]
  /** Whether carrying it out twice can change nothing. */
  readonly readOnly: boolean
  /** The node of the leader is gone, but not its rqlited: our follower passes on what needs it, over the Raft port. */
  readonly viaFollower: boolean
}

/** What is left of the request's time. */
export const callOptions = ({ deadline, viaFollower }: Execution): Required<CallOptions> => ({
  forward: viaFollower,
  signal: deadline.signal,
  timeoutMs: Math.max(1, Math.ceil(deadline.leftMs())),
})

/** Sends statements that write. @throws DbClusterError as {@link writeFailure} tells */
export const execute = async (
  execution: Execution,
  statements: readonly RqliteStatement[],
  options: ExecuteOptions,
): Promise<readonly RqliteResult[]> => {
  try {
    return await execution.client.execute(statements, { ...options, ...callOptions(execution) })
  } catch (error) {
    throw writeFailure(error, execution.deadline)
  }
}
