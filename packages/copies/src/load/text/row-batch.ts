/** Rows that one INSERT takes: the more, the less SQLite has to compile. */
const ROWS_MAX = 100
/** A batch with this many bytes is full. */
const CHARS_MAX = 256 * 1024

interface Row {
  readonly values: string
  readonly offset: number
}

/** Joins INSERTs that differ only in their values. That halves the time. */
export class RowBatch {
  readonly #insert: (sql: string) => void
  #head = ''
  #rows: Row[] = []
  #chars = 0

  constructor(insert: (sql: string) => void) {
    this.#insert = insert
  }

  add(head: string, row: Row): void {
    if (head !== this.#head || this.#rows.length >= ROWS_MAX || this.#chars > CHARS_MAX) this.flush()
    this.#head = head
    this.#rows.push(row)
    this.#chars += row.values.length
  }

  /** @throws StatementFailure of the one INSERT that failed */
  flush(): void {
    const rows = this.#rows
    this.#rows = []
    this.#chars = 0
    if (rows.length === 0) return
    try {
      this.#insert(`${this.#head}${rows.map(({ values }) => values).join(',')}`)
    } catch (error) {
      // SQLite undid the whole statement. Running the rows one by one finds the row that failed.
      for (const { values, offset } of rows) at(offset, () => this.#insert(`${this.#head}${values}`))
      throw error
    }
  }
}

/** An error in one statement of a text, with the position where it begins. */
export class StatementFailure extends Error {
  override readonly name = 'StatementFailure'
  readonly offset: number

  constructor(offset: number, cause: unknown) {
    super('a statement failed', { cause })
    this.offset = offset
  }
}

/** Runs code for the statement at this offset, and adds the offset to its error. @throws StatementFailure */
export const at = (offset: number, run: () => void): void => {
  try {
    run()
  } catch (cause) {
    throw cause instanceof StatementFailure ? cause : new StatementFailure(offset, cause)
  }
}
