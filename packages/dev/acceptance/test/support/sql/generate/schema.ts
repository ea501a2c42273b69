import type { Chance } from '../../chance.js'
import type { Value } from '../statement.js'

/**
 * What a column holds. Its name begins with the kind, so that the kind is known wherever the name appears.
 *
 * - `plain`: anything but a REAL with many digits. Only such values may become text, since versions of SQLite write different digits.
 * - `number`, `time`, `json`: mostly that, and sometimes anything.
 * - `now`, `random`: values of the clock and of chance. They decide nothing, and only their shape is compared.
 */
export type ColumnKind = 'plain' | 'number' | 'time' | 'json' | 'now' | 'random'

/** A column of a table or view. */
export interface Column {
  /** As SQL writes it, perhaps with quotes and a table. */
  readonly name: string
  readonly kind: ColumnKind
  /** The only expression that writes give it: that of its default for `now` and `random`, or the key of a parent. */
  readonly source?: string
  readonly isGenerated?: boolean
  readonly isUnique?: boolean
}

/** A table or view. Each has a column `id` with unique integers, which gives its rows an order. */
export interface Table {
  readonly name: string
  /** Without `id`. */
  readonly columns: readonly Column[]
  /** Whether SQLite assigns an `id` that an insert leaves out. */
  readonly assignsId: boolean
}

/**
 * What a scenario has defined so far. It assumes that each definition succeeds. If a definition fails, later statements fail on
 * both sides alike.
 */
export interface Schema {
  tables: readonly Table[]
  views: readonly Table[]
  /** Such as `INDEX i7`. */
  others: readonly string[]
  /** Counts up, for new names and keys. */
  serial: number
}

/** What a piece of SQL may use. */
export interface Scope {
  readonly chance: Chance
  readonly schema: Schema
  readonly columns: readonly Column[]
  /** What subqueries may read. */
  readonly tables: readonly Table[]
  /** Collects the arguments of the statement. Undefined in definitions, which cannot have any. */
  readonly values: Value[] | undefined
}

/** A number that the scenario has not used yet. */
export const nextSerial = ({ schema }: Scope): number => {
  schema.serial += 1
  return schema.serial
}

/** Whether the values of a column differ from run to run. */
export const isVolatile = ({ kind }: Column): boolean => kind === 'now' || kind === 'random'

/** Adds the columns of a table to a scope, under this alias. */
export const withColumns = (scope: Scope, table: Table, alias?: string): Scope => {
  const columns = [{ name: 'id', kind: 'number' } as const, ...table.columns]
  const named = columns.map((column) => ({ ...column, name: alias ? `${alias}.${column.name}` : column.name }))
  return { ...scope, columns: [...scope.columns, ...named] }
}

/** A list with `low` to `high` items. */
export const several = <T>(chance: Chance, [low, high]: readonly [number, number], make: (at: number) => T): T[] =>
  Array.from({ length: chance.integer(low, high) }, (_, at) => make(at))
