import { DbClusterError, needsApostrophe } from '@dbcluster/protocol'
import { chained, quoteIdentifier } from '@dbcluster/sql'
import { type Database, firstValue } from '../open-database.js'
import { isOwnTable } from '../schema/internal-tables.js'
import type { Output } from './output.js'
import { rowTexts } from './row-texts.js'
import { tableShape } from './table-shape.js'

/** A view may have no end. Its CSV may be this large, plus eight times the size of the database. */
const VIEW_BASE_BYTES = 128 * 1024 * 1024

/**
 * Writes the rows of one table or view as CSV (RFC 4180). Texts are in quotes, numbers are not; NULL is an empty field, and
 * blobs are hexadecimal digits. The form for spreadsheets begins with a byte order mark, without which Excel does not read UTF-8. It has
 * an apostrophe before each text that a spreadsheet would change, and blobs as SQL has them.
 */
export const writeCsv = (
  database: Database,
  { table, spreadsheet }: { readonly table: string | undefined; readonly spreadsheet: boolean },
  output: Output,
): void => {
  if (table === undefined) {
    throw new DbClusterError('INVALID_VALUE', 'CSV holds one table, and none is named', { hint: 'name a table' })
  }
  // A view may read the clock through a PRAGMA function. The reader runs the same views, and trusts them too.
  database.exec('PRAGMA trusted_schema = ON')
  const shape = isOwnTable(table) ? undefined : tableShape(database, table)
  if (shape === undefined) {
    throw new DbClusterError('TABLE_NOT_FOUND', `there is no table ${JSON.stringify(table)}`, {
      hint: 'SELECT name FROM sqlite_schema lists the tables',
    })
  }
  const write = (rows: Uint8Array): void => output.write(spreadsheet ? withApostrophes(rows) : rows)
  if (spreadsheet) output.write('\ufeff')
  write(Buffer.from(`${shape.visible.map(quoteIdentifier).join(',')}\r\n`))
  const fields = shape.visible.map((column) => fieldOf(quoteIdentifier(column), spreadsheet))
  const size = firstValue(database, 'SELECT page_count * page_size FROM pragma_page_count, pragma_page_size')
  const maxBytes = shape.isView ? VIEW_BASE_BYTES + 8 * Number(size) : Number.POSITIVE_INFINITY
  for (const text of rowTexts(database, shape, `${chained(fields, `||','||`)}||char(13, 10)`)) {
    write(text)
    if (output.bytes <= maxBytes) continue
    throw new DbClusterError(
      'RESULT_TOO_LARGE',
      `the view ${JSON.stringify(table)} gives more than ${maxBytes} bytes`,
      {
        hint: 'export its tables, or a view with fewer rows',
      },
    )
  }
}

/** The quotes around an empty blob tell it from NULL. */
const fieldOf = (column: string, spreadsheet: boolean): string =>
  `CASE typeof(${column}) WHEN 'null' THEN '' ` +
  `WHEN 'blob' THEN ${spreadsheet ? `'x'||substr(quote(${column}), 2)` : `iif(length(${column}), hex(${column}), '""')`} ` +
  `WHEN 'text' THEN '"'||replace(${column},'"','""')||'"' ELSE quote(${column}) END`

/** Of whole rows. Between quotes, every second piece is text. A piece that follows an empty piece goes on behind a doubled quote. */
const withApostrophes = (rows: Uint8Array): string => {
  const pieces = Buffer.from(rows).toString().split('"')
  const isGuarded = (piece: string, at: number): boolean =>
    at % 2 === 1 && (at === 1 || pieces[at - 1] !== '') && needsApostrophe(pieces[at + 1] === '' ? `${piece}"` : piece)
  return pieces.map((piece, at) => (isGuarded(piece, at) ? `'${piece}` : piece)).join('"')
}
