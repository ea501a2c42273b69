import { constants, copyFile, rm, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { toDbClusterError } from '@dbcluster/protocol'
import type { BackupsComponents } from '../../backups-components.js'
import type { Copy } from '../../catalog/copy.js'
import { SEED_INDEX } from '../segment-name.js'
import { Slots } from './slots.js'

/** A large file is bound by its compression, and a small file by the time of each request. */
const STORED_AT_ONCE = { large: 2, small: 16 } as const
const SMALL_BYTES = 1024 * 1024
/** While so many files wait for the store, further databases are left to the schedule. */
const WAITING_MAX = 1_000
/** The caller waits so long for the store. A larger image follows in the background. */
const WAIT_MS = 1_000
/** The copy must leave room for the file and the snapshot of the new replica. */
const COPIES = 3

/** The file that a database begins from. */
export interface Seed {
  /** Internal name of the database. */
  readonly database: string
  /** The id of the file in the decree. */
  readonly seed: string
  readonly file: string
}

/** Makes a database from its file. It calls `onBegun` as soon as the database exists. */
export type MakeDatabase<T> = (onBegun: () => void) => Promise<T>

/** What first images are made with. */
export interface FirstImagesComponents
  extends Pick<BackupsComponents, 'aboutSeeded' | 'checkRoom' | 'logger' | 'nowMs'> {
  /** For copies on their way. */
  readonly directory: string
  /** Fires when the node stops. */
  readonly signal: AbortSignal
  save(copy: Copy, signal: AbortSignal): Promise<unknown>
}

/**
 * Stores the file that a database begins from as its first image. The leader's image would come seconds later, and the writes until then
 * could not be undone. No failure here fails the database: the schedule stores the file of a replica instead.
 */
export class FirstImages {
  readonly #components: FirstImagesComponents
  readonly #large = new Slots(STORED_AT_ONCE.large)
  readonly #small = new Slots(STORED_AT_ONCE.small)
  readonly #storing = new Map<Promise<void>, string>()

  constructor(components: FirstImagesComponents) {
    this.#components = components
  }

  /** @returns what `make` returns or throws */
  async around<T>(seed: Seed, make: MakeDatabase<T>): Promise<T> {
    const file = join(this.#components.directory, `${seed.seed}.sqlite`)
    const isCopied = this.#storing.size < WAITING_MAX && (await this.#copy(seed, file))
    let stored: Promise<void> | undefined
    const made: Promise<T> = Promise.resolve().then(() =>
      make(() => {
        if (isCopied) stored = this.#track(seed.database, this.#store({ ...seed, file }, made))
      }),
    )
    try {
      return await made
    } finally {
      if (stored === undefined) await rm(file, { force: true })
      else await Promise.race([stored, pause(WAIT_MS, undefined, { ref: false })])
    }
  }

  /** Resolves when the first images of a database, or of all, are stored or have failed. */
  async settled(database?: string): Promise<void> {
    await Promise.all([...this.#storing].flatMap(([stored, name]) => (name === (database ?? name) ? stored : [])))
  }

  /** The seed itself becomes a snapshot, which rqlited changes. */
  async #copy({ database, file }: Seed, to: string): Promise<boolean> {
    const { checkRoom, directory } = this.#components
    try {
      await checkRoom(directory, COPIES * (await stat(file)).size)
      await copyFile(file, to, constants.COPYFILE_FICLONE)
      return true
    } catch (error) {
      this.#warn(database, error)
      return false
    }
  }

  async #store({ database, seed, file }: Seed, made: Promise<unknown>): Promise<void> {
    const { aboutSeeded, nowMs, save, signal } = this.#components
    const takenAtMs = nowMs()
    try {
      // A restore gives the database its settings last.
      await made.catch(() => undefined)
      const about = aboutSeeded?.(database, seed)
      if (about === undefined) return
      const position = { recovery: 0, index: SEED_INDEX }
      const copy = { file, about, takenAtMs, position, isImage: true, needsPosition: true }
      const slots = (await stat(file)).size > SMALL_BYTES ? this.#large : this.#small
      await slots.run(() => save(copy, signal), signal)
    } finally {
      await rm(file, { force: true })
    }
  }

  #track(database: string, storing: Promise<void>): Promise<void> {
    const stored: Promise<void> = storing
      .catch((error: unknown) => this.#warn(database, error))
      .finally(() => this.#storing.delete(stored))
    this.#storing.set(stored, database)
    return stored
  }

  #warn(database: string, thrown: unknown): void {
    const { logger, signal } = this.#components
    const { code, message: error } = toDbClusterError(thrown)
    if (!signal.aborted)
      logger.warn('The file of a new database was not stored; its history begins with a later image', {
        database,
        code,
        error,
      })
  }
}
