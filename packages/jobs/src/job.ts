import { setMaxListeners } from 'node:events'
import { mkdir, rm, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import {
  DbClusterError,
  fromErrorBody,
  isDbClusterError,
  type JobInfo,
  LIMITS,
  type TransferStatus,
  toDbClusterError,
  toErrorBody,
} from '@dbcluster/protocol'
import type { FilePart } from './files/part-file.js'
import { Throttle } from './files/throttle.js'
import { Upload } from './files/upload.js'
import { hasFiles, type JobRecord } from './job-store.js'
import { shortageOf } from './shortage.js'
import type { JobContext, Stage, Work } from './work.js'

/** A job on this node, with its record, its progress and its upload or download. `JobRunner` manages the job's state. */
export class Job {
  record: JobRecord
  /** Resolves when the job is done or has failed. */
  ended: Promise<void> = Promise.resolve()
  /** Whether a caller has received the job's status, and so expects the job to exist. */
  isKnown = false
  /** Whether the caller has ended the job with `endTransfer`. The job is still listed, but further transfer requests for it fail. */
  isDismissed = false
  readonly #directory: string
  /** Slows the job's file transfer. Each job has its own throttle, so a caller that sends too many requests delays only itself. */
  readonly #throttle: Throttle
  readonly #cancellation = new AbortController()
  #stage: (() => Stage) | undefined
  #download: { readonly path: string; readonly bytes: number } | undefined
  /** Resolves with the upload once the job is ready to receive a file. Resolves with undefined if the job ends without asking for a file. */
  #upload: Promise<Upload | undefined> = Promise.resolve(undefined)
  #touchedAtMs = performance.now()

  /** Creates a job, whose file transfer slows down while this node's databases are busy. `quietMs` returns how long they have been idle. */
  constructor(record: JobRecord, directory: string, quietMs: () => number) {
    this.record = record
    this.#directory = directory
    this.#throttle = new Throttle(quietMs)
    // Allow any number of listeners, because a restore reads many backup objects at once, and each read listens to the signal.
    setMaxListeners(0, this.#cancellation.signal)
  }

  get info(): JobInfo {
    const { info } = this.record
    if (this.#stage === undefined || !this.isActive) return info
    return { ...info, status: { transfer: info.status.transfer, job: info.job, ...this.#stage() } }
  }

  /** Whether the job is running, or its file waits for download. Such a job uses disk space, and counts toward the limit of concurrent jobs. */
  get isActive(): boolean {
    return this.record.info.state === 'running' || this.#download !== undefined
  }

  /** The time since the caller's last request. Callers send one every few seconds, so a large value means that the caller is gone. */
  get idleMs(): number {
    return performance.now() - this.#touchedAtMs
  }

  /** Runs the job's work. Afterwards deletes the job's files, unless the work has produced a file for the caller to download. */
  async run(work: Work, fromRunner: Pick<JobContext, 'intend' | 'stopping'>): Promise<Stage> {
    const directory = this.#directory
    const { signal } = this.#cancellation
    let expectFile = (_upload?: Upload): void => undefined
    this.#upload = new Promise((resolve) => {
      expectFile = resolve
    })
    const receive = (maxBytes: number): Promise<string> => {
      const upload = new Upload(join(directory, 'upload'), maxBytes)
      expectFile(upload)
      return upload.complete(signal)
    }
    const report: JobContext['report'] = (stage) => {
      this.#stage = typeof stage === 'function' ? stage : () => stage
    }
    try {
      if (hasFiles(this.record)) await mkdir(directory, { recursive: true, mode: 0o700 })
      const result = await work({ id: this.info.job, directory, signal, report, receive, ...fromRunner })
      if (typeof result !== 'string') return result
      const { size: bytes } = await stat(result)
      this.#download = { path: result, bytes }
      report({ phase: 'ready', bytes })
      return { phase: 'done', bytes }
    } catch (error) {
      // After a cancellation, throw its reason instead of the generic abort error of Node.js.
      throw signal.aborted && !isDbClusterError(error) ? signal.reason : error
    } finally {
      expectFile()
      await (await this.#upload)?.close()
      if (this.#download === undefined && hasFiles(this.record)) await this.#removeFiles()
    }
  }

  /**
   * Waits up to `waitMs` for the job to end, and then returns its status.
   * @throws DbClusterError the job's error, if the job has failed
   */
  async status(waitMs: number): Promise<TransferStatus> {
    this.#touchedAtMs = performance.now()
    await Promise.race([this.ended, pause(waitMs, undefined, { ref: false })])
    this.#throwFailure()
    this.isKnown = true
    return this.info.status
  }

  /**
   * The part of the job's file that begins at offset `at`.
   * @param overLibp2p whether the part is sent over libp2p
   * @throws DbClusterError `CONFLICT` if the file is not ready, or the job's error if the job has failed
   */
  async part(at: number, overLibp2p: boolean): Promise<FilePart> {
    this.#touchedAtMs = performance.now()
    await this.#throttle.wait({ overLibp2p })
    this.#throwFailure()
    if (this.#download !== undefined) {
      const { path, bytes } = this.#download
      return { path, at, length: Math.max(0, Math.min(LIMITS.partBytes, bytes - at)) }
    }
    throw new DbClusterError('CONFLICT', `the file of this transfer is not ready: ${this.info.status.phase}`, {
      hint: 'ask for its status until the phase is "ready"',
    })
  }

  /**
   * Writes one part of the file that the caller uploads.
   * @param overLibp2p whether the part arrived over libp2p
   * @throws DbClusterError `CONFLICT` if the job expects no file, `DISK_FULL`, or the job's error if the job has failed
   */
  async writePart(at: number, bytes: Uint8Array, overLibp2p: boolean): Promise<void> {
    this.#touchedAtMs = performance.now()
    // Wait until the job is ready for the upload, because a part may arrive before the job has finished its first checks.
    const [upload] = await Promise.all([this.#upload, this.#throttle.wait({ overLibp2p })])
    if (upload === undefined || this.#cancellation.signal.aborted) await this.ended
    this.#throwFailure()
    if (upload === undefined)
      throw new DbClusterError('CONFLICT', 'this transfer takes no file', { hint: 'begin an import first' })
    try {
      await upload.write(at, bytes)
    } catch (error) {
      // A shortage fails the whole job, which frees its files. All running parts then report the job's error.
      if (shortageOf(error) !== undefined) this.#cancellation.abort(toDbClusterError(error))
      if (this.#cancellation.signal.aborted) await this.ended
      this.#throwFailure()
      throw error
    }
  }

  /** Marks the job as failed in memory only. Waiting callers get the error, but the record on disk stays unchanged. */
  refuse(error: DbClusterError): void {
    this.record = { ...this.record, info: { ...this.info, state: 'failed', error: toErrorBody(error) } }
  }

  /** Stops the job and deletes its files. A job that is too far along to be stopped still ends as `done`. Safe to call more than once. */
  async cancel(reason: DbClusterError): Promise<void> {
    this.#cancellation.abort(reason)
    await this.ended
    if (this.#download === undefined) return
    await this.#removeFiles()
    this.#download = undefined
  }

  /** Deletes the job's files. Errors are ignored, so that they cannot fail a successful job. The node removes leftovers at its next start. */
  #removeFiles(): Promise<void> {
    return rm(this.#directory, { recursive: true, force: true }).catch(() => undefined)
  }

  #throwFailure(): void {
    const { error } = this.record.info
    if (error !== undefined) throw fromErrorBody(error)
  }
}
