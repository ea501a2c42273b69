import type { DbClusterError } from '@dbcluster/protocol'
import { otherDefinitionsIn, otherTriggersIn, type SchemaRow, shortageIn } from '@dbcluster/sql'

/** How many random bytes a statement gets in its first attempt. The number is small, because most statements change few rows. */
const FIRST_BYTES = 1024
/** The limit for the random bytes that all statements of a request together get while their real need is unknown. */
const GUESS_MAX_BYTES = 2 * 1024 * 1024

/**
 * What failed attempts have revealed about a statement. The rewriter must guess how many rows need random values, and how earlier statements
 * have changed a trigger or table. A wrong guess fails equally on all replicas, and its error message contains the right value.
 */
export class RetryHints {
  /** How many rows need random values. A statement can have several sets of such rows, and the key is the number of the set. */
  readonly randomNeeds = new Map<number, number>()
  /** The estimate of random bytes for sets of rows that are not in `randomNeeds`. It never shrinks, so a statement that succeeded once succeeds again. */
  randomGuessBytes = 0
  triggers: readonly SchemaRow[] | undefined
  /** The schema rows of the table whose column the statement alters, and of that table's indexes and triggers. */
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
   * Raises this statement's estimate of random bytes with each failure in the request, so that the request does not need one attempt per statement.
   * @param statements the number of statements in the request that need random values
   */
  guess(failures: number, statements: number): void {
    const bytes = Math.min(FIRST_BYTES * 4 ** failures, GUESS_MAX_BYTES / statements)
    this.randomGuessBytes = Math.max(this.randomGuessBytes, bytes)
  }
}
