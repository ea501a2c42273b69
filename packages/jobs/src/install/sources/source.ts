import type { JobContext, Stage } from '../../work.js'
import type { SourceFacts } from '../plan.js'

/** Describes the SQLite file that a `Source` has written. */
export interface Fetched extends Pick<SourceFacts, 'settings' | 'foreignKeys'> {
  /** Fields for the result of the job. */
  readonly report: Omit<Stage, 'phase'>
  /** Indexes whose entries another SQLite may compute differently. */
  readonly computedIndexes?: readonly string[] | undefined
}

/** Writes the initial SQLite file of a new database to the path `to`. A source knows nothing about the target. */
export type Source = (to: string, job: JobContext) => Promise<Fetched>
