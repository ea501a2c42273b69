import { isWhole, isWholeReal, type SqlArgument } from '@dbcluster/protocol'
import { type Pointer, TRANSIENT } from './c-api.js'
import type { SqliteInstance } from './instance.js'

/** A compiled statement, with the names and the declared types of its columns. */
export interface Compiled {
  readonly statement: Pointer
  readonly columns: readonly string[]
  readonly types: readonly (string | null)[]
  /** The text behind the statement. */
  readonly rest: string
}

/** The values of unnamed parameters in SQLite's order, and those of named ones. Each name includes its prefix. */
export interface Arguments {
  readonly params?: readonly SqlArgument[] | undefined
  readonly named?: Readonly<Record<string, SqlArgument>> | undefined
}

/** Runs a text without parameters, and drops its rows. @returns SQLite's result code */
export const execute = (sqlite: SqliteInstance, database: Pointer, sql: string): number =>
  sqlite.withCopy(sql, (text) => sqlite.c.sqlite3_exec(database, text, 0, 0, 0))

/** Compiles the first statement of a text. @returns undefined after an error, which the connection has */
export const compile = (sqlite: SqliteInstance, database: Pointer, sql: string): Compiled | undefined => {
  const { c, out } = sqlite
  const rest = sqlite.withCopy(sql, (text, bytes) =>
    c.sqlite3_prepare_v2(database, text, bytes + 1, out, out + 4) === 0
      ? sqlite.textAt(sqlite.pointerAt(out + 4))
      : undefined,
  )
  if (rest === undefined) return undefined
  const statement = sqlite.pointerAt(out)
  const length = c.sqlite3_column_count(statement)
  const columns = Array.from({ length }, (_, at) => sqlite.textAt(c.sqlite3_column_name(statement, at)))
  const declared = columns.map((_, at) => c.sqlite3_column_decltype(statement, at))
  return { statement, columns, types: declared.map((type) => (type === 0 ? null : sqlite.textAt(type))), rest }
}

/** Binds all parameters. A missing value is NULL. @returns SQLite's result code */
export const bindArguments = (
  sqlite: SqliteInstance,
  statement: Pointer,
  { params = [], named }: Arguments,
): number => {
  const { c } = sqlite
  const count = c.sqlite3_bind_parameter_count(statement)
  for (let number = 1, next = 0; number <= count; number += 1) {
    const name = named === undefined ? 0 : c.sqlite3_bind_parameter_name(statement, number)
    const byName = name === 0 ? undefined : named?.[sqlite.textAt(name)]
    const code = bindValue(sqlite, statement, number, byName === undefined ? (params[next++] ?? null) : byName)
    if (code !== 0) return code
  }
  return 0
}

const bindValue = (sqlite: SqliteInstance, statement: Pointer, number: number, value: SqlArgument): number => {
  const { c } = sqlite
  if (value === null) return c.sqlite3_bind_null(statement, number)
  if (typeof value === 'bigint') return c.sqlite3_bind_int64(statement, number, value)
  if (typeof value === 'number')
    return isWhole(value)
      ? c.sqlite3_bind_int64(statement, number, BigInt(value))
      : c.sqlite3_bind_double(statement, number, value)
  if (isWholeReal(value)) return c.sqlite3_bind_double(statement, number, value.$real)
  const bind = typeof value === 'string' ? c.sqlite3_bind_text : c.sqlite3_bind_blob
  return sqlite.withCopy(value, (address, bytes) => bind(statement, number, address, bytes, TRANSIENT))
}
