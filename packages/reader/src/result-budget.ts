import type { JsonRows } from '@dbcluster/protocol'
import { ReadFailure } from './read-failure.js'
import type { ResultLimits } from './types.js'

/** What a column's name and type take beside their characters. */
const COLUMN_BYTES = 8

/** What is left of the limits of one request, which all its statements share. */
export class ResultBudget {
  readonly #limits: ResultLimits
  #rows = 0
  #bytes = 0

  constructor(limits: ResultLimits) {
    this.#limits = limits
  }

  /**
   * Runs one read, which stops collecting rows when the bytes that are left are used up.
   * @throws ReadFailure `rows`, `bytes`
   */
  spend(read: (limits: ResultLimits) => JsonRows): JsonRows {
    const { rowsMax, bytesMax } = this.#limits
    // The limit of rows is part of a prepared statement, so it stays the same.
    const result = read({ rowsMax, bytesMax: bytesMax - this.#bytes })
    this.#rows += result.count
    this.#bytes += result.columns.reduce((sum, name) => sum + name.length + COLUMN_BYTES, bytesOf(result.rows))
    if (this.#rows > rowsMax) throw new ReadFailure('rows', `more than ${rowsMax} rows`)
    return result
  }
}

const BLOB = '{"$blob":"'

/** A blob counts with its own bytes, as it does in the limit of one statement. Base64 has four characters for three. */
const bytesOf = (rows: string): number => {
  let base64 = 0
  for (let at = rows.indexOf(BLOB); at >= 0; at = rows.indexOf(BLOB, at + 1)) {
    base64 += rows.indexOf('"', at + BLOB.length) - at - BLOB.length
  }
  return Math.ceil(rows.length - base64 / 4)
}
