import { Child } from '@dbcluster/base'
import type { JsonRows } from '@dbcluster/protocol'
import type { ReadStatement } from '../types.js'
import { COPIES, type CopyMethods, type CopyParentMethods } from './messages.js'

const COPIES_MAX = 100
const HEAP_MIB = 128
/** After this time we kill the process, and all its copies are lost: one slow statement would block them all. */
const RESPONSE_TIMEOUT_MS = 200

/** A copy of a database, on which statements are tried. */
export interface Trial {
  /**
   * Runs statements as one transaction, and undoes it.
   * @returns what each gave; undefined if one failed, if they took too long, or if the process with the copies ended
   */
  try(statements: readonly ReadStatement[]): Promise<readonly JsonRows[] | undefined>
  /** Frees the copy. Idempotent. */
  drop(): void
}

interface Program {
  isReady: boolean
  readonly process: Child<CopyMethods, CopyParentMethods>
}

/**
 * Copies of small databases, in the memory of one process. A request to a copy takes a tenth of the time of a Raft
 * log entry.
 */
export class PrivateCopies {
  readonly #program: string
  #running: Program | undefined
  /** Copies that are being made, by the path of the file that is open for that. */
  readonly #taking = new Map<string, Set<Promise<unknown>>>()
  #lastId = 0
  #count = 0

  /** @param program path of a program that calls `serveReader` */
  constructor(program: string) {
    this.#program = program
  }

  /** Copies a database as it is now; undefined where it is large, where there are many copies, and while the process starts. */
  async take(path: string, foreignKeys: boolean): Promise<Trial | undefined> {
    const { process, isReady } = this.#start()
    if (!isReady || this.#count >= COPIES_MAX) return undefined
    const { channel } = process
    // After a failure the node sends the statements to rqlited, so the caller gets rqlited's error.
    const inTime = <T>(response: Promise<T>): Promise<T | undefined> => {
      channel.flush()
      return process.killUnless(response, RESPONSE_TIMEOUT_MS).catch(() => undefined)
    }
    this.#lastId += 1
    const copy = this.#lastId
    this.#count += 1
    let isDropped = false
    const drop = (): void => {
      if (isDropped) return
      isDropped = true
      this.#count -= 1
      void inTime(channel.request('drop', copy))
    }
    const taken = await this.#whileOpen(path, inTime(channel.request('take', { copy, path, foreignKeys })))
    if (taken === undefined) return void drop()
    return {
      try: (statements) => inTime(channel.request('try', { copy, statements })),
      drop,
    }
  }

  /** Resolves when no copy of this file is being made. */
  async release(path: string): Promise<void> {
    await Promise.all([...(this.#taking.get(path) ?? [])])
  }

  /** Ends the process and all copies. */
  close(): void {
    this.#running?.process.kill()
    this.#running = undefined
  }

  async #whileOpen<T>(path: string, work: Promise<T>): Promise<T> {
    const taking = this.#taking.get(path) ?? new Set()
    this.#taking.set(path, taking.add(work))
    try {
      return await work
    } finally {
      taking.delete(work)
      if (taking.size === 0) this.#taking.delete(path)
    }
  }

  /** Starts the process unless it is running. Its copies end with it. */
  #start(): Program {
    if (this.#running?.process.channel.isClosed === false) return this.#running
    const nodeOptions = [`--max-old-space-size=${HEAP_MIB}`]
    const ready = (): void => {
      program.isReady = true
    }
    const program: Program = {
      process: new Child<CopyMethods, CopyParentMethods>(
        { kind: 'worker', program: this.#program, args: [COPIES], nodeOptions },
        { ready },
      ),
      isReady: false,
    }
    program.process.unref()
    this.#running = program
    return program
  }
}
