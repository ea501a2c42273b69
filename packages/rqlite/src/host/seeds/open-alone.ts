import { rm } from 'node:fs/promises'
import { DbClusterError, type Logger } from '@dbcluster/protocol'
import type { ReplicaSpec } from '../../arguments/replica-spec.js'
import type { RqliteBinary } from '../../binary/describe-rqlited.js'
import { standForElection } from '../../elections/stand-for-election.js'
import { fileRefusalIn } from '../../internals/error-texts.js'
import { beginFirstSnapshot, completeFirstSnapshot } from '../../internals/first-snapshot.js'
import { raftLogFile } from '../../internals/raft-log.js'
import { hostAndPort } from '../../internals/raft-peer.js'
import { linkOrCopy, replicaFiles } from '../../internals/replica-files.js'
import { createReplicaProcess } from '../../process/create-replica-process.js'
import { loopbackPorts } from '../../process/loopback-ports.js'
import type { ProcessHost } from '../../process/process-host.js'

/** What `openAlone` needs to start an rqlited. */
export interface LoneStart {
  readonly binary: RqliteBinary
  readonly logger: Logger
  readonly processes: ProcessHost
  readonly signal: AbortSignal
}

/**
 * Checks that rqlited can open a database's initial SQLite file, by starting a temporary cluster with one voter.
 * A schema that is too new for rqlited's SQLite would keep every replica from starting.
 * @param of the replica in whose directory the process runs. So a removal of that replica also ends a process that a crash has left
 * @throws DbClusterError if rqlited rejects the file
 */
export const openAlone = async (
  file: string,
  of: ReplicaSpec,
  { binary, logger, processes, signal }: LoneStart,
): Promise<void> => {
  const spec = { ...of, ...(await loopbackPorts()), raftHost: '127.0.0.1', raftListenHost: undefined }
  const { directory, raftId, raftHost, raftPort } = spec
  const { data, member } = replicaFiles(directory)
  await linkOrCopy(file, beginFirstSnapshot(directory))
  await completeFirstSnapshot(directory, [{ id: raftId, address: hostAndPort(raftHost, raftPort) }])
  // Remove the Raft log, so that the start below is treated as the first start of a new cluster.
  await rm(raftLogFile(directory))
  const first: ReplicaSpec = { ...spec, start: { kind: 'bootstrap' } }
  const alone = createReplicaProcess({ binary, spec: first })({ logger, host: processes })
  const over = new AbortController()
  alone.start()
  const election = standForElection(first, alone.client, over.signal)
  try {
    await alone.ready(signal)
  } catch (error) {
    throw refusalIn(error) ?? error
  } finally {
    over.abort()
    await election
    await alone.stop()
    await alone.client.close()
    await rm(member, { force: true })
    await rm(data, { recursive: true, force: true })
  }
}

const refusalIn = (error: unknown): DbClusterError | undefined => {
  const reason = fileRefusalIn(String(error))
  if (reason === undefined) return undefined
  return new DbClusterError('RQLITED_REFUSED', `rqlited cannot open the file: ${reason}`, {
    hint: 'a newer SQLite may have written it: change what is named, and import it again',
    cause: error,
  })
}
