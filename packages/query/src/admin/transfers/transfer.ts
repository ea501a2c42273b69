import { randomBytes } from 'node:crypto'
import { mkdirSync } from 'node:fs'
import { rm, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { DbClusterError, LIMITS, type TransferStatus, toDbClusterError, transferId } from '@dbcluster/protocol'
import type { FilePart } from './part-file.js'
import { Throttle } from './throttle.js'
import { Upload } from './upload.js'

/** The progress of a transfer. */
export type Stage = Omit<TransferStatus, 'transfer'>

/** The database of a transfer. Only credentials for it may use the transfer. */
export interface TransferSubject {
  readonly app: string
  /** As the app knows it. */
  readonly database: string
  /** Set if the transfer makes a branch, with the size of its source. Branches have limits of their own. */
  readonly branch?: { readonly bytes: number }
}

/** What the work of a transfer is given. */
export interface TransferWork {
  /** For its files; removed when the transfer ends. */
  readonly directory: string
  /** Aborted when the transfer ends. */
  readonly signal: AbortSignal
  /** Sets the progress that the caller sees. A function is called for each status request. */
  report(stage: Stage | (() => Stage)): void
  /** Receives a file of at most `maxBytes` from the caller. @returns its path, once it is complete */
  receive(maxBytes: number): Promise<string>
}

/** The result of a transfer's work: the path of a file for the caller, or the final progress. */
export type TransferOutcome = string | Stage

/** Where and for whom transfers work. */
export interface TransferInit {
  /** For the files of all transfers. */
  readonly directory: string
  /** Of this node. */
  readonly peerId: string
  /** Time since the last request to a database of this node. */
  readonly quietMs: () => number
}

/** One file that moves between this node and a caller. The caller polls its status, and reads or writes its parts. */
export class Transfer {
  readonly id: string
  readonly subject: TransferSubject
  readonly #directory: string
  /** Each transfer has its own throttle, so a caller that sends too many requests delays only itself. */
  readonly #throttle: Throttle
  readonly #ending = new AbortController()
  readonly #work: Promise<void>
  #stage: () => Stage = () => ({ phase: 'copying', bytes: null })
  /** For the caller, once it is complete. */
  #file: { readonly path: string; readonly bytes: number } | undefined
  /** Receives the caller's file, once the work expects one; undefined if it never does. */
  readonly #upload: Promise<Upload | undefined>
  #error: DbClusterError | undefined
  #touchedAtMs = performance.now()
  #ended: Promise<void> | undefined

  /** @param work what the transfer is for */
  constructor(
    { directory: parent, peerId, quietMs }: TransferInit,
    subject: TransferSubject,
    work: (given: TransferWork) => Promise<TransferOutcome>,
  ) {
    const random = randomBytes(16).toString('hex')
    const directory = join(parent, random)
    mkdirSync(directory, { recursive: true, mode: 0o700 })
    this.id = transferId(peerId, random)
    this.subject = subject
    this.#directory = directory
    this.#throttle = new Throttle(quietMs)
    const report = (stage: Stage | (() => Stage)): void => {
      this.#stage = typeof stage === 'function' ? stage : () => stage
    }
    const { signal } = this.#ending
    let expectFile = (_upload?: Upload): void => undefined
    this.#upload = new Promise((resolve) => {
      expectFile = resolve
    })
    const receive = async (maxBytes: number): Promise<string> => {
      const upload = new Upload(join(directory, 'upload'), maxBytes)
      expectFile(upload)
      return await upload.complete(signal)
    }
    const finish = async (): Promise<void> => {
      const outcome = await work({ directory, signal, report, receive })
      if (typeof outcome !== 'string') return report(outcome)
      this.#file = { path: outcome, bytes: (await stat(outcome)).size }
      report({ phase: 'ready', bytes: this.#file.bytes })
    }
    this.#work = finish().catch((error: unknown) => {
      this.#error = toDbClusterError(error)
    })
    void this.#work.then(() => expectFile())
  }

  /** Time since the last request of the caller. Each request is served within seconds. */
  get idleMs(): number {
    return performance.now() - this.#touchedAtMs
  }

  /** Whether its work has ended with the phase `done`. It waits only for the caller to read the result. */
  get isDone(): boolean {
    return this.#stage().phase === 'done'
  }

  /** Whether its work has ended with an error. */
  get hasFailed(): boolean {
    return this.#error !== undefined
  }

  /**
   * The progress, as soon as the work is done or after `waitMs`.
   * @throws DbClusterError why the work failed
   */
  async status(waitMs: number): Promise<TransferStatus> {
    this.#touchedAtMs = performance.now()
    const waiting = new AbortController()
    await Promise.race([this.#work, pause(waitMs, undefined, { signal: waiting.signal }).catch(() => undefined)])
    waiting.abort()
    if (this.#error !== undefined) throw this.#error
    return { transfer: this.id, ...this.#stage() }
  }

  /**
   * The part of its file that begins at this byte.
   * @param overLibp2p whether it goes to the caller that way
   * @throws DbClusterError `CONFLICT` while there is no file
   */
  async part(at: number, overLibp2p: boolean): Promise<FilePart> {
    this.#touchedAtMs = performance.now()
    await this.#throttle.wait({ overLibp2p })
    if (this.#file !== undefined) {
      const { path, bytes } = this.#file
      return { path, at, length: Math.max(0, Math.min(LIMITS.partBytes, bytes - at)) }
    }
    throw new DbClusterError('CONFLICT', `the file of this transfer is not ready: ${this.#stage().phase}`, {
      hint: 'ask for its status until the phase is "ready"',
    })
  }

  /**
   * Takes a part of the caller's file.
   * @param overLibp2p whether it came that way
   * @throws DbClusterError `CONFLICT` when none is expected, `DISK_FULL`
   */
  async writePart(at: number, bytes: Uint8Array, overLibp2p: boolean): Promise<void> {
    this.#touchedAtMs = performance.now()
    // The caller may be faster than the checks that the work begins with.
    const [upload] = await Promise.all([this.#upload, this.#throttle.wait({ overLibp2p })])
    if (upload !== undefined) return upload.write(at, bytes)
    throw new DbClusterError('CONFLICT', 'this transfer takes no file', { hint: 'begin an import first' })
  }

  /** Stops its work and deletes its files. Idempotent. */
  end(): Promise<void> {
    this.#ended ??= this.#end()
    return this.#ended
  }

  async #end(): Promise<void> {
    this.#ending.abort(new DbClusterError('CANCELLED', 'the transfer was ended'))
    await this.#work
    await (await this.#upload)?.close()
    await rm(this.#directory, { recursive: true, force: true })
  }
}
