import type { DbClusterError } from '@dbcluster/protocol'
import { otherDefinitionsIn, otherTriggersIn, type SchemaRow, shortageIn } from '@dbcluster/sql'

/** Random bytes for the rows of a statement at first. Few, since most statements change few rows. */
const FIRST_BYTES = 1024
/** What the statements of a request get together before each has shown what it needs. */
const GUESS_MAX_BYTES = 2 * 1024 * 1024

/**
 * What failed attempts have shown about a statement. The node cannot know how many rows need random values, or how SQLite has
 * changed a trigger or table in an earlier statement. A wrong guess fails on all replicas alike, and its error says what is right.
 */
export class Lessons {
  /** Rows that need random values, by numbering. */
  readonly randomNeeds = new Map<number, number>()
  /** Random bytes for the other numberings. It never falls, so that a statement which has run once runs again. */
  randomGuessBytes = 0
  triggers: readonly SchemaRow[] | undefined
  /** The table whose column it alters, with its indexes and triggers. */
  definitions: readonly SchemaRow[] | undefined

  /** @returns whether the error shows something new */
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
   * Guesses higher with each failure of the request, so that it does not need an attempt for each of its statements.
   * @param statements how many of the request have random values
   */
  guess(failures: number, statements: number): void {
    const bytes = Math.min(FIRST_BYTES * 4 ** failures, GUESS_MAX_BYTES / statements)
    this.randomGuessBytes = Math.max(this.randomGuessBytes, bytes)
  }
}
