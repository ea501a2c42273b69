import { chained, conversionOf, quoteIdentifier } from '@dbcluster/sql'
import { messageOf } from '../failure-of.js'
import { type Database, firstValue, rowsOf } from '../open-database.js'
import type { OnNote } from '../text/line-error.js'
import { rebuildIndex } from './computed-indexes.js'
import { schemaObjects } from './schema-objects.js'
import type { Finding } from './stored-schema.js'

/*
 * libSQL's ALTER COLUMN changes only the text of a table. Its values keep their old type, its indexes their old order and defaults, and
 * its NULLs stay. SQLite's check reports all that, although no page is broken and no row is lost.
 */

/** What that check says of a value that its column does not take. */
const WRONG_VALUE = /^(NULL|NUMERIC|TEXT|non-[A-Z]+) value in (.+)$/s
/** SQLite's rule for the affinity TEXT (https://sqlite.org/datatype3.html). */
const TEXT_TYPE = /^(?!.*int).*(?:char|clob|text)/is
const CAUSE = "as after libSQL's ALTER COLUMN"

/** What SQLite's check has found. */
export interface Mismatches {
  /** Indexes with other entries than their tables. */
  readonly indexes: ReadonlySet<string>
  /** Its other lines. */
  readonly lines: ReadonlySet<string>
}

interface Column {
  readonly table: string
  readonly name: string
  readonly defaultValue: string | null
  readonly definition: string
  readonly isText: boolean
}

/** Whether a line of the check is about a value that its column does not take. */
export const isWrongValue = (line: string): boolean => WRONG_VALUE.test(line)

/** The statement that mends NULLs in a NOT NULL column. There, SQLite takes `IS NULL` for false without looking. */
export const fillingNulls = (table: string, column: string, value = '…'): string =>
  `UPDATE ${quoteIdentifier(table)} SET ${quoteIdentifier(column)} = ${value} WHERE typeof(${quoteIdentifier(column)}) = 'null'`

/**
 * Makes values and indexes fit their columns, as ALTER COLUMN does here. No trigger fires.
 * @returns what cannot fit. Undefined if ALTER COLUMN does not explain all mismatches: nothing has changed then
 */
export const mendAlteredColumns = (
  database: Database,
  { indexes, lines }: Mismatches,
  onNote: OnNote,
): readonly Finding[] | undefined => {
  const all = allColumns(database)
  const wrong = [...lines].flatMap((line) => {
    const [, kind, name = ''] = WRONG_VALUE.exec(line) ?? []
    const column = all.get(name)
    return column === undefined ? [] : [{ column, isNull: kind === 'NULL' }]
  })
  const unconverted = new Set(wrong.flatMap(({ column, isNull }) => (isNull ? [] : [column])))
  const converted = new Set([...unconverted].map(({ table }) => table))
  const stale = schemaIndexes(database).filter(([name, table]) => indexes.has(name) && !converted.has(table))
  if (wrong.length < lines.size || !stale.every(([name, table]) => hasSameRows(database, name, table))) return undefined
  const nulls = wrong.filter(({ isNull }) => isNull).map(({ column }) => nullsIn(column))
  if (nulls.length > 0) return nulls
  return withoutTriggers(database, () => [
    ...[...converted].flatMap((table) => {
      const columns = [...all.values()].filter((column) => column.table === table)
      for (const column of columns.filter((one) => unconverted.has(one)))
        onNote(`${describeColumn(column)} had values of an old type, ${CAUSE}. They were converted`)
      return convert(database, columns)
    }),
    ...stale.flatMap(([name, table]) =>
      attempt(`index "${name}" on "${table}"`, () => {
        rebuildIndex(database, name)
        onNote(`index "${name}" on "${table}" had an old collation or default, ${CAUSE}. It was built again`)
      }),
    ),
  ])
}

/** The stored columns of ordinary tables, by `table.column` as the check names them. */
const allColumns = (database: Database): ReadonlyMap<string, Column> =>
  new Map(
    rowsOf<[string, string, string, string | null, string]>(
      database,
      `SELECT t.name, c.name, c.type, c.dflt_value, t.sql FROM sqlite_schema AS t, pragma_table_info(t.name) AS c WHERE t.type = 'table' AND t.rootpage > 0`,
    ).map(([table, name, type, defaultValue, definition]) => [
      `${table}.${name}`,
      { table, name, defaultValue, definition, isText: TEXT_TYPE.test(type) },
    ]),
  )

const schemaIndexes = (database: Database): readonly (readonly [name: string, table: string])[] =>
  rowsOf<[string, string]>(database, "SELECT name, tbl_name FROM sqlite_schema WHERE type = 'index'")

const describeColumn = ({ table, name }: Column): string => `column "${name}" of "${table}"`

const nullsIn = (column: Column): Finding => ({
  where: describeColumn(column),
  message: `it is NOT NULL, but rows have NULL, ${CAUSE}`,
  hint: `run ${fillingNulls(column.table, column.name, column.defaultValue ?? undefined)}`,
})

/** Converts all columns of one table. The check does not name each wrong value of a row that has several. */
const convert = (database: Database, columns: readonly Column[]): readonly Finding[] => {
  const lost = columns.flatMap((column) => {
    // This SQLite writes all digits of a REAL, and replicas get its result.
    const value = column.isText
      ? undefined
      : firstValue(database, `${conversionOf(column.definition, column.name).losses} LIMIT 1`)
    const message = `its values have an old type, ${CAUSE}, and its new type would lose digits of ${value}`
    return value === undefined
      ? []
      : [{ where: describeColumn(column), message, hint: 'give it its old type again with ALTER COLUMN' }]
  })
  if (lost.length > 0) return lost
  const name = columns[0]?.table ?? ''
  const table = `main.${quoteIdentifier(name)}`
  const values = columns.map((column) => `${quoteIdentifier(column.name)} = ${quoteIdentifier(column.name)}`)
  return attempt(`table "${name}"`, () => {
    // An update must find the old entries of each index.
    database.exec(`REINDEX ${table}; UPDATE OR ABORT ${table} SET ${values}; REINDEX ${table}`)
  })
}

const attempt = (where: string, mend: () => void): readonly Finding[] => {
  try {
    mend()
    return []
  } catch (error) {
    if (!/constraint failed|^cannot store /.test(messageOf(error))) throw error
    const message = `its rows do not fit the definitions of its columns, ${CAUSE}: ${messageOf(error)}`
    return [{ where, message, hint: 'update or delete those rows, or restore the old definition with ALTER COLUMN' }]
  }
}

/** Whether an index has an entry for each row of its table and no other, with the row's value unless that is the column's default. */
const hasSameRows = (database: Database, index: string, table: string): boolean => {
  const columns = rowsOf<[string | null, bigint, string | null]>(
    database,
    'SELECT i.name, i.cid, c.dflt_value FROM pragma_index_xinfo(?) AS i LEFT JOIN pragma_table_info(?) AS c USING (name)',
    index,
    table,
  )
  // -2 is an expression, and -1 the rowid.
  if (columns.some(([, position]) => position === -2n)) return false
  const texts = columns.map(([name]) => `quote(${name === null ? '_rowid_' : quoteIdentifier(name)})`)
  const isStored = columns.map(([name, position, value]) =>
    name === null || position === 0n ? '1' : `${quoteIdentifier(name)} IS NOT (${value ?? 'NULL'}\n)`,
  )
  const rows = `main.${quoteIdentifier(table)} NOT INDEXED`
  const entries = `main.${quoteIdentifier(table)} INDEXED BY ${quoteIdentifier(index)}`
  const key = texts.at(-1)
  const differences = [
    `SELECT count(${key}) FROM ${rows} EXCEPT SELECT count(${key}) FROM ${entries}`,
    `SELECT ${key} FROM ${rows} EXCEPT SELECT ${key} FROM ${entries}`,
    `SELECT ${texts} FROM ${rows} WHERE ${chained(isStored, ' AND ')} EXCEPT SELECT ${texts} FROM ${entries}`,
  ]
  try {
    return differences.every((sql) => firstValue(database, `${sql} LIMIT 1`) === undefined)
  } catch {
    // SQLite cannot read all of a partial index.
    return false
  }
}

/** The triggers leave the schema for a while, and return to their positions. Their order decides which fires first. */
const withoutTriggers = <Result>(database: Database, work: () => Result): Result => {
  const triggers = schemaObjects(database).filter(({ type }) => type === 'trigger')
  const edit = (change: () => void): void => {
    database.enableDefensive(false)
    database.exec('PRAGMA writable_schema = ON')
    change()
    database.exec('PRAGMA writable_schema = RESET')
    database.enableDefensive(true)
  }
  edit(() => database.exec("DELETE FROM sqlite_schema WHERE type = 'trigger'"))
  const result = work()
  edit(() => {
    const insert = database.prepare(
      "INSERT INTO sqlite_schema (rowid, type, name, tbl_name, rootpage, sql) VALUES (?, 'trigger', ?, ?, 0, ?)",
    )
    for (const { rowid, name, table, sql } of triggers) insert.run(rowid, name, table, sql)
  })
  return result
}
