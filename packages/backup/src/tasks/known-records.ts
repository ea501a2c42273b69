import type { BackupsComponents } from '../backups-components.js'
import type { Cleaning } from '../catalog/clean-catalog.js'

/** A new node gets the records of its network within minutes. */
const COMPLETE_AFTER_MS = 3_600_000

type Components = Pick<BackupsComponents, 'stateOf' | 'generationOf' | 'logger' | 'nowMs'>

/** What the cleanings of a node know of the network's databases. */
export class KnownRecords {
  readonly #components: Components
  /** The first of the cleanings that have all had the clocks of a majority. */
  #sinceMs: number | undefined

  constructor(components: Components) {
    this.#components = components
  }

  /**
   * A name without a record has generation 0, once the node has been with a majority for long enough to have all records.
   * @param reachedMs that of the cleaning; 0 without a majority
   */
  at(reachedMs: number): Pick<Cleaning, 'nowMs' | 'stateOf' | 'generationOf' | 'onForgotten'> {
    const { stateOf, generationOf, logger, nowMs } = this.#components
    this.#sinceMs = reachedMs === 0 ? undefined : (this.#sinceMs ?? reachedMs)
    const ofUnknown = reachedMs - (this.#sinceMs ?? reachedMs) >= COMPLETE_AFTER_MS ? 0 : undefined
    return {
      nowMs: nowMs(),
      stateOf,
      generationOf: (database) => generationOf(database) ?? ofUnknown,
      onForgotten: (fields) =>
        logger.warn(
          'The store has backups of a database that this network does not know. Restore it, or they expire like those of a deleted one',
          fields,
        ),
    }
  }
}
