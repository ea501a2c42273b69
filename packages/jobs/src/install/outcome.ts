import { createHash } from 'node:crypto'
import { setTimeout as pause } from 'node:timers/promises'
import { hasSeed } from '@dbcluster/admin'
import type { Coordinator } from '@dbcluster/coordinator'
import { type DatabaseRecord, DbClusterError, internalName, type JobInfo, successorName } from '@dbcluster/protocol'
import type { Intent, Stage } from '../work.js'

/*
 * The decree of a database names its seed, and the seed's id derives from the job's. So the metadata shows on every node whether an
 * install has happened, also when the job's node has died.
 */

type Records = Pick<Coordinator, 'record'>
type Install = Pick<JobInfo, 'app' | 'job' | 'database'>

/** How long a node waits for the vote on a seed that it does not propose itself. */
const DECISION_WITHIN_MS = 2 * 60_000
const POLL_MS = 100

/** The result for a finished install whose job record is unavailable, so that only the decree shows its success. */
export const INSTALLED: Stage = {
  phase: 'done',
  bytes: null,
  notes: [
    'the database is complete, but the report of its job is not available, so its tables and rows are not counted. After an import with indexes on computed values, run REINDEX',
  ],
}

/** The id of the file that a job installs. */
export const seedOf = ({ app, job }: Pick<Install, 'app' | 'job'>): string =>
  createHash('sha256').update(`${app}/${job}`).digest('hex').slice(0, 32)

/** Whether a database began from this seed. It may have been deleted since. */
export const isInstalled = (record: DatabaseRecord | undefined, seed: string): boolean =>
  record?.established === true && hasSeed(record, seed)

/**
 * Waits until the network has decided on the seed of a job. An earlier run of this node, or a retry on another node, may have proposed it.
 * @returns whether it is installed
 * @throws DbClusterError `OUTCOME_UNKNOWN`
 */
export const awaitDecision = async (records: Records, install: Install, stopping: AbortSignal): Promise<boolean> => {
  const [name, seed] = [internalName(install.app, install.database), seedOf(install)]
  const untilMs = performance.now() + DECISION_WITHIN_MS
  while (isProposed(records, name, seed)) {
    if (stopping.aborted || performance.now() > untilMs) throw unknown(install, 'too few nodes have voted')
    await pause(POLL_MS)
  }
  return isInstalled(records.record(name), seed)
}

/**
 * The result of a job that was interrupted when its node stopped.
 * @returns undefined if it has installed nothing
 * @throws DbClusterError `OUTCOME_UNKNOWN`
 */
export const resultAfterRestart = async (
  records: Records,
  { info, intent }: { readonly info: Install; readonly intent?: Intent },
  stopping: AbortSignal,
): Promise<Stage | undefined> => {
  if (await awaitDecision(records, info, stopping)) return intent?.result ?? INSTALLED
  const record = records.record(internalName(info.app, info.database))
  if (intent === undefined || record?.established !== true || record.decree.generation <= intent.generation + 1)
    return undefined
  throw unknown(info, 'another database has taken its place since')
}

const isProposed = (records: Records, name: string, seed: string): boolean => {
  const [own, successor] = [records.record(name), records.record(successorName(name))]
  const last = (successor?.decree.generation ?? 0) > (own?.decree.generation ?? 0) ? successor : own
  return last !== undefined && hasSeed(last, seed) && !last.established && !last.deleted
}

const unknown = ({ database }: Install, why: string): DbClusterError =>
  new DbClusterError('OUTCOME_UNKNOWN', `the job may have made ${database}: ${why}`, {
    hint: 'check the rows of the database before you repeat the job',
  })
