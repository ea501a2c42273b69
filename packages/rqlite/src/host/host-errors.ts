import { DbClusterError, toDbClusterError } from '@dbcluster/protocol'
import type { Hosted } from './hosted.js'
import type { HostedReplicaListener } from './replica-host.js'

/** The replica of this database that runs here. @throws DbClusterError `NOT_REPLICA` */
export const runningHere = (replicas: ReadonlyMap<string, Hosted>, name: string): Hosted => {
  const hosted = replicas.get(name)
  if (hosted !== undefined) return hosted
  throw new DbClusterError('NOT_REPLICA', `this node runs no replica of ${name}`, {
    hint: 'ask the node of its leader',
  })
}

/** Reads the file of a running replica. The proof follows the read, so it covers all that the read has seen. */
export const readProved = async <T>(
  hosted: Hosted,
  stopping: AbortSignal,
  read: (path: string, stopping: AbortSignal) => Promise<T>,
): Promise<T> => {
  // A rebuild waits for this read.
  const result = await read(hosted.file, AbortSignal.any([stopping, hosted.condemned.signal]))
  if (await hosted.prove()) return result
  throw new DbClusterError('DATABASE_UNAVAILABLE', `the replica of ${hosted.spec.database} here may lack a write`, {
    hint: 'send the request again: the replica is being rebuilt',
  })
}

/** Tells why a start came to nothing. Ports that another replica holds are as taken as those of another program. */
export const tellFailure =
  (listener: HostedReplicaListener) =>
  (thrown: unknown): void => {
    const { code, message, details } = toDbClusterError(thrown)
    const cause = code === 'CONFLICT' ? 'portsTaken' : code === 'DISK_FULL' ? 'noRoom' : undefined
    const disputes = details?.disputes === true
    listener({ type: 'replicaFailed', error: message, ...(cause && { cause }), ...(disputes && { disputes }) })
  }
