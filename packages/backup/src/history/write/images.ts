import { KeyedLimit } from '@dbcluster/base/portable'
import { DbClusterError, type StoredImage } from '@dbcluster/protocol'
import type { Backup } from '../../catalog/listing.js'
import type { WriterContext } from './context.js'
import { type ImageRules, isImageDue } from './image-plan.js'
import { type Surveyed, survey } from './survey.js'
import { TaskLimit } from './task-limit.js'

const SURVEYS_AT_ONCE = 4
/** Each copy needs room on the disk. Those without which no restore works do not wait for the daily ones. */
const URGENT_AT_ONCE = 2
const ROUTINE_AT_ONCE = 1

/** What images are made with. */
export interface ImagesComponents extends WriterContext, Omit<ImageRules, 'source'> {
  /** Resolves when this node no longer stores the file that the database began from. */
  firstImageSettled(database: string): Promise<void>
  /** Stores an image of the present position. @returns undefined if this node's replica may lack something */
  takeImage(database: string, signal: AbortSignal): Promise<Backup | undefined>
}

/** Makes the images that are due. It decides by what the store has, because other nodes make images too. */
export class Images {
  readonly #components: ImagesComponents
  readonly #reviews = new KeyedLimit(1)
  readonly #surveys = new TaskLimit(SURVEYS_AT_ONCE)
  readonly #urgent = new TaskLimit(URGENT_AT_ONCE)
  readonly #routine = new TaskLimit(ROUTINE_AT_ONCE)

  constructor(components: ImagesComponents) {
    this.#components = components
  }

  /** See {@link survey}. */
  survey(surveyed: Surveyed, signal: AbortSignal): Promise<StoredImage | undefined> {
    return this.#surveys.run(() => survey(this.#components, surveyed, signal), signal)
  }

  /**
   * Makes an image if one is due.
   * @returns what the store has then; undefined if another node has to make the image
   * @throws DbClusterError `BACKUP_STORE_FAILED`, `DISK_FULL`
   */
  review(surveyed: Surveyed, signal: AbortSignal): Promise<StoredImage | undefined> {
    const { firstImageSettled, takeImage } = this.#components
    const { database, clusterId } = surveyed.subject
    return this.#reviews.run(clusterId, async () => {
      await firstImageSettled(database)
      const found = await this.survey(surveyed, signal)
      if (!isImageDue(found, surveyed.subject, this.#components)) return found
      const isUrgent = found === undefined || found.emptyUntilMs !== undefined
      const backup = await (isUrgent ? this.#urgent : this.#routine).run(() => takeImage(database, signal), signal)
      if (backup === undefined) return undefined
      if (backup.note?.isImage === true) return this.survey(surveyed, signal)
      throw new DbClusterError('INTERNAL', `the copy of ${database} is stored, but its exact position is unknown`, {
        hint: 'restores use it as a whole; `dbcluster doctor` checks the rqlited of this node',
      })
    })
  }
}
