import { stat } from 'node:fs/promises'
import { DbClusterError } from '@dbcluster/protocol'
import type { Job } from '../jobs.js'

const MIB = 1024 * 1024
const BASE_BYTES = 192 * MIB
/** A large value is in memory several times: as digits, as a statement, and as a row. */
const TIMES_INPUT = 8
const INPUT_MAX_BYTES = 128 * MIB

/**
 * By how much the process of a job may grow. A few bytes of a tenant's SQL can compute gigabytes, so jobs that run such SQL get memory
 * in proportion to their input.
 * @returns undefined for jobs that only pass on what is stored: a backup must never fail at a limit
 */
export const memoryLimitOf = async (job: Job): Promise<number | undefined> => {
  const bytes = await inputBytes(job)
  return bytes === undefined ? undefined : BASE_BYTES + TIMES_INPUT * Math.min(bytes, INPUT_MAX_BYTES)
}

/** The error of a job whose process ended at its limit. */
export const memoryExceeded = (limitBytes: number): DbClusterError =>
  new DbClusterError('RESULT_TOO_LARGE', `the SQL needs more than ${Math.round(limitBytes / MIB)} MiB of memory`, {
    hint: 'compute smaller values in its statements and views',
  })

const inputBytes = async (job: Job): Promise<number | undefined> => {
  if (job.type === 'loadCopy') return (await stat(job.from)).size
  if (job.type === 'writeOut' && job.format === 'csv') return (await stat(job.copy)).size
  return undefined
}
