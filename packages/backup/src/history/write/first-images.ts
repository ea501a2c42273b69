import { constants, copyFile, rm, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { toDbClusterError } from '@dbcluster/protocol'
import { doubtOf } from '../../backup-clock.js'
import type { BackupsComponents } from '../../backups-components.js'
import type { Copy } from '../../catalog/copy.js'
import { Attempts } from '../../schedule/attempts.js'
import { runAhead } from '../../store/fetch-ahead.js'
import { SEED_INDEX } from '../segment-name.js'
import { TaskLimit } from './task-limit.js'
import { type FirstImage, type WaitingImage, WaitingImages } from './waiting-images.js'

/** A large file is bound by its compression, and a small file by the time of each request. */
const STORED_AT_ONCE = { large: 2, small: 16 } as const
const SMALL_BYTES = 1024 * 1024
/** While so many files are on their way to the store, further files wait on the disk without an attempt. */
const STORING_MAX = 1_000
/** The caller waits so long for the store. A larger image follows in the background. */
const WAIT_MS = 1_000
/** The copy must leave room for the file and the snapshot of the new replica. */
const COPIES = 3
/** The pauses between attempts to store the files that wait. */
const RETRY = { firstMs: 2_000, maxMs: 30_000 } as const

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
  extends Pick<BackupsComponents, 'aboutSeeded' | 'checkRoom' | 'clock' | 'logger' | 'nowMs'> {
  /** For copies on their way. Those that wait for the store are in a directory beside it. */
  readonly directory: string
  /** Fires when the node stops. */
  readonly signal: AbortSignal
  save(copy: Copy, signal: AbortSignal): Promise<unknown>
}

/**
 * Stores the file that a database begins from as its first image. The leader's image would come seconds later, and the writes until then
 * could not be undone. No failure here fails the database. While the store fails, the file waits on this node.
 */
export class FirstImages {
  readonly #components: FirstImagesComponents
  readonly #large = new TaskLimit(STORED_AT_ONCE.large)
  readonly #small = new TaskLimit(STORED_AT_ONCE.small)
  readonly #storing = new Map<Promise<void>, string>()
  readonly #waiting: WaitingImages
  readonly #attempts = new Attempts(RETRY)
  #retrying: Promise<void> | undefined

  constructor(components: FirstImagesComponents) {
    this.#components = components
    this.#waiting = new WaitingImages(`${components.directory}-waiting`)
  }

  /** Finds the files that waited when the node stopped. */
  load(): Promise<void> {
    return this.#waiting.load()
  }

  /** Tries to store the files that wait, unless an attempt has just failed. It never rejects. */
  async retry(): Promise<void> {
    if (this.#waiting.size === 0 || !this.#attempts.isDue(this.#components.nowMs())) return
    this.#retrying ??= this.#storeWaiting().finally(() => {
      this.#retrying = undefined
    })
    await this.#retrying
  }

  /** @returns what `make` returns or throws */
  async around<T>(seed: Seed, make: MakeDatabase<T>): Promise<T> {
    const file = join(this.#components.directory, `${seed.seed}.sqlite`)
    const isCopied = await this.#copy(seed, file)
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

  /** Deletes the waiting files of a database up to a generation, because it is being purged. */
  async drop(database: string, through = Number.POSITIVE_INFINITY): Promise<void> {
    for (const image of [...this.#waiting.all()])
      if (image.about.database === database && image.about.generation <= through) await this.#waiting.remove(image)
  }

  /** Resolves when the first images of a database, or of all, are stored or have failed. */
  async settled(database?: string): Promise<void> {
    if (database === undefined) await this.#retrying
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
    const { aboutSeeded, nowMs } = this.#components
    const [takenAtMs, doubt] = [nowMs(), doubtOf(this.#components.clock)]
    try {
      // A restore gives the database its settings last.
      await made.catch(() => undefined)
      const about = aboutSeeded(database, seed)
      if (about === undefined) return
      const image = { file, about: { ...about, ...doubt }, takenAtMs }
      if (this.#storing.size > STORING_MAX && (await this.#waiting.add(image, seed))) return
      await this.#save(image).catch(async (error: unknown) => {
        if (!this.#mayPass(error) || !(await this.#waiting.add(image, seed))) throw error
      })
    } finally {
      await rm(file, { force: true })
    }
  }

  async #save({ file, about, takenAtMs }: FirstImage): Promise<void> {
    const { save, nowMs, signal } = this.#components
    const position = { recovery: 0, index: SEED_INDEX }
    const copy = { file, about, takenAtMs, position, isImage: true, needsPosition: true }
    const slots = (await stat(file)).size > SMALL_BYTES ? this.#large : this.#small
    await slots.run(() => save({ ...copy, nowMs: nowMs() }, signal), signal)
  }

  /** The first failure of the store ends the round. */
  async #storeWaiting(): Promise<void> {
    const store = async (image: WaitingImage): Promise<void> => {
      try {
        if (!(await this.#waiting.isIntact(image))) throw new Error(`${image.file} is damaged`)
        await this.#save(image)
      } catch (error) {
        if (this.#mayPass(error)) throw error
        this.#warn(image.about.database, error)
      }
      await this.#waiting.remove(image)
    }
    try {
      await runAhead([...this.#waiting.all()], store)
      this.#attempts.onSucceeded()
    } catch {
      this.#attempts.onFailed(this.#components.nowMs())
    }
  }

  /** Whether a later attempt may succeed. */
  #mayPass(error: unknown): boolean {
    return this.#components.signal.aborted || toDbClusterError(error).code === 'BACKUP_STORE_FAILED'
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
