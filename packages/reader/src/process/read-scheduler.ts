import type { JsonRows } from '@dbcluster/protocol'
import { openFilesMax } from '../open-files-max.js'
import { ReadFailure } from '../read-failure.js'
import type { RewriteJob, RewriteOutcome } from '../rewrite-job.js'
import type { Times } from '../times.js'
import type { DatabaseFile, ReadJob, ReadOutcome, ReadsJob } from '../types.js'
import type { Outcome, Task } from './messages.js'
import type { ProcessEnd } from './pool-process.js'
import { type Owner, ProcessPool, type ReaderPoolInit } from './process-pool.js'
import { type Job, ReaderProcess, released } from './reader-process.js'

/** The most reads in one batch for a process. */
const BATCH_MAX = 16
/** The open files of one process. With 30 tables each, they take more than half of the memory that it may have. */
const FILES_MAX = 500
/** A read whose process ended in the middle of it is tried once more. */
const LOST_MAX = 1
/** A compilation whose time is measured ends after this time. */
const TIMING_LIMIT_MS = 1_000

/** The reads that each idle process is about to get. */
type Batches = Map<ReaderProcess, Job[]>

/**
 * Reads files in processes of their own, which can be killed: SQLite gives no other way to end a statement. A read goes to the process
 * that has its file open. While that is busy, reads wait, and go there together as the next batch. Behind a slow read they move on to
 * another process.
 */
export class ReadScheduler {
  readonly #init: ReaderPoolInit
  readonly #filesMax: number
  readonly #pool: ProcessPool<ReaderProcess>
  /** By the path of their file, in the order in which the files are served. */
  readonly #waiting = new Map<string, Job[]>()
  /** The last release of each file, until it has ended. */
  readonly #releases = new Map<string, Promise<unknown>>()

  /** @param filesMax of one process, at least 16 */
  constructor(init: ReaderPoolInit, filesMax = Math.min(FILES_MAX, openFilesMax())) {
    this.#init = init
    this.#filesMax = filesMax
    this.#pool = new ProcessPool(init.processesMax, () => this.#onPoll())
  }

  /** How long a process takes to compile a text, in milliseconds. @throws as {@link read} does */
  async timeCompilation(file: DatabaseFile, sql: string): Promise<number> {
    const times: Times = []
    const job = { file, statement: { sql, params: [], describesOnly: true }, limits: { rowsMax: 0, bytesMax: 0 } }
    await this.read(job, AbortSignal.timeout(TIMING_LIMIT_MS), times)
    return times[0] ?? Number.POSITIVE_INFINITY
  }

  /** @throws ReadFailure; the reason of `signal`, whose end also ends the read */
  read(request: ReadJob, signal: AbortSignal, times?: Times): Promise<JsonRows>
  read(request: ReadsJob, signal: AbortSignal, times?: Times): Promise<readonly ReadOutcome[]>
  read(request: RewriteJob, signal: AbortSignal): Promise<RewriteOutcome>
  read(request: Task, signal: AbortSignal, times: Times = []): Promise<Outcome> {
    return new Promise((resolve, reject) => {
      if (signal.aborted) return reject(signal.reason as Error)
      const onAbort = (): void => {
        this.#drop(job)
        reject(signal.reason as Error)
      }
      const settle: Job['settle'] = (outcome) => {
        job.isWanted = false
        signal.removeEventListener('abort', onAbort)
        if (outcome instanceof ReadFailure) reject(outcome)
        else resolve(outcome)
      }
      const job: Job = { read: request, settle, times, lost: 0, isWanted: true }
      signal.addEventListener('abort', onAbort, { once: true })
      this.#enqueue([job])
      this.#dispatch([request.file.path])
    })
  }

  /** Whether a process has this file open. */
  isOpen(path: string): boolean {
    return this.#pool.processes.some((one) => one.has(path))
  }

  /** Resolves when no process has this file open. Reads in progress fail with `moved`. */
  async release(path: string): Promise<void> {
    for (const job of this.#waiting.get(path) ?? []) job.settle(released(path))
    this.#waiting.delete(path)
    const closing = Promise.all([this.#releases.get(path), ...this.#pool.processes.map((one) => one.release(path))])
    this.#releases.set(path, closing)
    this.#dispatch()
    await closing
    if (this.#releases.get(path) === closing) this.#releases.delete(path)
  }

  /** Ends all processes. Reads in progress fail. */
  close(): Promise<void> {
    const jobs = [...this.#waiting.values(), ...this.#pool.processes.map((reader) => reader.takeJobs(0))].flat()
    this.#waiting.clear()
    for (const job of jobs) job.settle(released(job.read.file.path))
    return this.#pool.close()
  }

  #enqueue(jobs: readonly Job[]): void {
    for (const job of jobs) {
      if (!job.isWanted) continue
      const { path } = job.read.file
      const waiting = this.#waiting.get(path)
      if (waiting === undefined) this.#waiting.set(path, [job])
      else waiting.push(job)
    }
  }

  #dispatch(paths: readonly string[] = [...this.#waiting.keys()]): void {
    const batches: Batches = new Map()
    for (const path of paths) {
      const jobs = this.#waiting.get(path) ?? []
      const reader = this.#readerFor(jobs, batches)
      if (reader === undefined) continue
      const batch = batches.get(reader) ?? []
      batches.set(reader, [...batch, ...jobs.splice(0, BATCH_MAX - batch.length)])
      // The rest goes to the end of the queue, so that one busy file starves no other.
      this.#waiting.delete(path)
      this.#enqueue(jobs)
    }
    for (const [reader, batch] of batches) reader.send(batch)
    // The timer also keeps a script running until its reads have ended, which the processes do not.
    if (this.#waiting.size > 0 || this.#pool.processes.some(({ jobCount }) => jobCount > 0)) this.#pool.pollLater()
  }

  /** Waits for a process that has the file open, unless that is slow or works for another tenant. */
  #readerFor(jobs: readonly Job[], batches: Batches): ReaderProcess | undefined {
    const { path, tenant } = (jobs[0] as Job).read.file
    const mayTake = this.#mayTakeProcess({ path, tenant }, batches)
    const readers = this.#pool.processes
    // Behind the read of another file, a further slow read would get a process beyond its file's share.
    const mayJoin = !readers.some(({ isSlow, running }) => isSlow && running?.read.file.path === path)
    // A batch has one tenant, so the process counts for that tenant's share.
    const usable = readers.filter((reader) => {
      const batch = batches.get(reader)
      if (batch === undefined) return mayTake && reader.jobCount === 0
      return mayJoin && batch.length < BATCH_MAX && batch[0]?.read.file.tenant === tenant && !batch.some(isRetry)
    })
    if (jobs.some(isRetry)) return mayTake ? this.#startInsteadOf(usable.find((one) => !batches.has(one))) : undefined
    const own = readers.filter((reader) => {
      const job = firstJob(reader, batches)
      return reader.has(path) && !reader.isSlow && (job === undefined || job.read.file.tenant === tenant)
    })
    if (own.length > 0) return usable.find((reader) => own.includes(reader))
    const [emptiest] = usable.sort((a, b) => a.fileCount - b.fileCount)
    const { processesMax, processesPerTenant = processesMax } = this.#init
    const wanted = emptiest === undefined ? processesMax : emptiest.fileCount < this.#filesMax ? 0 : processesPerTenant
    return mayTake && readers.length < wanted ? this.#start() : emptiest
  }

  #mayTakeProcess({ path, tenant }: Owner, batches: Batches): boolean {
    const { processesPerTenant } = this.#init
    if (processesPerTenant === undefined) return true
    const fileOf = (reader: ReaderProcess): Owner | undefined => firstJob(reader, batches)?.read.file
    if (!this.#pool.hasShare({ path, tenant }, fileOf)) return false
    const own = this.#pool.processes.filter(
      (reader) => fileOf(reader) !== undefined && fileOf(reader)?.tenant === tenant,
    )
    return own.length < processesPerTenant || own.every((reader) => reader.isSlow && fileOf(reader)?.path !== path)
  }

  /** A retry gets a new process. No other file takes its memory there, or has to be closed during the read. */
  #startInsteadOf(idle: ReaderProcess | undefined): ReaderProcess | undefined {
    if (this.#pool.hasRoom) return this.#start()
    if (idle === undefined) return undefined
    this.#kill(idle)
    return this.#start()
  }

  #start(): ReaderProcess {
    const reader: ReaderProcess = new ReaderProcess({
      program: this.#init.program,
      filesMax: this.#filesMax,
      onResponse: (skipped) => {
        if (skipped !== undefined) this.#enqueue([skipped])
        // The process can take new work only when it has none. Otherwise the timer dispatches.
        if (reader.jobCount === 0) this.#dispatch()
        else this.#pool.pollLater()
      },
    })
    return this.#pool.add(reader, (end) => this.#onLost(reader, end))
  }

  #onLost(reader: ReaderProcess, { isOfStatement, what }: ProcessEnd): void {
    const [running, ...behind] = reader.takeJobs(0)
    if (running !== undefined && running.lost < LOST_MAX) {
      running.lost += 1
      this.#enqueue([running])
    } else running?.settle(new ReadFailure(isOfStatement ? 'killed' : 'unavailable', `its process ${what}`))
    this.#enqueue(behind)
    this.#dispatch()
  }

  #kill(reader: ReaderProcess): void {
    this.#pool.end(reader)
    this.#enqueue(reader.takeJobs(0))
  }

  /** The caller has cancelled. A process that runs this read is killed unless the read ends soon. */
  #drop(job: Job): void {
    job.isWanted = false
    const runningMs = this.#pool.processes.find(({ running }) => running === job)?.runningMs
    // Only the process knows which statement it has reached, so they share the time.
    const count = 'statements' in job.read ? job.read.statements.length : 1
    if (runningMs !== undefined) Object.assign(job.times, new Array(count).fill(runningMs / count))
    const { path } = job.read.file
    const others = this.#waiting.get(path)?.filter((one) => one !== job) ?? []
    if (others.length > 0) this.#waiting.set(path, others)
    else this.#waiting.delete(path)
    this.#dispatch()
  }

  /** While reads wait, those behind a slow one move to another process as soon as one is free. */
  #onPoll(): void {
    for (const reader of this.#pool.processes.filter(({ isSlow }) => isSlow)) {
      this.#enqueue(reader.takeJobs(1))
      if (reader.running?.isWanted === false) reader.abandon(() => this.#kill(reader))
    }
    this.#dispatch()
  }
}

const firstJob = (reader: ReaderProcess, batches: Batches): Job | undefined =>
  reader.running ?? batches.get(reader)?.[0]

const isRetry = ({ lost }: Job): boolean => lost > 0
