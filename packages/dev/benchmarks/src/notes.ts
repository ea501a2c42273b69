import { randomBytes } from 'node:crypto'

/** Four rows fill a page of 4,096 bytes. */
const ROW_BYTES = 1_024
const CONTENT_LENGTH = 1_000
const ROWS_PER_STATEMENT = 100
const AUTHORS = 9_973

/** The columns of the large table `notes`. */
export const NOTE_COLUMNS = 'id INTEGER PRIMARY KEY, author INTEGER NOT NULL, content TEXT NOT NULL'
/** True for an undamaged row. Its content begins and ends with its id. */
export const IS_INTACT = `author = id % ${AUTHORS} AND length(content) = ${CONTENT_LENGTH}
  AND CAST(content AS INTEGER) = id AND substr(content, -length(id)) = CAST(id AS TEXT)`

/** The rows of `notes` that make a database of this size. */
export const noteCount = (megabytes: number): number => Math.ceil((megabytes * 1e6) / ROW_BYTES)

/** SQL text for an import: the given statements, and the table `notes`. Its random contents compress to three quarters. */
export async function* notesScript(megabytes: number, statements: readonly string[]): AsyncGenerator<Uint8Array> {
  yield Buffer.from([...statements, `CREATE TABLE notes (${NOTE_COLUMNS})`, ''].join(';\n'))
  const count = noteCount(megabytes)
  for (let done = 0; done < count; done += ROWS_PER_STATEMENT) {
    const letters = randomBytes(0.75 * CONTENT_LENGTH * ROWS_PER_STATEMENT).toString('base64')
    const rows = Array.from({ length: Math.min(ROWS_PER_STATEMENT, count - done) }, (_, at) => {
      const id = done + at + 1
      const middle = letters.slice(at * CONTENT_LENGTH + `${id}  ${id}`.length, (at + 1) * CONTENT_LENGTH)
      return `(${id},${id % AUTHORS},'${id} ${middle} ${id}')`
    })
    yield Buffer.from(`INSERT INTO notes VALUES ${rows.join(',')};\n`)
  }
}
