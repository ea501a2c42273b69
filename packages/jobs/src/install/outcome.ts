import { createHash } from 'node:crypto'
import { setTimeout as pause } from 'node:timers/promises'
import { hasSeed } from '@dbcluster/admin'
import type { Coordinator } from '@dbcluster/coordinator'
import { type DatabaseRecord, DbClusterError, internalName, type JobInfo, successorName } from '@dbcluster/protocol'
import type { Intent, Stage } from '../work.js'

/*
 * An install is a job that creates a database from a seed file. The database's metadata stores the seed's id, which is `hash(app, job id)`.
 * By comparing that id, any node can tell whether an install has succeeded, even after the death of the job's node.
 */

type Records = Pick<Coordinator, 'record'>
type Install = Pick<JobInfo, 'app' | 'job' | 'database'>

/** How long {@link awaitDecision} waits for the nodes to finish voting on the creation of a database. */
const DECISION_WITHIN_MS = 2 * 60_000
const POLL_MS = 100

/** The result to report if the metadata shows that an install has succeeded, but the job's record is unavailable. */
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

/** Whether the database was created from this seed file. Also true if the database has been deleted since. */
export const isInstalled = (record: DatabaseRecord | undefined, seed: string): boolean =>
  record?.established === true && hasSeed(record, seed)

/**
 * Waits while the nodes vote on creating the job's database. An earlier attempt of the job may have started the vote, possibly on another node.
 * @returns whether the database was created from the job's file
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
 * @returns undefined if the job has not created a database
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
