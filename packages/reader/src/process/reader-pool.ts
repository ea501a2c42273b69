import { Child, type NoMethods } from '@dbcluster/base'
import type { JsonRows } from '@dbcluster/protocol'
import { ReadFailure } from '../read-failure.js'
import type { DatabaseFile, ReadJob, ReadOutcome, ReadsJob } from '../types.js'
import { type ReaderMethods, type ReadResponse, SLOW_READ_MS } from './messages.js'

/** The most reads in one batch for a process. */
const BATCH_MAX = 16
/** Rows pass through the heap of a process. */
const HEAP_MIB = 256
/** A read whose process ended in the middle of it is tried once more. */
const LOST_MAX = 1

/** Settings of a {@link ReaderPool}. */
export interface ReaderPoolInit {
  /** Path of a program that calls `serveReader`. */
  readonly program: string
  /** The most reader processes. They start on demand. */
  readonly processesMax: number
  /**
   * The most processes for one tenant. More start only while several tenants read. The last free process is reserved
   * for a tenant that has none.
   * @default tenants have no shares
   */
  readonly processesPerTenant?: number
}

type Result = JsonRows | readonly ReadOutcome[]

interface Job {
  readonly read: ReadJob | ReadsJob
  readonly settle: (outcome: Result | ReadFailure) => void
  /** How often its process ended while it was being read. */
  lost: number
  /** Whether its caller still waits. */
  isWanted: boolean
}

interface Reader {
  readonly process: Child<ReaderMethods, NoMethods>
  /** Path of the file that it has open, or will open next. */
  path: string | undefined
  /** By the id of the attempt, in the order in which the process reads them. The first one is running. */
  readonly jobs: Map<number, Job>
  /** When the first of the jobs began. */
  sinceMs: number
  /** Set while the process closes its file. */
  closing: Promise<void> | undefined
}

/**
 * Reads files in processes of their own, which can be killed: SQLite gives no other way to end a statement. While a
 * process is busy the reads of its file wait, and go there together as the next batch. Behind a slow read they move on to
 * another process.
 */
export class ReaderPool {
  readonly #init: ReaderPoolInit
  readonly #readers = new Set<Reader>()
  readonly #waiting = new Map<string, Job[]>()
  #lastId = 0
  #timer: NodeJS.Timeout | undefined

  constructor(init: ReaderPoolInit) {
    this.#init = init
  }

  /** @throws ReadFailure; the reason of `signal`, whose end also ends the read */
  read(request: ReadJob, signal: AbortSignal): Promise<JsonRows>
  read(request: ReadsJob, signal: AbortSignal): Promise<readonly ReadOutcome[]>
  read(request: ReadJob | ReadsJob, signal: AbortSignal): Promise<Result> {
    return new Promise((resolve, reject) => {
      if (signal.aborted) return reject(signal.reason as Error)
      const onAbort = (): void => {
        this.#drop(job)
        reject(signal.reason as Error)
      }
      const settle = (outcome: Result | ReadFailure): void => {
        signal.removeEventListener('abort', onAbort)
        if (outcome instanceof ReadFailure) reject(outcome)
        else resolve(outcome)
      }
      const job: Job = { read: request, settle, lost: 0, isWanted: true }
      signal.addEventListener('abort', onAbort, { once: true })
      this.#enqueue([job])
      this.#dispatch()
    })
  }

  /** Resolves when no process has this file open. Reads in progress fail with `moved`. */
  async release(path: string): Promise<void> {
    for (const job of this.#waiting.get(path) ?? []) job.settle(released(path))
    this.#waiting.delete(path)
    const readers = [...this.#readers].filter((reader) => reader.path === path)
    await Promise.all(readers.map((reader) => this.#close(reader)))
  }

  /** Ends all processes. Reads in progress fail. */
  async close(): Promise<void> {
    const paths = new Set([...this.#waiting.keys(), ...[...this.#readers].map(({ path = '' }) => path)])
    await Promise.all([...paths].map((path) => this.release(path)))
    clearTimeout(this.#timer)
    for (const { process } of this.#readers) process.kill()
    this.#readers.clear()
  }

  #close(reader: Reader): Promise<void> {
    const { path = '' } = reader
    const jobs = [...reader.jobs.values()]
    reader.jobs.clear()
    for (const job of jobs) job.settle(released(path))
    const { process } = reader
    const kill = (): Promise<unknown> => {
      process.kill()
      return process.exited
    }
    // A process that is in the middle of a read would not handle the request.
    reader.closing ??= (jobs.length > 0 ? kill() : process.channel.request('close', undefined).catch(kill)).then(() => {
      reader.path = undefined
      reader.closing = undefined
      this.#dispatch()
    })
    return reader.closing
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

  #dispatch(): void {
    for (const [path, jobs] of this.#waiting) {
      const file = jobs[0]?.read.file
      if (file === undefined) this.#waiting.delete(path)
      const reader = file && this.#readerFor(file)
      if (reader === undefined) continue
      const batch = jobs.splice(0, BATCH_MAX)
      if (jobs.length === 0) this.#waiting.delete(path)
      this.#send(reader, path, batch)
    }
    const isAnyToWatch = [...this.#readers].some(({ jobs }) => jobs.size > 1 || isAbandoned(jobs))
    if (this.#waiting.size > 0 || isAnyToWatch) this.#pollLater()
  }

  /** Prefers a free process that has the file open. Takes another one if those are slow or there is none. */
  #readerFor({ path, tenant }: DatabaseFile): Reader | undefined {
    if (!this.#hasShare(tenant)) return undefined
    const own = [...this.#readers].filter((reader) => reader.path === path && reader.closing === undefined)
    const free = own.find(({ jobs }) => jobs.size === 0)
    if (free !== undefined) return free
    const slowBeforeMs = performance.now() - SLOW_READ_MS
    if (own.some(({ sinceMs }) => sinceMs > slowBeforeMs)) return undefined
    const idle = [...this.#readers].find(({ jobs, closing }) => jobs.size === 0 && closing === undefined)
    const { processesMax, processesPerTenant = processesMax } = this.#init
    const wanted = idle === undefined ? processesMax : idle.path === undefined ? 0 : processesPerTenant
    return this.#readers.size < wanted ? this.#start() : idle
  }

  /** A tenant gets another process only while it has fewer than are free. */
  #hasShare(tenant: string | undefined): boolean {
    const { processesMax, processesPerTenant } = this.#init
    if (processesPerTenant === undefined) return true
    let [own, free] = [0, processesMax]
    for (const { jobs } of this.#readers) {
      const [running] = jobs.values()
      if (running !== undefined) free -= 1
      if (running !== undefined && running.read.file.tenant === tenant) own += 1
    }
    return own < Math.min(processesPerTenant, free)
  }

  #send(reader: Reader, path: string, batch: readonly Job[]): void {
    reader.path = path
    reader.sinceMs = performance.now()
    // The most recently used process is the last to switch to another file.
    this.#readers.delete(reader)
    this.#readers.add(reader)
    const { channel } = reader.process
    for (const job of batch) {
      this.#lastId += 1
      const id = this.#lastId
      reader.jobs.set(id, job)
      channel.request('read', job.read).then(
        (response) => response && this.#onResponse(reader, id, response),
        (error: unknown) => this.#onResponse(reader, id, { type: 'failure', reason: 'sqlite', message: String(error) }),
      )
    }
    channel.flush()
  }

  #start(): Reader {
    const nodeOptions = [`--max-old-space-size=${HEAP_MIB}`]
    const process = new Child<ReaderMethods, NoMethods>(
      { kind: 'worker', program: this.#init.program, nodeOptions },
      {},
    )
    const reader: Reader = { process, path: undefined, jobs: new Map(), sinceMs: 0, closing: undefined }
    void process.exited.then(() => this.#onEnd(reader))
    process.unref()
    this.#readers.add(reader)
    return reader
  }

  #onResponse(reader: Reader, id: number, response: ReadResponse): void {
    const job = reader.jobs.get(id)
    if (job === undefined) return
    reader.jobs.delete(id)
    if (response.type === 'result') job.settle(response.result)
    else if (response.type === 'failure') job.settle(new ReadFailure(response.reason, response.message))
    else this.#enqueue([job])
    reader.sinceMs = performance.now()
    // The process can take new work only when it has none. Otherwise the timer dispatches.
    if (reader.jobs.size === 0) this.#dispatch()
    else this.#pollLater()
  }

  #onEnd(reader: Reader): void {
    if (!this.#readers.delete(reader)) return
    const [running, ...behind] = reader.jobs.values()
    if (running !== undefined && running.lost < LOST_MAX) {
      running.lost += 1
      this.#enqueue([running])
    } else running?.settle(new ReadFailure('killed', 'the process that read it was killed twice'))
    this.#enqueue(behind)
    this.#dispatch()
  }

  #kill(reader: Reader): void {
    this.#readers.delete(reader)
    reader.process.kill()
    this.#enqueue([...reader.jobs.values()])
    reader.jobs.clear()
  }

  /** The caller has cancelled. A process that runs this read is killed unless the read ends soon. */
  #drop(job: Job): void {
    job.isWanted = false
    const waiting = this.#waiting.get(job.read.file.path)
    const at = waiting?.indexOf(job) ?? -1
    if (at >= 0) waiting?.splice(at, 1)
    this.#dispatch()
  }

  /** While reads wait, those behind a slow one move to another process as soon as one is free. */
  #pollLater(): void {
    if (this.#timer !== undefined) return
    this.#timer = setTimeout(() => {
      this.#timer = undefined
      const slowBeforeMs = performance.now() - SLOW_READ_MS
      for (const reader of [...this.#readers]) {
        const { jobs, sinceMs } = reader
        if (sinceMs > slowBeforeMs) continue
        if (isAbandoned(jobs)) {
          this.#kill(reader)
          continue
        }
        const [, ...behind] = jobs
        for (const [id] of behind) jobs.delete(id)
        this.#enqueue(behind.map(([, job]) => job))
      }
      this.#dispatch()
    }, SLOW_READ_MS)
  }
}

/** Whether the process is running a read that its caller has cancelled. */
const isAbandoned = (jobs: ReadonlyMap<number, Job>): boolean => {
  const [running] = jobs.values()
  return running?.isWanted === false
}

const released = (path: string): ReadFailure => new ReadFailure('moved', `${path} is being closed`)
