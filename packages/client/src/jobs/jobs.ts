import {
  DbClusterError,
  decisiveJob,
  isJobActive,
  type JobFilter,
  type JobInfo as NodeJobInfo,
  type OperationResults,
} from '@dbcluster/protocol/client'
import type { JobInfo, JobList } from '../../generated/operations.js'
import { type Caller, type CallOptions, callOptionsOf } from '../caller.js'
import { toCamelCase } from '../spelling.js'

/** Manages an app's jobs: exports, imports, backups, checks, restores, branches, promotions and purges. A job stays listed for a day after it ends. */
export interface ClientJobs {
  /** Lists the running jobs, then the ended jobs, each group with the newest first. Needs an `admin` key, except for running copies. */
  list(filter?: Omit<JobFilter, 'job'>, options?: CallOptions): Promise<JobList>
  /** Finds a job by its id. @throws DbClusterError `TRANSFER_NOT_FOUND`; `NODE_UNREACHABLE` if the job may be on a node that is down */
  get(job: string, options?: CallOptions): Promise<JobInfo>
  /** Stops a job, or deletes the file of an export. @returns the job, whose state is `done` if the cancellation came too late */
  cancel(job: string, options?: CallOptions): Promise<JobInfo>
}

/** The part of a client that works with jobs. */
export const createJobs = (caller: Caller): ClientJobs => {
  const find = async (job: string, options?: CallOptions) =>
    jobIn((await caller.call<'jobs'>({ op: 'jobs', job }, options)).result, job)
  return {
    list: (filter, options) => caller.sendAsIs({ ...filter, op: 'jobs' }, options),
    get: async (job, options) => toCamelCase(await find(job, options)),
    cancel: async (job, options = {}) => {
      const found = await find(job, options)
      if (isJobActive(found))
        await caller.call({ op: 'endTransfer', transfer: found.status.transfer }, callOptionsOf(options))
      return toCamelCase(await find(job, options))
    },
  }
}

/** Extracts the job from the response to a lookup by id. @throws DbClusterError `TRANSFER_NOT_FOUND`, `NODE_UNREACHABLE` */
export const jobIn = ({ jobs, unreachable }: OperationResults['jobs'], job: string): NodeJobInfo => {
  const found = decisiveJob(jobs)
  if (found !== undefined) return found
  const code = unreachable.length > 0 ? 'NODE_UNREACHABLE' : 'TRANSFER_NOT_FOUND'
  throw new DbClusterError(code, `no node that answers has the job ${job}`, {
    hint: '`dbcluster jobs` lists those of the last day',
  })
}
