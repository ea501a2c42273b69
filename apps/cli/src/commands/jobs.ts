import { jobIn } from '@dbcluster/client/internal'
import {
  DbClusterError,
  internalName,
  isJobActive,
  JOB_ID_PATTERN,
  JOB_STATES,
  type JobFilter,
  type JobInfo,
  LIMITS,
} from '@dbcluster/protocol'
import { type Command, InvalidArgumentError, Option } from 'commander'
import { type BackupLine, withBackups } from '../connection/backup-line.js'
import type { JsonOptions, ProcessInit } from '../connection/key-connection.js'
import { integerOption, keyOptions } from '../terminal/options.js'
import { resultJson } from '../terminal/result-json.js'
import { table } from '../terminal/table.js'
import { formatCount } from '../terminal/units.js'

interface JobsOptions extends JsonOptions, JobFilter {}

/** Callers choose the ids, so two applications may have the same one. */
interface JobRef {
  readonly job: string
  readonly app?: string
}

/** `dbcluster jobs`. */
export const addJobsCommand = (program: Command, init: ProcessInit): void => {
  const jobs = program.command('jobs').description('show and cancel imports, exports, backups, restores and branches')
  const subcommand = (name: string): Command =>
    keyOptions(jobs.command(name, { isDefault: name === 'list' }))
      .option('--app <name>', 'only jobs of this application')
      .option('--json', 'print JSON')

  subcommand('list')
    .description('list the jobs that run, then those of the last day')
    .addOption(new Option('--state <state>', 'only those in this state').choices(JOB_STATES))
    .option('--limit <count>', 'at most so many', integerOption(1, LIMITS.jobsListed), LIMITS.jobsListedDefault)
    .action((options: JobsOptions) => withBackups({ ...init, ...options }, (line) => list(line, options)))

  subcommand('show')
    .description('show one job, and why it failed')
    .argument('<id>', 'its id', jobId)
    .action((job: string, options: JobsOptions) =>
      withBackups({ ...init, ...options }, async (line) =>
        show(line, await find(line, { job, ...appOf(options) }), options),
      ),
    )

  subcommand('cancel')
    .description('stop a job; fails if it is done already')
    .argument('<id>', 'its id', jobId)
    .action((job: string, options: JobsOptions) =>
      withBackups({ ...init, ...options }, async (line) =>
        show(line, await cancel(line, { job, ...appOf(options) }), options),
      ),
    )
}

/** Over HTTP, the credential names the application. */
const appOf = ({ app, url }: JobsOptions): Pick<JobRef, 'app'> => (app && url === undefined ? { app } : {})

const list = async (line: BackupLine, options: JobsOptions): Promise<void> => {
  const { state, limit, json } = options
  const filter = { ...appOf(options), ...(state && { state }), ...(limit && { limit }) }
  const found = await line.ask<'jobs'>({ op: 'jobs', ...filter })
  const text = found.jobs.length === 0 ? 'no jobs' : jobTable(line, found.jobs)
  process.stdout.write(`${json ? resultJson(found) : text}\n`)
  if (found.jobs.length === limit) process.stderr.write(`these are the first ${limit}; --limit shows more\n`)
  if (found.unreachable.length === 0) return
  const nodes = formatCount(found.unreachable.length, 'node')
  process.stderr.write(`the jobs of ${nodes} are missing: no answer from ${found.unreachable.join(', ')}\n`)
  process.exitCode = 1
}

const find = async ({ ask }: BackupLine, ref: JobRef): Promise<JobInfo> =>
  jobIn(await ask<'jobs'>({ op: 'jobs', ...ref }), ref.job)

const cancel = async (line: BackupLine, ref: JobRef): Promise<JobInfo> => {
  const found = await find(line, ref)
  const { job, app, status } = found
  if (isJobActive(found)) await line.ask({ op: 'endTransfer', transfer: status.transfer }, app)
  const ended = await find(line, ref)
  if (ended.state === 'failed' || status.phase === 'ready') return ended
  throw new DbClusterError('CONFLICT', `the job ${job} is ${ended.state}, and was not cancelled`, {
    hint: '`dbcluster db restore` with --at takes a database back to an earlier moment',
  })
}

const show = (line: BackupLine, job: JobInfo, { json }: JobsOptions): void => {
  const remarks = [job.error?.message, job.error?.hint, ...(job.status.notes ?? [])].filter(
    (text) => text !== undefined,
  )
  // An error may quote a tenant's file.
  const lines = [jobTable(line, [job]), ...remarks.map((text) => text.replace(/\p{Cc}/gu, ' '))]
  process.stdout.write(`${json ? resultJson(job) : lines.join('\n')}\n`)
}

const jobTable = ({ nameOf }: BackupLine, jobs: readonly JobInfo[]): string =>
  table([
    ['ID', 'KIND', 'DATABASE', 'FROM', 'STARTED', 'STATE'],
    ...jobs.map((job) => [
      job.job,
      job.kind,
      ...[job.database, job.source].map((name) => (name === undefined ? '-' : nameOf(internalName(job.app, name)))),
      job.started_at,
      describeState(job),
    ]),
  ])

const describeState = ({ state, error, status: { phase, progress } }: JobInfo): string => {
  if (error !== undefined) return `${state}: ${error.code}`
  if (state === 'done') return phase === 'ready' ? 'done: its file waits' : state
  return `${state}: ${phase}${progress === undefined ? '' : ` ${Math.floor(100 * progress)} %`}`
}

const jobId = (text: string): string => {
  if (new RegExp(JOB_ID_PATTERN).test(text)) return text
  throw new InvalidArgumentError('Expected 32 hex digits, as `dbcluster jobs` shows them.')
}
