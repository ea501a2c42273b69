import { messageOf } from '../../failure-of.js'
import type { Database } from '../../open-database.js'
import { vectorShadowTables } from '../../schema/vector-indexes.js'
import type { OnNote } from '../../text/line-error.js'
import { StatementFailure } from './row-batch.js'

/** Whether a table can turn out to belong to an index of vectors. */
export const mayBeShadow = (table: string): boolean => /_shadow$/i.test(table)

/**
 * Keeps the failures of rows in tables that the import may leave out: libSQL's VACUUM doubles the keys in such a table. Only the index
 * at the end of a dump shows whether a table is libSQL's.
 */
export class DoubtfulRows {
  /** The first one of each table. */
  readonly #failures = new Map<string, StatementFailure>()

  /** Runs an INSERT into such a table. @param offset its position in the text */
  insert(table: string, offset: number, run: () => void): void {
    try {
      run()
    } catch (error) {
      if (!/^(?:UNIQUE|NOT NULL|CHECK) constraint failed/.test(messageOf(error))) throw error
      if (!this.#failures.has(table)) this.#failures.set(table, new StatementFailure(offset, error))
    }
  }

  /** @throws StatementFailure the first one in a table that stays */
  finish(database: Database, onNote: OnNote): void {
    for (const [table, failure] of this.#failures) {
      if (!vectorShadowTables(database).has(table.toLowerCase())) throw failure
      onNote(`table "${table}": ${messageOf(failure.cause)}. That does no harm, because the table is left out`)
    }
  }
}
