import type { JobContext, Stage } from '../../work.js'
import type { SourceFacts } from '../plan.js'

/** Describes the SQLite file that a `Source` has written. */
export interface Fetched extends Pick<SourceFacts, 'settings' | 'foreignKeys' | 'beginsLife'> {
  /** The data is from the present life of the target. */
  readonly continuesLife?: true
  /** With `beginsLife`: the generation of the target's name that the data has come from. */
  readonly resumes?: number | undefined
  /** Of a database from another network: JWTs from before this time are those of an earlier owner of its name. */
  readonly earlierEndMs?: number | undefined
  /** Fields for the result of the job. */
  readonly report: Omit<Stage, 'phase'>
  /** Of a past state: its generation, or 0 if it is from another network. */
  readonly generation?: number
  /** Whether rqlited is known to open the file. Otherwise one rqlited checks that first. */
  readonly isChecked?: boolean | undefined
  /** The indexes to rebuild after the database is created, because rqlited's version of SQLite may compute their entries differently. */
  readonly computedIndexes?: readonly string[] | undefined
}

/** A function that writes the initial SQLite file of a new database to the path `to`. It need not know which database will use the file. */
export type Source = (to: string, job: JobContext) => Promise<Fetched>
