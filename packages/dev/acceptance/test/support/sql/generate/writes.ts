import { pick } from '../../chance.js'
import { expand } from './expression.js'
import { resultColumns, where } from './reads.js'
import { type Column, isVolatile, nextSerial, type Scope, several, type Table, withColumns } from './schema.js'

/** A random INSERT, UPDATE or DELETE. */
export const write = (scope: Scope, table: Table): string => {
  const kinds = [insert, insert, insert, upsert, upsert, insertSelect, update, update, update, updateFrom, remove]
  return pick(scope.chance, kinds)(scope, table) + returning(scope, table)
}

/** An expression that a column may store. */
export const valueFor = (scope: Scope, { kind, source }: Column, depth = 1): string => {
  if (source !== undefined) return source
  // The other kinds become text somewhere, so they must hold no long REAL.
  const other = kind === 'number' ? '{any}' : kind === 'json' ? 'NULL' : '{plain}'
  return expand(scope, scope.chance.happens(0.15) ? other : `{${kind}}`, scope.chance.integer(0, depth))
}

/** An INSERT of three rows with keys from `key` on. */
export const firstRows = (scope: Scope, table: Table, key: number): string =>
  `INSERT OR IGNORE ${into(scope, table, { rows: 3, key: (row) => String(key + row) })}`

/** An UPDATE without its condition. */
export const updateAll = (scope: Scope, table: Table): string =>
  `UPDATE ${table.name} SET ${assignments(withColumns(scope, table), table)}`

/** Some of the columns that a statement can write. Those with a default of the clock or of chance are mostly left out. */
export const someColumns = ({ chance }: Scope, { columns }: Table): readonly Column[] =>
  columns.filter((column) => column.isGenerated !== true && chance.happens(isVolatile(column) ? 0.2 : 0.75))

const INSERTS = ['INSERT OR IGNORE', 'INSERT OR REPLACE', 'REPLACE', 'INSERT OR ABORT', 'INSERT OR FAIL']

const newKey = (scope: Scope): string => String(nextSerial(scope))
const usedKey = ({ chance }: Scope): string => String(chance.integer(1, 6))

interface Rows {
  /** @default 1 to 3 */
  readonly rows?: number
  /** @default SQLite assigns it */
  readonly key?: (row: number) => string
}

const into = (scope: Scope, table: Table, { rows: count, key }: Rows): string => {
  const columns = someColumns(scope, table)
  const id = key ?? (columns.length === 0 ? () => 'NULL' : undefined)
  const names = [...(id ? ['id'] : []), ...columns.map(({ name }) => name)]
  const rows = several(scope.chance, [count ?? 1, 3], (row) => [
    ...(id ? [id(row)] : []),
    ...columns.map((one) => valueFor(scope, one)),
  ])
  return `INTO ${table.name} (${names.join(', ')}) VALUES ${rows.map((row) => `(${row.join(', ')})`).join(', ')}`
}

const insert = (scope: Scope, table: Table): string => {
  const { chance } = scope
  if (table.assignsId && chance.happens(0.05)) return `INSERT INTO ${table.name} DEFAULT VALUES`
  const verb = chance.happens(0.7) ? 'INSERT' : pick(chance, INSERTS)
  const key = (): string => (chance.happens(0.1) ? usedKey(scope) : newKey(scope))
  return `${verb} ${into(scope, table, table.assignsId && chance.happens(0.6) ? {} : { key })}`
}

const assignments = (scope: Scope, table: Table): string => {
  const columns = table.columns.filter(({ isGenerated }) => isGenerated !== true)
  if (columns.length === 0) return 'id = id'
  const chosen = [...new Set(several(scope.chance, [1, 2], () => pick(scope.chance, columns)))]
  const values = chosen.map((column) => valueFor(scope, column, 2))
  const names = chosen.map(({ name }) => name)
  if (names.length > 1 && scope.chance.happens(0.2)) return `(${names.join(', ')}) = (${values.join(', ')})`
  return names.map((name, at) => `${name} = ${values[at]}`).join(', ')
}

const upsert = (outer: Scope, table: Table): string => {
  const { chance } = outer
  const scope = withColumns(withColumns(outer, table, table.name), table, 'excluded')
  const targets = [
    '(id) ',
    '(id) ',
    '',
    ...table.columns.flatMap(({ name, isUnique }) => (isUnique ? `(${name}) ` : [])),
  ]
  const condition = chance.happens(0.3) ? expand(scope, ' WHERE {bool}', 1) : ''
  const action = chance.happens(0.25) ? 'NOTHING' : `UPDATE SET ${assignments(scope, table)}${condition}`
  const rows = into(outer, table, { key: () => (chance.happens(0.7) ? usedKey(outer) : newKey(outer)) })
  return `INSERT ${rows} ON CONFLICT ${pick(chance, targets)}DO ${action}`
}

const insertSelect = (outer: Scope, table: Table): string => {
  const { chance } = outer
  const columns = someColumns(outer, table)
  const arms = several(chance, [1, 2], (at) => {
    const source = pick(chance, outer.tables)
    const scope = withColumns(outer, source)
    const list = [`id * 2 + ${at + 10 * nextSerial(scope)}`, ...columns.map((column) => valueFor(scope, column))]
    return `SELECT ${list.join(', ')} FROM ${source.name}${where(scope)}`
  })
  const select = `${arms.join(' UNION ALL ')} ORDER BY 1 LIMIT 3`
  const head = `${pick(chance, ['INSERT', 'INSERT OR IGNORE'])} INTO ${table.name} (${['id', ...columns.map(({ name }) => name)].join(', ')})`
  return chance.happens(0.2) ? `WITH w AS (${select}) ${head} SELECT * FROM w` : `${head} ${select}`
}

const update = (scope: Scope, table: Table): string => {
  const verb = scope.chance.happens(0.85) ? 'UPDATE' : pick(scope.chance, ['UPDATE OR IGNORE', 'UPDATE OR REPLACE'])
  return updateAll(scope, table).replace('UPDATE', verb) + where(withColumns(scope, table))
}

const updateFrom = (outer: Scope, table: Table): string => {
  const source = pick(outer.chance, outer.tables)
  const scope = withColumns(withColumns(outer, table, table.name), source, 'f')
  return `UPDATE ${table.name} SET ${assignments(scope, table)} FROM ${source.name} f WHERE f.id = ${table.name}.id + 1`
}

const remove = (scope: Scope, table: Table): string =>
  expand(withColumns(scope, table), `DELETE FROM ${table.name} WHERE id % 3 = ${scope.chance.integer(0, 2)} AND {bool}`)

/** SQLite does not define what a subquery in RETURNING sees of the changes, so there is none. */
const returning = (scope: Scope, table: Table): string => {
  if (scope.chance.happens(0.55)) return ''
  return ` RETURNING ${scope.chance.happens(0.35) ? '*' : resultColumns(withColumns({ ...scope, tables: [] }, table))}`
}
