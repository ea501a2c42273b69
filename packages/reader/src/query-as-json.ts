/** SQLite's bound on arguments of a function is 1,000, and an object needs two for each column. */
const COLUMNS_MAX = 500

/** What can stand in a `WITH`. PRAGMA and EXPLAIN cannot. */
const QUERY = /^(?:select|with|values)\b/i

/**
 * Shorter rows and texts are counted only when the result is complete, because a call of JavaScript takes longer than such a row.
 * The 100,000 rows that a result can have thus exceed its limit by at most 13 MB.
 */
const CHARGED_ROW_BYTES = 128
const CHARGED_TEXT_BYTES = 4_096

/** Names of the functions that the connection must have. The last two give an empty text. */
export const FUNCTIONS = {
  write: '_dbcluster_json',
  chargeText: '_dbcluster_text',
  chargeRow: '_dbcluster_row',
} as const

/** A query whose result is written as JSON. */
export interface JsonQuery {
  readonly columns: readonly string[]
  /** Rows at most, and one more, which shows that there are too many. */
  readonly rowsMax: number
  /** Whether the rows come as objects too. */
  readonly withObjects: boolean
}

/**
 * Makes SQLite write all rows of a query as JSON. The new query gives one row: the number of rows, the arrays, and the objects.
 * Both lists lack their brackets, and are NULL without rows. This takes a fraction of the time that the binding needs for the values.
 *
 * The query becomes a subquery, and SQLite gives each column of a subquery one affinity. If that is REAL, integers become reals:
 * those of `SELECT price … UNION ALL SELECT id …`, for example. See {@link mayBeRoundedInteger}.
 * @returns undefined where that is not possible
 */
export const queryAsJson = (sql: string, { columns, rowsMax, withObjects }: JsonQuery): string | undefined => {
  if (!QUERY.test(sql) || columns.length === 0 || columns.length > COLUMNS_MAX) return undefined
  let table = '_dbc'
  while (sql.toLowerCase().includes(table)) table += '_'
  const values = columns.map((_, at) => writtenValue(`c${at}`))
  const object = fieldsOf(columns).map(([name, at]) => `'${name.replaceAll("'", "''")}',${values[at]}`)
  // A limit keeps SQLite from computing an expression again wherever its column stands.
  const limit = `LIMIT ${rowsMax + 1}`
  const written = `json_array(${values}) AS a${withObjects ? `,json_object(${object}) AS o` : ''}`
  return (
    `WITH ${table}(${columns.map((_, at) => `c${at}`)}) AS (${sql}\n) ` +
    // Unlike json_group_array, group_concat does not grow beyond the connection's limit on the length of a value.
    `SELECT count(*),group_concat(a)${withObjects ? ',group_concat(o)' : ''} ` +
    `FROM (SELECT ${written} FROM (SELECT * FROM ${table} ${limit}) ${limit}) ` +
    `WHERE octet_length(a)<${CHARGED_ROW_BYTES} OR ${FUNCTIONS.chargeRow}(length(a))=''`
  )
}

/** Whether a value that {@link queryAsJson} gives may be an integer that lost digits. Smaller integers are the same JSON as their reals. */
export const mayBeRoundedInteger = (value: unknown): boolean =>
  typeof value === 'number' && Math.abs(value) >= 2 ** 53 && Math.abs(value) <= 2 ** 63

/** The name and column number of each field of a row as an object. Of columns that share a name the last one wins, as in an object literal. */
export const fieldsOf = (columns: readonly string[]): readonly (readonly [string, number])[] => [
  ...new Map(columns.map((name, at) => [name, at])),
]

/** Without `||`, a text that a JSON function made would be taken for JSON and not for a text. */
const writtenValue = (column: string): string => {
  const bytes = `octet_length(${column})`
  const exactly = `json(${FUNCTIONS.write}(${column}))`
  return (
    `CASE typeof(${column}) WHEN 'text' THEN ${column}||iif(${bytes}<${CHARGED_TEXT_BYTES},'',${FUNCTIONS.chargeText}(${bytes})) ` +
    `WHEN 'real' THEN ${exactly} WHEN 'blob' THEN ${exactly} ELSE ${column} END`
  )
}
