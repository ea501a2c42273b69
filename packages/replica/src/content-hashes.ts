import { randomUUID } from 'node:crypto'
import { mkdir, rm } from 'node:fs/promises'
import { join } from 'node:path'
import type { ContentHash } from '@dbcluster/protocol'
import pLimit from 'p-limit'
import type { DatabaseComponents } from './components.js'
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

  /** The hash of a sleeping replica; undefined if the database wakes first. */
  asleep(name: string): Promise<ContentHash | undefined> {
    const { files, sleepers } = this.#databases
    const hash = (): Promise<ContentHash | undefined> =>
      this.#databases
        .get(name)
        .whileAsleep('none', async ({ file }, signal) => this.#hash((await files.verify(file)).path, signal))
    return this.#turns(() => sleepers.withRetry(hash))
  }

  /**
   * The hash of an awake replica at a committed entry, or the position of its snapshot if that is later. Requests go on meanwhile.
   * @returns undefined if a later call for this replica has taken over
   */
  async at(name: string, at: LogPosition): Promise<ContentHash | { readonly ahead: LogPosition } | undefined> {
    const { coordinator, replicas, transfersDirectory } = this.#components
    const foreignKeys = coordinator.database(name)?.decree.foreignKeys
    if (foreignKeys === undefined) return undefined
    const [own, directory] = [new AbortController(), join(transfersDirectory, `compare-${randomUUID()}`)]
    const [{ signal }, to] = [own, join(directory, 'copy.sqlite')]
    this.#awake.get(name)?.abort()
    this.#awake.set(name, own)
    try {
      await mkdir(directory, { recursive: true, mode: 0o700 })
      // The copy takes no turn, because the next snapshot would pass the entry.
      const ahead = await replicas.integrity.copyAt(name, { at, to, foreignKeys, signal })
      return ahead === undefined ? await this.#turns(() => this.#hash(to, signal)) : { ahead }
    } catch (error) {
      if (signal.aborted) return undefined
      throw error
    } finally {
      if (this.#awake.get(name) === own) this.#awake.delete(name)
      await rm(directory, { recursive: true, force: true })
    }
  }

  /** Ends the work on all awake replicas. */
  stop(): void {
    for (const work of this.#awake.values()) work.abort()
  }

  #hash(file: string, signal: AbortSignal): Promise<ContentHash> {
    const { copies, transfersDirectory } = this.#components
    return copies.hashContent(file, join(transfersDirectory, 'hash'), { signal, isReplica: true })
  }
}
