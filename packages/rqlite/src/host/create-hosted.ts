import type { DbClusterError, Logger } from '@dbcluster/protocol'
import type { ReplicaSpec } from '../arguments/replica-spec.js'
import type { RqliteBinary } from '../binary/describe-rqlited.js'
import { createReplicaProcess } from '../process/create-replica-process.js'
import type { ProcessHost } from '../process/process-host.js'
import { replicaFiles } from '../process/replica-files.js'
import type { ReplicaProcess } from '../process/replica-process.js'
import type { Hosted } from './hosted.js'
import { onProcessReplaced } from './on-process-replaced.js'
import type { HostedReplicaListener, ReplicaHostComponents } from './replica-host.js'
import { stillLeads } from './still-leads.js'

/** What a host gives each replica that it runs. */
export interface HostedInit {
  readonly binary: RqliteBinary
  readonly logger: Logger
  readonly processes: ProcessHost
  readonly listener: HostedReplicaListener
  readonly ordinal: number
  readonly releaseFile: ReplicaHostComponents['releaseFile']
  readonly onFault: (process: ReplicaProcess, error: DbClusterError) => void
}

/** Makes a replica for a host to run. Its process has not started yet. */
export const createHosted = (spec: ReplicaSpec, init: HostedInit): Hosted => {
  const { binary, logger, listener, ordinal } = init
  const onFault = (error: DbClusterError): void => init.onFault(process, error)
  const onSealed = (isPending: boolean): void => listener({ type: 'replicaSealed', isPending })
  const process: ReplicaProcess = createReplicaProcess({ spec, binary, onFault, onSealed })({
    logger,
    host: init.processes,
  })
  const end = new AbortController()
  const { raftId, clusterId, directory } = spec
  const about = { file: replicaFiles(directory).database, raftId, clusterId, spec, listener, ordinal }
  // A lease can stand for long, and may have been taken while the process was stopping.
  onProcessReplaced(process, () => void init.releaseFile?.(about.file).catch(() => undefined))
  return { ...about, process, end, stillLeads: stillLeads(spec, process.client, end.signal) }
}
