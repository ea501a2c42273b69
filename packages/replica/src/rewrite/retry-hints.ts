import type { DbClusterError } from '@dbcluster/protocol'
import { otherDefinitionsIn, otherTriggersIn, type SchemaRow, shortageIn } from '@dbcluster/sql'

/** How many random bytes a statement gets in its first attempt. The number is small, because most statements change few rows. */
const FIRST_BYTES = 1024
/** Caps the estimates of {@link RetryHints.guess}. The statements of a request share this many random bytes. */
const GUESS_MAX_BYTES = 2 * 1024 * 1024

/**
 * What failed attempts have revealed about a statement. The rewriter must guess how many rows need random values, and how earlier statements
 * have changed a trigger or table. A wrong guess fails equally on all replicas, and its error message contains the right value.
 */
export class RetryHints {
  /** How many rows need random values, as reported by failed attempts. A statement can have several row sets, so the key is the id of the set. */
  readonly randomNeeds = new Map<number, number>()
  /** How many random bytes to supply where `randomNeeds` has no row count. It never shrinks, so a retry cannot break a statement that had enough. */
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
   * Estimates how many random bytes this statement needs. The estimate grows with each wrong guess in the request, even for another statement.
   * Otherwise each statement with too few bytes would cost a retry of its own.
   * @param statements the number of statements in the request that need random values
   */
  guess(failures: number, statements: number): void {
    const bytes = Math.min(FIRST_BYTES * 4 ** failures, GUESS_MAX_BYTES / statements)
    this.randomGuessBytes = Math.max(this.randomGuessBytes, bytes)
  }
}
