import { randomUUID } from 'node:crypto'
import { mkdir, rm } from 'node:fs/promises'
import { join } from 'node:path'
import type { ContentHash } from '@dbcluster/protocol'
import type { DatabaseFile } from '@dbcluster/reader'
import pLimit from 'p-limit'
import type { DatabaseComponents } from './components.js'
import { copyFile } from './copy-file.js'
import { isSameStop, type StoppedFile } from './integrity.js'
import type { LocalDatabases } from './local-databases.js'

type Components = Pick<DatabaseComponents, 'coordinator' | 'copies' | 'replicas' | 'transfersDirectory'>

/** An entry of a Raft log. */
interface LogPosition {
  readonly index: number
  readonly term: number
}

/** Hashes the rows of this node's replicas, for their comparison with the other replicas. */
export class ContentHashes {
  readonly #components: Components
  readonly #databases: LocalDatabases
  /** Many databases may fall asleep at once. They are hashed one after the other. */
  readonly #turns = pLimit(1)
  /** Ends the work on an awake replica. */
  readonly #awake = new Map<string, AbortController>()

  constructor(components: Components, databases: LocalDatabases) {
    this.#components = components
    this.#databases = databases
  }

  /** The hash of a sleeping replica as it is now; undefined if it wakes or takes a delta first. */
  asleep(name: string): Promise<ContentHash | undefined> {
    const { files, sleepers } = this.#databases
    const asked = this.#components.coordinator.ownReplica(name).stopped
    const task = async ({ file, stopped }: StoppedFile, signal: AbortSignal): Promise<ContentHash | undefined> =>
      asked === undefined || isSameStop(asked, stopped)
        ? this.#hashSleeper(await files.verify(file), signal)
        : undefined
    return this.#turns(() => sleepers.withRetry(() => this.#databases.get(name).whileAsleep('none', task)))
  }

  /**
   * The hash of an awake replica at a committed entry, or the position of its snapshot if that is later. Requests go on meanwhile.
   * @returns undefined if a later call for this replica has taken over
   */
  async at(name: string, at: LogPosition): Promise<ContentHash | { readonly ahead: LogPosition } | undefined> {
    const { coordinator, replicas } = this.#components
    const foreignKeys = coordinator.database(name)?.decree.foreignKeys
    if (foreignKeys === undefined) return undefined
    const own = new AbortController()
    const { signal } = own
    this.#awake.get(name)?.abort()
    this.#awake.set(name, own)
    try {
      return await this.#withCopy(async (to) => {
        // The copy takes no turn, because the next snapshot would pass the entry.
        const ahead = await replicas.integrity.copyAt(name, { at, to, foreignKeys, signal })
        return ahead === undefined ? this.#turns(() => this.#hash(to, signal)) : { ahead }
      })
    } catch (error) {
      if (signal.aborted) return undefined
      throw error
    } finally {
      if (this.#awake.get(name) === own) this.#awake.delete(name)
    }
  }

  /** Ends the work on all awake replicas. */
  stop(): void {
    for (const work of this.#awake.values()) work.abort()
  }

  /** Only a private copy can be opened with its write-ahead log. */
  #hashSleeper(file: DatabaseFile, signal: AbortSignal): Promise<ContentHash> {
    if (!file.frames) return this.#hash(file.path, signal, file.isImmutable)
    return this.#withCopy(async (to) => {
      await copyFile(this.#components.copies, { ...file, ending: signal }, { to, signal, asImage: true })
      return this.#hash(to, signal)
    })
  }

  async #withCopy<T>(work: (to: string) => Promise<T>): Promise<T> {
    const directory = join(this.#components.transfersDirectory, `compare-${randomUUID()}`)
    await mkdir(directory, { recursive: true, mode: 0o700 })
    return work(join(directory, 'copy.sqlite')).finally(() => rm(directory, { recursive: true, force: true }))
  }

  #hash(file: string, signal: AbortSignal, isImmutable = false): Promise<ContentHash> {
    const { copies, transfersDirectory } = this.#components
    return copies.hashContent(file, join(transfersDirectory, 'hash'), { signal, isReplica: true, isImmutable })
  }
}
