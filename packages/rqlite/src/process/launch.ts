import type { Logger } from '@dbcluster/protocol'
import { RQLITED_ENVIRONMENT, replicaArguments } from '../arguments/replica-arguments.js'
import type { ReplicaSpec } from '../arguments/replica-spec.js'
import { writeSecurityFiles } from '../arguments/security-files.js'
import type { RqliteBinary } from '../binary/describe-rqlited.js'
import { makeReplicaDirectories, type ReplicaFiles, rotateLog } from '../internals/replica-files.js'
import { requireStartFromSnapshot } from '../internals/snapshot-files.js'
import { moveVoters } from '../internals/voters-on-disk.js'
import { settleSnapshot } from '../power/go-back.js'
import type { ProcessHost, RunningProcess } from './process-host.js'
import {
  type ProcessRecord,
  processRecord,
  readProcessRecord,
  recordFits,
  writeProcessRecord,
} from './process-record.js'
import { checkStart, hasRaftState } from './raft-state.js'
import { stopStrays } from './stop-strays.js'

export interface LaunchContext {
  readonly spec: ReplicaSpec
  readonly binary: RqliteBinary
  readonly files: ReplicaFiles
  readonly host: ProcessHost
  readonly logger: Logger
  /** The replica had its stop record until this start, so no process can be left. */
  readonly hasSlept?: boolean
}

export interface Launched {
  readonly process: RunningProcess
  readonly adopted: boolean
}

/**
 * One live rqlited for this replica: the process that an earlier run of this node left behind, if it is what the spec asks
 * for; else a new one, after any other process on this directory was stopped.
 * @throws DbClusterError `RQLITED_REFUSED` when the directory forbids this start; what the system says otherwise
 */
export const launch = async (context: LaunchContext): Promise<Launched> => {
  const { spec, binary, files, host, logger } = context
  await makeReplicaDirectories(files)
  const record = await readProcessRecord(files)
  const adopted = context.hasSlept ? undefined : await adopt(context, record)
  if (adopted !== undefined) return { process: adopted, adopted: true }

  await checkStart(spec, record?.startKind)
  await settleSnapshot(spec.directory, logger)
  const { start, database } = spec
  const voters = 'voters' in start ? start.voters : undefined
  if (voters !== undefined && !(await moveVoters(spec.directory, voters)))
    logger.debug('A replica starts with the addresses in its Raft log: no snapshot names its present voters', {
      database,
    })
  const args = replicaArguments(binary, spec, files.data)
  await writeSecurityFiles(spec, Date.now())
  await requireStartFromSnapshot(spec.directory)
  await rotateLog(files)
  await writeProcessRecord(files, processRecord(spec, args, null))
  // SQLite would put its temporary files into /var/tmp, whose free space nobody watches.
  const environment = { ...RQLITED_ENVIRONMENT, SQLITE_TMPDIR: spec.directory }
  const process = await host.spawn({ path: binary.path, args, environment, logFile: files.log })
  try {
    await writeProcessRecord(files, processRecord(spec, args, process))
  } catch (error) {
    // Without the record, the next run of this node could not recognize the process.
    process.signal('SIGKILL')
    throw error
  }
  logger.debug('rqlited started', { pid: process.pid, args: args.join(' ') })
  return { process, adopted: false }
}

const adopt = async (
  { spec, files, host, logger }: LaunchContext,
  record: ProcessRecord | undefined,
): Promise<RunningProcess | undefined> => {
  const known = record?.process ?? undefined
  const found = known === undefined ? undefined : await host.find(known, files.data)
  if (record !== undefined && found !== undefined && recordFits(record, spec)) return found
  found?.release()
  // Without a recorded process one may still have been started; then the directory in the arguments tells.
  const unsure = record === undefined ? await hasRaftState(spec.directory) : record.process === null
  if (found === undefined && !unsure) return undefined
  await stopStrays(files, { host, logger })
  return undefined
}
