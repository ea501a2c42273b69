import { DbClusterError, type ImportFormat, type ImportSettings } from '@dbcluster/protocol'
import { refuseForeignFile } from '../text/foreign-file.js'

/** A line that begins a statement. `Create date` and `Begin;End` are names of columns. */
const STATEMENT =
  /^[ \t]*(?:CREATE\s+(?:\w+\s+)?(?:TABLE|INDEX|VIEW|TRIGGER)\s|(?:INSERT(?:\s+OR\s+\w+)?|REPLACE)\s+INTO\b|PRAGMA\s+\w|(?:DROP|ALTER)\s+TABLE\s|BEGIN(?:\s+\w+){0,2}\s*;\s*$)/im
/** A first line that only SQL has: a comment, a command of sqlite3, a query, or a statement with a mistyped keyword. */
const FIRST_LINE = /^\s*(?:--|\/\*|\.dbconfig|SELECT\s|[^\r\n]*\)\s*;[ \t]*(?:[\r\n]|$))/i

/**
 * Whether a text is SQL or CSV. Unless the user says so, a text is CSV if it has no sign of SQL, and a line with a separator.
 * @throws DbClusterError `FILE_INVALID` for other formats; `INVALID_REQUEST` for settings that SQL has no use for
 */
export const textFormat = (path: string, { format, encoding: _, ...ofCsv }: ImportSettings): ImportFormat => {
  const head = refuseForeignFile(path)
  const given = Object.entries(ofCsv).flatMap(([name, value]) => (value === undefined ? [] : [name]))
  // A field in quotes may hold SQL.
  const isSql = FIRST_LINE.test(head) || STATEMENT.test(head.replace(/"[^"]*"?/g, '""'))
  const found = format ?? (!isSql && (given.length > 0 || /[,;\t|].*[\r\n]/.test(head)) ? 'csv' : 'sql')
  if (found === 'csv' || given.length === 0) return found
  throw new DbClusterError('INVALID_REQUEST', `the file is SQL text, and only CSV takes ${given.join(' and ')}`, {
    hint: 'leave that out; or, if the file is CSV, say so: format=csv, --format csv',
  })
}
