import type { DbClusterError } from '@dbcluster/protocol'
import {
  otherDefinitionsIn,
  otherTriggersIn,
  POOL_NUMBERING,
  type PoolNeed,
  RANDOM_ROWS_MAX_BYTES,
  type SchemaRow,
  shortageIn,
} from '@dbcluster/sql'

/** How many random bytes a statement gets in its first attempt. The number is small, because most statements change few rows. */
const FIRST_BYTES = 1024
/** The first pool has values for so many rows of each call. */
const FIRST_POOL_ROWS = 4
/** The upper limit of the estimates from {@link RetryHints.guess}, summed over all statements of a request. */
const GUESS_MAX_BYTES = 2 * 1024 * 1024

/**
 * Stores what failed attempts have revealed about a statement, so that the next attempt can rewrite it correctly.
 * The rewriter must guess how many rows need random values, and what the schema is after the request's earlier statements.
 * If a guess is wrong, the statement fails on all replicas, and the error message contains the correct value.
 */
export class RetryHints {
  /** Maps each row source in the statement, such as a subquery, to the number of its rows that need random values. Learned from failed attempts. */
  readonly randomNeeds = new Map<number, number>()
  /** The estimated number of random bytes that the statement needs. It is used until a failed attempt reveals the row count, and never decreases. */
  randomGuessBytes = 0
  triggers: readonly SchemaRow[] | undefined
  /** For a statement that alters a column: the `sqlite_schema` rows of the table, its indexes and its triggers. */
  definitions: readonly SchemaRow[] | undefined

  #pool = { bytes: 0, wantedBytes: 0, isLargest: false }

  /** Stores the hint that an error message contains. @returns whether there was a new hint */
  learn({ message }: DbClusterError): boolean {
    const shortage = shortageIn(message)
    if (shortage?.numbering === POOL_NUMBERING) {
      // A trigger cannot know how many values its later firings need.
      this.#pool.wantedBytes = 4 * this.#pool.bytes
      return !this.#pool.isLargest
    }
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
   * Updates `randomGuessBytes`, the estimate of how many random bytes this statement needs.
   * @param failures how often the whole request has failed. A failure raises every statement's estimate, so that the statements do not fail in turn
   * @param statements how many of the request's statements need random values
   */
  guess(failures: number, statements: number): void {
    const bytes = Math.min(FIRST_BYTES * 4 ** failures, GUESS_MAX_BYTES / statements)
    this.randomGuessBytes = Math.max(this.randomGuessBytes, bytes)
  }

  /** The size of the statement's pool. Most statements fire a trigger once, so the estimate counts only after a failure. */
  poolBytes({ calls, bytes: valueBytes }: PoolNeed, failures: number): number {
    const { wantedBytes } = this.#pool
    const wanted = Math.max(FIRST_POOL_ROWS * calls * valueBytes, failures > 0 ? this.randomGuessBytes : 0, wantedBytes)
    const bytes = valueBytes * Math.floor(Math.min(wanted, RANDOM_ROWS_MAX_BYTES) / valueBytes)
    this.#pool = { bytes, wantedBytes, isLargest: wanted >= RANDOM_ROWS_MAX_BYTES }
    return bytes
  }
}
