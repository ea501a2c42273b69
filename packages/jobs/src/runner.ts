import { setMaxListeners } from 'node:events'
import { join } from 'node:path'
import { outcomeOf, SharedSlots, type SlotLimits } from '@dbcluster/admin'
import type { Deadline, Holder } from '@dbcluster/base'
import type { Coordinator } from '@dbcluster/coordinator'
import {
  type AuditLog,
  DbClusterError,
  type ErrorBody,
  type JobInfo,
  type Logger,
  type TransferStatus,
  toDbClusterError,
  toErrorBody,
  transferId,
} from '@dbcluster/protocol'
import { unfinished } from './erasure/unfinished.js'
import { Throttle } from './files/throttle.js'
import { resultAfterRestart } from './install/outcome.js'
import { Job } from './job.js'
import { type JobRecord, JobStore, keyOf } from './job-store.js'
import { KINDS } from './kinds.js'
import { shortageOf } from './shortage.js'
import type { Intent, Work } from './work.js'

/** How long a status request waits for the end of the job before it reports the progress. */
export const STATUS_WAIT_MS = 1_000
/** If a job's caller sends no request for this long, the runner cancels the job and deletes its files. */
export const IDLE_MS = 60_000
/** The number of checks for abandoned jobs per `IDLE_MS`. */
const IDLE_POLLS = 12
/** The limits on the age and the number of stored records of ended jobs. The oldest records are deleted first. */
const KEPT = { ms: 24 * 3_600_000, perApp: 256, perNode: 10_000 } as const
/** Errors after which a caller starts the job again with the same id. To make that possible, the runner forgets the failed job. */
const RETRIED_CODES: ReadonlySet<string> = new Set(['NOT_REPLICA', 'NOT_LEADER', 'NO_LEADER', 'DATABASE_UNAVAILABLE'])

/** Settings and collaborators of a {@link JobRunner}. */
export interface JobRunnerInit {
  /** The directory for the files of running jobs. */
  readonly transfersDirectory: string
  /** The directory for the job records. Without it, a restart forgets all jobs. */
  readonly jobsDirectory?: string | undefined
  /** The peer id of this node. */
  readonly peerId: string
  readonly audit: AuditLog
  readonly logger: Logger
  nowMs(): number
  /** Records expire by the time that a majority has reached. */
  readonly time: { reachedMs(): number }
  /** Time since the last request to a database of this node. */
  quietMs(): number
  /** A job is cancelled if its caller sends no request for this long. @default 60_000 */
  readonly idleMs?: number
}

/** The id of a job, and what the job works on. */
export type JobSubject = Pick<JobInfo, 'job' | 'kind' | 'app' | 'database' | 'source' | 'digest' | 'generation'>

/** Who started a job. `part` selects the caller's share of the app's job limit (see {@link Holder}). The other fields go to the audit log. */
type JobCaller = Omit<JobRecord['audit'], 'action'> & Pick<Holder, 'part'>

/** Admits, runs and cancels the jobs of a node. Each job's outcome is stored and written to the audit log once. */
export class JobRunner {
  /** Limits the speed of uploads and downloads that this node relays for jobs on other nodes. */
  readonly forwardThrottle: Throttle
  readonly #init: JobRunnerInit
  readonly #store: JobStore | undefined
  /** All jobs of this node, oldest first. */
  readonly #jobs = new Map<string, Job>()
  /** Includes all jobs that hold a slot. Thousands of others may have ended in the last minute. */
  #active: Job[] = []
  readonly #slots = new Map<SlotLimits, SharedSlots>()
  readonly #stopping = new AbortController()
  readonly #timer: NodeJS.Timeout

  constructor(init: JobRunnerInit) {
    const { jobsDirectory, idleMs = IDLE_MS } = init
    this.#init = init
    this.#store = jobsDirectory === undefined ? undefined : new JobStore(jobsDirectory, init.logger)
    this.forwardThrottle = new Throttle(init.quietMs)
    setMaxListeners(0, this.#stopping.signal)
    this.#timer = setInterval(() => this.#cleanUp(idleMs), idleMs / IDLE_POLLS).unref()
  }

  /** Loads the stored jobs at startup, without resuming any. An interrupted job succeeds if its database was created, and fails otherwise. */
  async load(metadata: Pick<Coordinator, 'record'>): Promise<void> {
    for (const record of (await this.#store?.load()) ?? []) {
      const job = this.#add(record)
      if (!job.isActive) continue
      job.ended = this.#run(job, async ({ stopping }) => {
        if (record.info.kind === 'erase') throw unfinished('erasure', record.info.database, interrupted())
        if (record.info.kind === 'purgeHistory') throw unfinished('purge', record.info.database, interrupted())
        const result = await resultAfterRestart(metadata, record, stopping)
        if (result === undefined) throw interrupted()
        return result
      })
    }
  }

  /**
   * Starts a job, unless this node already has a job with the same id. Returns the job's status in both cases.
   * @throws DbClusterError `CONCURRENCY_LIMITED`, `SHUTTING_DOWN`, `CONFLICT`, or the job's error if the job fails before this call returns
   */
  async start(subject: JobSubject, { part, ...caller }: JobCaller, work: Work): Promise<TransferStatus> {
    const { audit: action, firstPhase: phase } = KINDS[subject.kind]
    let job = this.get(subject)
    if (job === undefined) {
      this.#stopping.signal.throwIfAborted()
      this.#slotsOf(subject.kind).check({ app: subject.app, part })
      const status = { transfer: transferId(this.#init.peerId, subject.job), job: subject.job, phase, bytes: null }
      const info: JobInfo = { ...subject, state: 'running', started_at: this.#now(), ended_at: null, status }
      job = this.#add({ info, part, audit: { ...caller, action } })
      const stored = this.#store?.save(job.record)
      job.ended = this.#run(job, work)
      await stored
    }
    checkSameJob(job.info, subject)
    // Respond at once if the job expects an upload, because the caller sends the file only after this response.
    return job.status(phase === 'receiving' ? 0 : STATUS_WAIT_MS)
  }

  /** Calls `start` when a branch or a sign-up of this holder has a slot. @throws DbClusterError `TIMEOUT`, `CANCELLED` */
  inTurn<T>(holder: Holder, deadline: Deadline, start: () => Promise<T>): Promise<T> {
    return this.#slotsOf('branch').inTurn(holder, deadline, start)
  }

  get(subject: Pick<JobSubject, 'app' | 'job'>): Job | undefined {
    return this.#jobs.get(keyOf(subject))
  }

  all(): readonly JobInfo[] {
    return [...this.#jobs.values()].map(({ info }) => info)
  }

  running(): readonly JobInfo[] {
    return this.#activeJobs().flatMap(({ info }) => (info.state === 'running' ? info : []))
  }

  /** Whether a running job reads or makes the database with this internal name. */
  worksOn(name: string): boolean {
    const isOnIt = ({ app, database, source = database }: JobInfo): boolean =>
      name === `${app}_${database}` || name === `${app}_${source}`
    return this.#activeJobs().some(({ record }) => isOnIt(record.info))
  }

  /** Cancels the jobs of an erased or purged database, up to and including `generation`. Deletes their records too, which may quote rows. */
  async erase(
    { app, database, generation }: Required<Pick<JobInfo, 'app' | 'database' | 'generation'>>,
    isWanted: (info: JobInfo) => boolean = ({ kind }) => kind !== 'erase',
  ): Promise<void> {
    const reason = new DbClusterError('CANCELLED', `the job was cancelled, because ${database} was erased or purged`)
    for (const job of [...this.#jobs.values()]) {
      const { info } = job
      const isOfIt = info.app === app && info.database === database && (info.generation ?? 1) <= generation
      if (!isOfIt || !isWanted(info)) continue
      await job.cancel(reason)
      await this.#forget(job)
    }
  }

  /** Tells the jobs that the node is stopping. Call this before the coordinator stops, so that no job mistakes the shutdown for a failed vote. */
  drain(): void {
    this.#stopping.abort(interrupted())
  }

  /** Ends all jobs, and deletes their files. */
  async close(): Promise<void> {
    clearInterval(this.#timer)
    this.drain()
    await Promise.all([...this.#jobs.values()].map((job) => job.cancel(interrupted())))
  }

  #slotsOf(kind: JobSubject['kind']): SharedSlots {
    const limits = KINDS[kind].slots
    const holders = (): readonly Holder[] =>
      this.#activeJobs()
        .filter(({ record }) => KINDS[record.info.kind].slots === limits)
        .map(({ record: { info, part } }) => ({ app: info.app, part }))
    const slots = this.#slots.get(limits) ?? new SharedSlots(limits, holders)
    this.#slots.set(limits, slots)
    return slots
  }

  #activeJobs(): readonly Job[] {
    this.#active = this.#active.filter(({ isActive }) => isActive)
    return this.#active
  }

  #add(record: JobRecord): Job {
    const key = keyOf(record.info)
    const job = new Job(record, join(this.#init.transfersDirectory, key), this.#init.quietMs)
    this.#jobs.set(key, job)
    this.#active.push(job)
    return job
  }

  async #run(job: Job, work: Work): Promise<void> {
    const stopping = this.#stopping.signal
    const intend = (intent: Intent): Promise<void> => this.#update(job, { ...job.record, intent })
    const { transfer } = job.info.status
    await job.run(work, { intend, stopping }).then(
      (result) => this.#end(job, { state: 'done', status: { transfer, job: job.info.job, ...result } }),
      (thrown: unknown) => this.#fail(job, toDbClusterError(thrown)),
    )
    this.#slotsOf(job.info.kind).admitWaiting()
  }

  async #fail(job: Job, cause: DbClusterError): Promise<void> {
    const { info } = job
    // On shutdown, do not store the job as failed if it has begun to change a database. Other nodes may still finish the change.
    if (this.#stopping.signal.aborted && job.record.intent !== undefined)
      return job.refuse(info.kind === 'erase' ? cause : undecided(info))
    // A caller that has seen the job's status expects to find the job again, so such a job is not forgotten.
    if (!job.isKnown && RETRIED_CODES.has(cause.code)) {
      job.refuse(cause)
      return this.#forget(job)
    }
    const error = cause.code === 'INTERNAL' ? this.#unexpected(job, cause) : toErrorBody(cause)
    return this.#end(job, { state: 'failed', error: { ...error, details: { ...error.details, job: info.job } } })
  }

  /** Logs an internal error, and returns a generic error for the client. The original message is hidden, because it may reveal file paths. */
  #unexpected({ info, record }: Job, cause: DbClusterError): ErrorBody {
    const about = { job: info.job, request_id: record.audit.requestId, error: cause.message, stack: cause.stack }
    this.#init.logger.error('A job failed unexpectedly', about)
    // Report a resource shortage, such as a full disk, only while `intent` is unset. A shortage error tells the client to retry.
    // Once `intent` is set, the job has begun to change a database, and a retry is not safe.
    const shortage = record.intent === undefined ? shortageOf(cause) : undefined
    if (shortage !== undefined) return shortage
    const hint = 'report it with the id of the job; the log of the node has the cause'
    return { code: 'INTERNAL', message: 'the job failed inside the node', hint }
  }

  async #end(job: Job, outcome: Pick<JobInfo, 'state'> & Partial<JobInfo>): Promise<void> {
    const { audit, part } = job.record
    await this.#update(job, { audit, part, info: { ...job.info, ...outcome, ended_at: this.#now() } })
    const code = outcome.error?.code
    this.#init.audit.record({ ...audit, outcome: outcomeOf(code), code })
  }

  /** Updates a job's record on disk first and then in memory, so that callers never see a state that a crash could lose. */
  async #update(job: Job, record: JobRecord): Promise<void> {
    await this.#store?.save(record)
    job.record = record
  }

  async #forget(job: Job): Promise<void> {
    this.#jobs.delete(keyOf(job.info))
    await this.#store?.delete(job.record)
  }

  /** Cancels abandoned jobs, and deletes the records of old jobs. */
  #cleanUp(idleMs: number): void {
    const counts = new Map<string, number>()
    const keptSinceMs = this.#init.time.reachedMs() - KEPT.ms
    for (const [newer, job] of [...this.#jobs.values()].reverse().entries()) {
      if (job.isActive && job.idleMs > idleMs) void job.cancel(abandoned(idleMs))
      if (job.isActive) continue
      const { app, ended_at } = job.info
      const count = (counts.get(app) ?? 0) + 1
      counts.set(app, count)
      const isOld = Date.parse(ended_at ?? '') < keptSinceMs || count > KEPT.perApp
      // Keep an old job while its caller still asks about it, because the caller may retry. The hard limit `KEPT.perNode` overrides this rule.
      if (newer >= KEPT.perNode || (isOld && job.idleMs > idleMs)) void this.#forget(job)
    }
  }

  #now(): string {
    return new Date(this.#init.nowMs()).toISOString()
  }
}

/** Checks that a request with a known job id describes the same job. @throws DbClusterError `CONFLICT` if it does not */
export const checkSameJob = (known: JobInfo, wanted: JobSubject): void => {
  const hasSameNames = known.database === wanted.database && known.source === wanted.source
  if (known.kind === wanted.kind && hasSameNames && (known.digest ?? wanted.digest) === wanted.digest) return
  throw new DbClusterError('CONFLICT', `the id ${wanted.job} belongs to another job`, {
    hint: 'choose a new random id for each job, and repeat an id only with the same request',
  })
}

const interrupted = (): DbClusterError =>
  new DbClusterError('SHUTTING_DOWN', 'the node stopped before the job was done', { hint: 'begin a new job' })

const undecided = ({ job }: JobInfo): DbClusterError =>
  new DbClusterError('OUTCOME_UNKNOWN', 'the node stopped while it made the database', {
    hint: `\`dbcluster jobs show ${job}\` has the outcome when the node is back`,
  })

const abandoned = (idleMs: number): DbClusterError =>
  new DbClusterError('CANCELLED', `the job was cancelled, because its caller sent no request for ${idleMs / 1_000} s`, {
    hint: 'begin a new job, and request its status until it is done',
  })
