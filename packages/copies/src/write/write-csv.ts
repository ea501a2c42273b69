import { DbClusterError } from '@dbcluster/protocol'
import { quoteIdentifier } from '@dbcluster/sql'
import { type Database, firstValue } from '../open-database.js'
import { isOwnTable } from '../schema/internal-tables.js'
import type { Output } from './output.js'
import { rowTexts } from './row-texts.js'
import { tableShape } from './table-shape.js'

/** A view may have no end. Its CSV may be this large, plus eight times the size of the database. */
const VIEW_BASE_BYTES = 128 * 1024 * 1024

/**
 * Writes the rows of one table or view as CSV (RFC 4180). Texts are in quotes, numbers are not; NULL is an empty field, and
 * blobs are hexadecimal digits.
 */
export const writeCsv = (database: Database, table: string | undefined, output: Output): void => {
  if (table === undefined) {
    throw new DbClusterError('INVALID_VALUE', 'CSV holds one table, and none is named', { hint: 'name a table' })
  }
  const shape = isOwnTable(table) ? undefined : tableShape(database, table)
  if (shape === undefined) {
    throw new DbClusterError('TABLE_NOT_FOUND', `there is no table ${JSON.stringify(table)}`, {
      hint: 'SELECT name FROM sqlite_schema lists the tables',
    })
  }
  output.write(`${shape.visible.map(quoteIdentifier).join(',')}\r\n`)
  const fields = shape.visible.map((column) => fieldOf(quoteIdentifier(column))).join(`||','||`)
  const size = firstValue(database, 'SELECT page_count * page_size FROM pragma_page_count, pragma_page_size')
  const maxBytes = shape.isView ? VIEW_BASE_BYTES + 8 * Number(size) : Number.POSITIVE_INFINITY
  for (const text of rowTexts(database, shape, `${fields}||char(13, 10)`)) {
    output.write(text)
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

const fieldOf = (column: string): string =>
  `CASE typeof(${column}) WHEN 'null' THEN '' WHEN 'blob' THEN hex(${column}) ` +
  `WHEN 'text' THEN '"'||replace(${column},'"','""')||'"' ELSE quote(${column}) END`
