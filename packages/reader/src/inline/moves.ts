/**
 * Why a read moves from the calling process to a reader process.
 * - `budget`: it took too long, or loading its schema or compiling it did.
 * - `new`: its text has subqueries or its schema has views, and no reader process has compiled it quickly yet.
 * - `function`: it calls a function that may take long, or uses a virtual table.
 * - `size`: its text, one of its values or its result is large.
 * - `statement`: it is a PRAGMA or an EXPLAIN, or it was rewritten.
 * - `error`: it fails. The reader process reports the error.
 * - `file`: rqlited is changing the file, or the file is not in UTF-8.
 * - `damaged`: the file of a sleeper does not match its checksum. No process may read it.
 */
export type MoveReason = 'budget' | 'new' | 'function' | 'size' | 'statement' | 'error' | 'file' | 'damaged'

/** At least one in so many reads of a text is tried again. A new index can make it quick. */
const SKIPS_MAX = 64

/** Remembers that reads have moved. Each further move in a row doubles the number of reads that move without a try. */
export class Moves {
  #reason: MoveReason = 'budget'
  #skips = 0
  #nextSkips = 0

  /** Why this read should not be tried, if it should not. */
  skip(): MoveReason | undefined {
    if (this.#skips === 0) return undefined
    this.#skips -= 1
    return this.#reason
  }

  onMoved(reason: MoveReason): MoveReason {
    this.#reason = reason
    this.#skips = this.#nextSkips
    this.#nextSkips = Math.min(SKIPS_MAX, 2 * this.#nextSkips || 1)
    return reason
  }

  onAnswered(): void {
    this.#nextSkips = 0
  }
}
