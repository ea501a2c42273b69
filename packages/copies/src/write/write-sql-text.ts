import { isUtf8 } from 'node:buffer'
import { chained, quoteIdentifier } from '@dbcluster/sql'
import { withBytesOfStrings } from '../load/text/text-window.js'
import { type Database, firstValue, rowsOf } from '../open-database.js'
import { ownersApplicationId } from '../schema/application-id.js'
import { isOwnTable } from '../schema/internal-tables.js'
import { type SchemaObject, schemaObjects } from '../schema/schema-objects.js'
import { exportedDefinition } from '../schema/vector-indexes.js'
import type { Output } from './output.js'
import { rowTexts } from './row-texts.js'
import { type TableShape, tableShape } from './table-shape.js'

/** Writes a database as `sqlite3 FILE .dump` does, and besides the two numbers that applications keep in PRAGMAs. */
export const writeSqlText = (database: Database, output: Pick<Output, 'write'>): void => {
  const objects = schemaObjects(database)
    .filter(({ table }) => !isOwnTable(table))
    .map((object) => ({ ...object, sql: exportedDefinition(object.sql) }))
  const tables = objects.filter(({ type }) => type === 'table')
  const isOwn = ({ name }: SchemaObject): boolean => name.startsWith('sqlite_')
  output.write('PRAGMA foreign_keys=OFF;\nBEGIN TRANSACTION;\n')
  const version = firstValue(database, 'PRAGMA user_version')
  if (version !== 0n) output.write(`PRAGMA user_version=${version};\n`)
  const applicationId = ownersApplicationId(database)
  if (applicationId !== 0) output.write(`PRAGMA application_id=${applicationId};\n`)
  const ordinary = tables.filter((table) => !isVirtualTable(table))
  for (const table of ordinary) if (!isOwn(table)) writeTable(database, table, output)
  writeVirtualTables(tables.filter(isVirtualTable), output)
  for (const table of ordinary) if (isOwn(table)) writeOwnTable(database, table, output)
  // A trigger needs its view.
  const others = objects.filter(({ type }) => type !== 'table').sort((one, other) => rankOf(one) - rankOf(other))
  for (const { sql } of others) output.write(`${sql};\n`)
  output.write('COMMIT;\n')
}

const rankOf = ({ type }: SchemaObject): number => (type === 'trigger' ? 1 : 0)

const isVirtualTable = ({ sql }: SchemaObject): boolean => /^CREATE\s+VIRTUAL\b/i.test(sql)

const writeTable = (database: Database, { name, sql }: SchemaObject, output: Pick<Output, 'write'>): void => {
  output.write(`${sql};\n`)
  writeRows(database, name, output)
}

/** The rows of virtual tables are in their shadow tables. CREATE would try to create those again. */
const writeVirtualTables = (tables: readonly SchemaObject[], output: Pick<Output, 'write'>): void => {
  if (tables.length === 0) return
  output.write('PRAGMA writable_schema=ON;\n')
  for (const { name, sql } of tables) {
    const values = ['table', name, name, 0, sql].map((value) => (value === 0 ? value : quoteText(String(value))))
    output.write(`INSERT INTO sqlite_schema(type,name,tbl_name,rootpage,sql)VALUES(${values.join(',')});\n`)
  }
  output.write('PRAGMA writable_schema=OFF;\n')
}

/** Counters of AUTOINCREMENT, and the statistics of ANALYZE. */
const writeOwnTable = (database: Database, { name }: SchemaObject, output: Pick<Output, 'write'>): void => {
  if (rowsOf(database, `SELECT 1 FROM ${quoteIdentifier(name)} LIMIT 1`).length === 0) return
  output.write(name === 'sqlite_sequence' ? 'DELETE FROM sqlite_sequence;\n' : 'ANALYZE sqlite_schema;\n')
  writeRows(database, name, output, name === 'sqlite_stat1' ? "tbl NOT GLOB '_dbcluster_*'" : undefined)
}

/** @param isShown an SQL condition. @default all rows are written */
const writeRows = (database: Database, name: string, output: Pick<Output, 'write'>, isShown?: string): void => {
  const shape = tableShape(database, name)
  if (shape === undefined) return
  const columns = shape.stored.map(quoteIdentifier)
  const rowid = needsRowids(database, shape) ? [shape.rowid ?? ''] : []
  const isPartial = rowid.length > 0 || shape.stored.length < shape.visible.length
  const list = isPartial ? `(${[...rowid, ...columns].join(',')})` : ''
  const head = quoteText(`INSERT INTO ${quoteIdentifier(shape.name)}${list} VALUES(`)
  const values = chained([...rowid, ...columns.map(literalOf)], `||','||`)
  const line = `${head}||${values}||');'||char(10)`
  for (const text of rowTexts(database, shape, isShown === undefined ? line : `iif(${isShown},${line},'')`)) {
    // An import would take a file with other bytes than UTF-8 for windows-1252.
    output.write(isUtf8(text) ? text : withBytesOfStrings(Buffer.from(text)))
  }
}

/** SQLite would number the rows from 1. Full-text tables, for one, refer to rows by these numbers. */
const needsRowids = (database: Database, { name, rowid, hasIntegerKey }: TableShape): boolean => {
  if (rowid === undefined || hasIntegerKey || name.startsWith('sqlite_')) return false
  const [row] = rowsOf<[bigint | null, bigint | null, bigint]>(
    database,
    `SELECT min(${rowid}), max(${rowid}), count(*) FROM ${quoteIdentifier(name)}`,
  )
  return row !== undefined && row[0] !== null && (row[0] !== 1n || row[1] !== row[2])
}

/**
 * A value as SQL that gives exactly this value. `quote` cuts texts off at the character U+0000, and the program `sqlite3` leaves out a
 * carriage return at the end of a line that it reads.
 */
const literalOf = (column: string): string =>
  `CASE WHEN typeof(${column})<>'text' THEN quote(${column}) ` +
  `WHEN instr(${column},char(0)) OR (instr(${column},char(13)) AND instr(${column},'\\r')) ` +
  `THEN 'CAST(X'''||hex(${column})||''' AS TEXT)' ` +
  `WHEN instr(${column},char(13)) THEN 'replace('||quote(replace(${column},char(13),'\\r'))||',''\\r'',char(13))' ` +
  `ELSE quote(${column}) END`

const quoteText = (text: string): string => `'${text.replaceAll("'", "''")}'`
