import { DbClusterError, type ImportFormat, type ImportSettings } from '@dbcluster/protocol'
import { refuseForeignFile } from '../text/foreign-file.js'

/** A line that begins a statement. `Create date` and `Begin;End` are names of columns. */
const STATEMENT =
  /^[ \t]*(?:CREATE\s+(?:\w+\s+)?(?:TABLE|INDEX|VIEW|TRIGGER)\b|(?:INSERT(?:\s+OR\s+\w+)?|REPLACE)\s+INTO\b|PRAGMA\s+\w|(?:DROP|ALTER)\s+TABLE\b|BEGIN(?:\s+\w+){0,2}\s*;\s*$)/im
/** A first line that only SQL has: a comment, a command of sqlite3, a query, or a statement with a mistyped keyword. */
const FIRST_LINE = /^\s*(?:$|--|\/\*|\.dbconfig|SELECT\s[^;]*;|[^\r\n]*\)\s*;[ \t]*(?:[\r\n]|$))/i
/** Statements without an object. Others may follow them in the same line. */
const OPENING = /^(?:\s*(?:(?:BEGIN|COMMIT|END|ANALYZE|VACUUM|REINDEX)(?:\s+\w+){0,2}\s*)?;)+/i
/** A line with a separator; or the name of the only column, and no end of a statement below it. */
const ROWS = /[,;\t|].*[\r\n]|^\S+[\r\n]+\S[^;]*$/

/**
 * Whether a text is SQL or CSV. Unless the user says so, a text is CSV if it has no sign of SQL, and has rows.
 * @throws DbClusterError `FILE_INVALID` for other formats; `INVALID_REQUEST` for settings that SQL has no use for
 */
export const textFormat = (path: string, { format, encoding: _, ...ofCsv }: ImportSettings): ImportFormat => {
  // A no-break space must not hide a keyword. The head has one character for each byte.
  const head = refuseForeignFile(path).replace(
    /(?<=CREATE|INSERT|ALTER|DROP|PRAGMA|BEGIN|^)(?:\xc2?\xa0|\xe2\x80[\x80-\x8b\xaf])+/gim,
    ' ',
  )
  const given = Object.entries(ofCsv).flatMap(([name, value]) => (value === undefined ? [] : [name]))
  // A field in quotes may hold SQL.
  const rest = head.replace(OPENING, '')
  const isSql = FIRST_LINE.test(rest) || [head, rest].some((text) => STATEMENT.test(text.replace(/"[^"]*"?/g, '""')))
  const found = format ?? (!isSql && (given.length > 0 || ROWS.test(head)) ? 'csv' : 'sql')
  if (found === 'csv' || given.length === 0) return found
  throw new DbClusterError('INVALID_REQUEST', `the file is SQL text, and only CSV takes ${given.join(' and ')}`, {
    hint: 'leave that out; or, if the file is CSV, say so: format=csv, --format csv',
  })
}
