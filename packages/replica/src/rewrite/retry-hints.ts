import type { DbClusterError } from '@dbcluster/protocol'
import { otherDefinitionsIn, otherTriggersIn, type SchemaRow, shortageIn } from '@dbcluster/sql'

/** How many random bytes a statement gets in its first attempt. The number is small, because most statements change few rows. */
const FIRST_BYTES = 1024
/** The most random bytes that {@link RetryHints.guess} estimates for all statements of a request together. */
const GUESS_MAX_BYTES = 2 * 1024 * 1024

/**
 * Corrections to the rewriter's guesses about a statement, for the next attempt. The rewriter guesses how many rows need random values,
 * and how the request's earlier statements have changed triggers or tables.
 * A wrong guess makes the statement fail on all replicas, with the correct value in the error message.
 */
export class RetryHints {
  /** How many rows need random values, as reported by failed attempts. The key identifies a source of rows in the statement, such as a subquery. */
  readonly randomNeeds = new Map<number, number>()
  /** How many random bytes to supply if `randomNeeds` has no row count. The number never shrinks, so that a retry never gets fewer bytes. */
  randomGuessBytes = 0
  triggers: readonly SchemaRow[] | undefined
  /** For a statement that alters a column: the `sqlite_schema` rows of the table, its indexes and its triggers. */
  definitions: readonly SchemaRow[] | undefined

  /** Stores the hint that an error message contains. @returns whether there was a new hint */
  learn({ message }: DbClusterError): boolean {
    const shortage = shortageIn(message)
    if (shortage !== undefined && shortage.rows > (this.randomNeeds.get(shortage.numbering) ?? 0)) {
      this.randomNeeds.set(shortage.numbering, shortage.rows)
      return true
    }
    const definitions = otherDefinitionsIn(message)
    if (definitions !== undefined && JSON.stringify(definitions) !== JSON.stringify(this.definitions)) {
      this.definitions = definitions
      return true
    }
    const triggers = otherTriggersIn(message)
    if (triggers === undefined || JSON.stringify(triggers) === JSON.stringify(this.triggers)) return false
    this.triggers = triggers
    return true
  }

  /**
   * Estimates how many random bytes this statement needs. A wrong guess for any statement raises the estimates for the whole request.
   * Otherwise each statement with too few bytes would cost a separate retry.
   * @param statements the number of statements in the request that need random values
   */
  guess(failures: number, statements: number): void {
    const bytes = Math.min(FIRST_BYTES * 4 ** failures, GUESS_MAX_BYTES / statements)
    this.randomGuessBytes = Math.max(this.randomGuessBytes, bytes)
  }
}
