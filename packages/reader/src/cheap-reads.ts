/** Runs a query about the schema or a plan, and returns its rows. */
export type RunQuery = (sql: string) => readonly (readonly unknown[])[]

/**
 * Why a statement takes microseconds: it reads one row by its key, or it passes once over a table. The latter holds while the
 * table is small ({@link isSmall}).
 */
export type Cheapness = { readonly kind: 'lookup' } | { readonly kind: 'pass'; readonly table: string }

const NAME = '(?:[a-z_][\\w$]*|"[^"]+"|`[^`]+`|\\[[^\\]]+\\])'
const COLUMN = `(?:${NAME}\\.)?${NAME}`
const VALUE = `(?:\\?\\d*|[:@$]\\w+|-?\\d+|'[^']*')`
const RESULT = `(?:(?:${NAME}\\.)?\\*|count\\(\\*\\)(?:\\s+as\\s+${NAME})?|${COLUMN}(?:\\s+as\\s+${NAME})?)`
const CONDITION = `${COLUMN}\\s*(?:=|<>|!=|<=|>=|<|>)\\s*${VALUE}`
const ORDER = `${COLUMN}(?:\\s+(?:asc|desc))?`

/**
 * `SELECT columns FROM table WHERE column = value AND … ORDER BY column LIMIT n`. It has no expression that can be
 * slow.
 */
const SHAPE = new RegExp(
  `^select\\s+${RESULT}(?:\\s*,\\s*${RESULT})*\\s+from\\s+(${NAME})(?:\\s+(?:as\\s+)?(?!where|order|limit)${NAME})?` +
    `(?:\\s+where\\s+\\(?\\s*${CONDITION}(?:\\s+and\\s+${CONDITION})*\\s*\\)?)?` +
    `(?:\\s+order\\s+by\\s+${ORDER}(?:\\s*,\\s*${ORDER})*)?(?:\\s+limit\\s+${VALUE}(?:\\s+offset\\s+${VALUE})?)?$`,
  'i',
)
/** Longer statements are never cheap. This limits the time of the regular expression. */
const SQL_MAX_CHARS = 2_000

/** What `EXPLAIN QUERY PLAN` prints for a read by key. An index must also be unique and fully used. */
const BY_ROWID = /^SEARCH .* USING INTEGER PRIMARY KEY \(rowid=\?\)$/
const BY_INDEX = /^SEARCH .* USING (?:COVERING )?INDEX (.+) \(([^()]+)\)$/

/**
 * Why a statement is certain to be cheap, or undefined. A cheap statement may run in a process that serves other
 * requests.
 */
export const cheapnessOf = (sql: string, query: RunQuery): Cheapness | undefined => {
  const table = simpleTableOf(sql)
  if (table === undefined || !hasStoredColumnsOnly(unquoted(table), query)) return undefined
  const [step, ...others] = query(`EXPLAIN QUERY PLAN ${sql}`).map((row) => String(row[3]))
  const isLookup = step !== undefined && others.length === 0 && (BY_ROWID.test(step) || isByWholeIndex(step, query))
  return isLookup ? { kind: 'lookup' } : { kind: 'pass', table: unquoted(table) }
}

/** The table of a statement that has the shape of a cheap read. */
export const simpleTableOf = (sql: string): string | undefined =>
  sql.length > SQL_MAX_CHARS ? undefined : SHAPE.exec(sql)?.[1]

/** Limits of a small table. The file's size counts too, because one row may be large. */
const SMALL_ROWS = 2_000
const SMALL_FILE_BYTES = 8 * 1024 * 1024

/** Whether one pass over a table takes less than about a tenth of a millisecond. */
export const isSmall = (table: string, query: RunQuery): boolean => {
  const [size] = query('SELECT page_count * page_size FROM pragma_page_count, pragma_page_size')
  if (Number(size?.[0]) > SMALL_FILE_BYTES) return false
  const [rows] = query(`SELECT count(*) FROM (SELECT 1 FROM "${table.replaceAll('"', '""')}" LIMIT ${SMALL_ROWS + 1})`)
  return Number(rows?.[0]) <= SMALL_ROWS
}

const isByWholeIndex = (step: string, query: RunQuery): boolean => {
  const [, index, terms] = BY_INDEX.exec(step) ?? []
  if (index === undefined || terms === undefined || !/^[^<>]*$/.test(terms)) return false
  const [found] = query(
    `SELECT l."unique", (SELECT count(*) FROM pragma_index_info(l.name)) FROM sqlite_schema AS s, ` +
      `pragma_index_list(s.tbl_name) AS l WHERE s.type = 'index' AND s.name = ${quoted(index)} AND l.name = s.name`,
  )
  return found !== undefined && found[0] === 1 && found[1] === terms.split(' AND ').length
}

/** A view, a virtual table or a generated column may compute anything. */
const hasStoredColumnsOnly = (table: string, query: RunQuery): boolean => {
  const [found] = query(
    `SELECT (SELECT max(hidden) FROM pragma_table_xinfo(s.name)) FROM sqlite_schema AS s ` +
      `WHERE s.type = 'table' AND s.rootpage > 0 AND lower(s.name) = lower(${quoted(table)})`,
  )
  return found !== undefined && found[0] === 0
}

const unquoted = (name: string): string => (/^["`[]/.test(name) ? name.slice(1, -1) : name)

const quoted = (text: string): string => `'${text.replaceAll("'", "''")}'`
