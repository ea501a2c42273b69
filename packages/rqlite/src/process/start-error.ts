import { DbClusterError } from '@dbcluster/protocol'
import type { ReplicaSpec } from '../arguments/replica-spec.js'
import { fileRefusalIn, logSaysPortsTaken } from '../internals/error-texts.js'
import { replicaFiles } from '../internals/replica-files.js'

/** Why an rqlited does not run, with its last words. Its details tell whether another program has its ports. */
export const startError = (
  { database, directory, httpPort, raftPort }: ReplicaSpec,
  { why, output = '', cause }: { readonly why: string; readonly output?: string; readonly cause?: unknown },
): DbClusterError => {
  const refusal = fileRefusalIn(output)
  const reason = refusal === undefined ? why : `it cannot open the file: ${refusal}`
  const said = output === '' ? '' : `; its last output:\n${output}`
  return new DbClusterError('RQLITED_START_FAILED', `rqlited of ${database} does not run: ${reason}${said}`, {
    hint: `see ${replicaFiles(directory).log}; it may be a port in use, a full disk or an unreadable directory`,
    details: { directory, httpPort, raftPort, portsTaken: logSaysPortsTaken(output) },
    cause,
  })
}
