import { DbClusterError, type ErrorCode } from '@dbcluster/protocol'
import { textOf } from '../determinism/marker.js'
import type { SchemaRow } from '../determinism/schema-row.js'
import { quoteString } from '../identifier.js'

/*
 * The node only guesses the text of the table. So each refusal is a statement that fails behind the check of that guess,
 * instead of the ALTER TABLE. Details are in hexadecimal digits, which every SQLite quotes alike.
 */

const FAILURE = 'dbcluster cannot alter column: '
const PLANTED = new RegExp(`${FAILURE}(\\w+) ([0-9A-F.,]*)`)

const REBUILD = 'rebuild the table: make a new one, copy the rows, drop the old one, and rename the new one'

type Words = readonly [code: ErrorCode, message: (detail: string) => string, hint: string]

const REASONS = {
  noTable: ['SQL_ERROR', (name) => `no such table: ${name}`, 'check the name of the table'],
  noColumn: ['SQL_ERROR', (name) => `no such column: ${name}`, 'PRAGMA table_xinfo lists the columns of a table'],
  notOrdinary: ['SQL_ERROR', (what) => `cannot alter columns of ${what}`, 'drop it, and create it again'],
  renames: ['SQL_ERROR', (names) => `ALTER COLUMN cannot also rename ${names}`, 'use ALTER TABLE … RENAME COLUMN'],
  key: [
    'SQL_ERROR',
    (kind) => `${kind} constraint cannot be altered`,
    `repeat it in the new definition as it is, or ${REBUILD}`,
  ],
  keyOrder: ['SQL_FORBIDDEN', (name) => `this type or collation would change how the key ${name} is stored`, REBUILD],
  generated: [
    'SQL_FORBIDDEN',
    (name) => `ALTER COLUMN cannot make or change the generated column ${name}`,
    `use DROP COLUMN and ADD COLUMN, or ${REBUILD}`,
  ],
  vectors: [
    'SQL_FORBIDDEN',
    (index) => `the type of a column cannot change under the vector index ${index}`,
    'drop the index first, and create it again afterwards',
  ],
  children: [
    'SQL_FORBIDDEN',
    (name) => `converting the values of ${name} would run the ON UPDATE actions of foreign keys that refer to it`,
    'send the statement in a migration, which has foreign keys off (docs/libsql.md#migrations)',
  ],
  nulls: [
    'SQLITE_CONSTRAINT_NOTNULL',
    (name) => `NOT NULL constraint failed: ${name}`,
    'existing rows have NULL in this column: give them a value with UPDATE first',
  ],
  check: [
    'SQLITE_CONSTRAINT_CHECK',
    (condition) => `CHECK constraint failed: ${condition}`,
    'existing rows break the new constraint: update or delete them first',
  ],
  orphans: [
    'SQLITE_CONSTRAINT_FOREIGNKEY',
    (name) => `FOREIGN KEY constraint failed: ${name}`,
    'existing rows have no parent under the new REFERENCES: insert the parents, or update or delete these rows first',
  ],
  digits: [
    'SQL_FORBIDDEN',
    (value) => `the new type would lose digits of ${value}`,
    "choose a type that holds this value, or change such values first, for example with round(). To keep all digits of REALs as texts, give the column no type, store printf('%!.17g', x) with UPDATE, and then make it TEXT",
  ],
  stale: [
    'SQLITE_SCHEMA',
    () => 'the definition of the table is not the one that the node expected',
    'nothing of this statement was applied: send it again, by itself or in a transaction',
  ],
} as const satisfies Record<string, Words>

/** Why a column is not altered, and the name or text that the message has. */
export type Refusal = readonly [reason: Exclude<keyof typeof REASONS, 'stale'>, detail: string]

const failure = (reason: keyof typeof REASONS, hex: string): string =>
  `SELECT json_extract('{}','${FAILURE}${reason} '||${hex})`

/** A query that fails with a refusal if the condition is true. */
export const refuseIf = (condition: string, [reason, detail]: Refusal): string =>
  `${failure(reason, `hex(${quoteString(detail)})`)}WHERE ${condition}`

/** A query that fails with the first value that a conversion would change. @param column as `table.column` */
export const refuseLosses = ({ losses }: { readonly losses: string }, column: string): string =>
  `${failure('digits', `hex(${quoteString(`${column} = `)}||lost)`)}FROM(${losses})`

/** A query that fails unless a table, its indexes and its triggers have exactly these rows. Its error has the real ones. */
export const checkDefinitions = (table: string, expected: readonly SchemaRow[]): string => {
  const rows = `(SELECT * FROM sqlite_schema WHERE tbl_name=${quoteString(table)}COLLATE NOCASE AND sql NOT NULL ORDER BY type,rowid)`
  const listed = (item: string): string => `(SELECT ifnull(group_concat(${item}),'')FROM ${rows})`
  const texts = expected
    .toSorted((one, other) => one.type.localeCompare(other.type, 'en'))
    .map(({ sql }) => quoteString(sql))
    .join()
  const real = listed("hex(type)||'.'||hex(name)||'.'||hex(tbl_name)||'.'||hex(sql)")
  return `${failure('stale', real)}WHERE ${listed('quote(sql)')}<>${quoteString(texts)}`
}

/** The rows that {@link checkDefinitions} failed with. */
export const otherDefinitionsIn = (message: string): readonly SchemaRow[] | undefined => {
  const [, reason, rows = ''] = PLANTED.exec(message) ?? []
  if (reason !== 'stale') return undefined
  return (rows.match(/[^,]+/g) ?? []).map((row) => {
    const [type = '', name = '', table = '', sql = ''] = row.split('.').map(textOf)
    return { type, name, table, sql }
  })
}

/** The caller's error for a failure of these queries. Undefined for other errors. */
export const explainAlteration = (cause: DbClusterError): DbClusterError | undefined => {
  const [, reason = '', detail = ''] = PLANTED.exec(cause.message) ?? []
  if (!Object.hasOwn(REASONS, reason)) return undefined
  const [code, message, hint]: Words = REASONS[reason as keyof typeof REASONS]
  return new DbClusterError(code, message(textOf(detail)), { hint, cause, statementIndex: cause.statementIndex })
}
