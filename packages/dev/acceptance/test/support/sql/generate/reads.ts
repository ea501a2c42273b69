import { pick } from '../../chance.js'
import { expand } from './expression.js'
import { isVolatile, type Scope, several, type Table, withColumns } from './schema.js'

/** A random statement that only reads. Its rows have a defined order if it ends in `ORDER BY` with a key. */
export const read = (scope: Scope): string => {
  const table = pick(scope.chance, [...scope.schema.tables, ...scope.schema.tables, ...scope.schema.views])
  return pick(scope.chance, READS)(scope, table)
}

/** The columns of a SELECT or of RETURNING. Most have no alias, so that their text is their name. */
export const resultColumns = (scope: Scope): string =>
  several(scope.chance, [1, 4], (at) => {
    const roll = scope.chance.integer(1, 40)
    if (roll <= 12 && scope.columns.length > 0) return pick(scope.chance, scope.columns).name
    if (roll === 13) return expand(scope, `{now} AS now_${at}`)
    if (roll === 14) return expand(scope, `{random} AS random_${at}`)
    if (roll === 15) return expand(scope, `({number} + 0) || '' AS digits_${at}`)
    if (roll === 16) return expand(scope, '{surely}')
    return expand(scope, roll <= 22 ? `{any} AS c${at}` : '{any}')
  }).join(', ')

/** A condition that some rows meet, or none. */
export const where = (scope: Scope, id = 'id'): string =>
  expand(
    scope,
    pick(scope.chance, [
      ...['', ' WHERE {bool}', ' WHERE {bool}', ` WHERE ${id} % 3 = 1 OR {bool}`, ` WHERE ${id} % 2 = 0`],
      ...[` WHERE ${id} = {small}`, ` WHERE ${id} > {small} AND {bool}`, ` WHERE ${id} < 4 AND {surely}`],
    ]),
  )

/** All rows of a table. */
export const readAll = ({ name }: Table): string => `SELECT * FROM ${name} ORDER BY id`

type Read = (scope: Scope, table: Table) => string

const page = (scope: Scope): string =>
  expand(scope, pick(scope.chance, ['', '', ' LIMIT 3', ' LIMIT 2 OFFSET 1', ' LIMIT {small} OFFSET {small}']))

const select: Read = (outer, table) => {
  const scope = withColumns(outer, table, outer.chance.happens(0.2) ? table.name : undefined)
  const order = expand(scope, pick(scope.chance, ['', '', '+{column}, ', '({bool} + 0) DESC NULLS LAST, ']))
  const sorts = table.columns.some((column) => !isVolatile(column)) ? order : ''
  return `SELECT ${resultColumns(scope)} FROM ${table.name}${where(scope)} ORDER BY ${sorts}${table.name}.id${page(outer)}`
}

/** A node answers this without a reader process. */
const byKey: Read = (scope, { name, columns }) => {
  const list = scope.chance.happens(0.5) ? '*' : ['id', ...columns.map((column) => column.name)].join(', ')
  return expand(scope, `SELECT ${list} FROM ${name} WHERE id = {small}`)
}

const withoutTable: Read = (scope) =>
  scope.chance.happens(0.85) ? `SELECT ${resultColumns(scope)}` : expand(scope, 'VALUES ({any}, {any}), ({any}, {any})')

const join: Read = (outer, table) => {
  const other = pick(outer.chance, outer.tables)
  const scope = withColumns(withColumns(outer, table, 'a'), other, 'b')
  const kind = pick(scope.chance, ['JOIN', 'JOIN', 'LEFT JOIN', 'RIGHT JOIN', 'FULL JOIN'])
  const on = expand(scope, pick(scope.chance, ['a.id = b.id', 'a.id = b.id + 1 AND {bool}', 'a.id < b.id AND {bool}']))
  const list = scope.chance.happens(0.2) ? '*' : resultColumns(scope)
  return `SELECT ${list} FROM ${table.name} a ${kind} ${other.name} b ON ${on} ORDER BY a.id, b.id LIMIT 12`
}

const AGGREGATES = [
  ...[
    'count(*)',
    'count({column})',
    'count(DISTINCT {distinct})',
    'min({distinct})',
    'max({distinct})',
    'avg({modest})',
  ],
  ...['sum({modest})', 'total({modest})', 'sum({integer} % 1000)', 'count(*) FILTER (WHERE {bool})', 'max(id)'],
  ...["group_concat({text}, '|' ORDER BY id)", "string_agg({integer}, ',' ORDER BY id DESC)"],
  ...['json_group_array({element} ORDER BY id)', "json_group_object('k' || id, {element} ORDER BY id)"],
]

const aggregate: Read = (outer, table) => {
  const scope = withColumns(outer, table)
  const list = several(scope.chance, [1, 3], () => expand(scope, pick(scope.chance, AGGREGATES), 1)).join(', ')
  const from = `FROM ${table.name}${where(scope)}`
  if (scope.chance.happens(0.5)) return `SELECT ${list} ${from}`
  const having = pick(scope.chance, ['', ' HAVING count(*) > 1'])
  return `SELECT ${expand(scope, '{distinct}')}, ${list} ${from} GROUP BY 1${having}`
}

const window: Read = (outer, table) => {
  const scope = withColumns(outer, table)
  const call = pick(scope.chance, ['row_number()', 'lag({any})', 'first_value({column})', 'sum({modest})', 'ntile(2)'])
  const over = pick(scope.chance, [
    'ORDER BY id',
    'PARTITION BY {bool} ORDER BY id DESC',
    'ORDER BY id ROWS 1 PRECEDING',
  ])
  return expand(scope, `SELECT id, ${call} OVER (${over}) FROM ${table.name} ORDER BY id`, 1)
}

const compound: Read = (outer, first) => {
  const { chance } = outer
  const operator = pick(chance, ['UNION ALL', 'UNION ALL', 'UNION ALL', 'UNION', 'INTERSECT', 'EXCEPT'])
  const arms = several(chance, [2, 3], (at) => {
    const table = at === 0 ? first : pick(chance, outer.tables)
    const scope = withColumns(outer, table)
    const list = operator === 'UNION ALL' ? `id * 3 + ${at} AS k, {column}, {any}` : '{distinct}'
    return `SELECT ${expand(scope, list, 1)} FROM ${table.name}${where(scope)}`
  })
  return `${arms.join(` ${operator} `)}${chance.happens(0.5) ? ` ORDER BY 1${page(outer)}` : ''}`
}

const nested: Read = (outer, table) => {
  const scope = withColumns(outer, table)
  const inner = `SELECT * FROM ${table.name}${where(scope)}`
  const template = pick(scope.chance, [
    'WITH w AS (@) SELECT # FROM w ORDER BY id',
    'WITH w AS MATERIALIZED (@) SELECT # FROM w ORDER BY id DESC',
    'SELECT # FROM (@ ORDER BY id LIMIT 4) ORDER BY id',
  ])
  return template.replace(/[@#]/g, (mark) => (mark === '@' ? inner : resultColumns(scope)))
}

/** Rare, since beside a write it costs a process. */
const RECURSIVE =
  'WITH RECURSIVE r(n, v) AS (SELECT 1, {any} UNION ALL SELECT n + 1, {any} FROM r WHERE n < 3) SELECT * FROM r'

const OTHERS = [
  'SELECT key, value, type, atom, fullkey FROM json_each({json})',
  'SELECT key, value, type, fullkey, path FROM json_tree({json})',
  'SELECT DISTINCT typeof(id) FROM @',
  'SELECT count(*) FROM (SELECT id FROM @ ORDER BY random() LIMIT 2)',
  "SELECT type, name, tbl_name, sql FROM sqlite_master WHERE tbl_name = '@' ORDER BY name",
  "SELECT name, length(sql), instr(sql, 'CURRENT') FROM sqlite_schema WHERE name NOT LIKE 'sqlite%' ORDER BY name",
  'SELECT name, type, "notnull", dflt_value, pk FROM pragma_table_info(\'@\') ORDER BY cid',
  "SELECT json_group_array(dflt_value) FROM pragma_table_xinfo('@')",
  ...['PRAGMA table_info(@)', 'PRAGMA table_xinfo(@)', 'PRAGMA foreign_key_list(@)', 'PRAGMA foreign_key_check(@)'],
  'PRAGMA integrity_check(@)',
]

const other: Read = (scope, { name }) =>
  expand(scope, scope.chance.happens(0.01) ? RECURSIVE : pick(scope.chance, OTHERS).replace('@', name), 1)

/** Checks what the comparison of shapes cannot: times are recent, and each row has its own random value. */
const plausible: Read = (scope, table) => {
  const checks = table.columns.filter(isVolatile).map(({ name, kind }) => {
    if (kind === 'random') return `count(DISTINCT ${name}) = count(${name})`
    return `min(abs(unixepoch(${name}, 'auto') - unixepoch()) < 200000)`
  })
  return checks.length === 0 ? select(scope, table) : `SELECT ${checks.join(', ')} FROM ${table.name}`
}

const READS: readonly Read[] = [
  ...[select, select, select, select, withoutTable, withoutTable, byKey, join, aggregate, window],
  ...[compound, compound, nested, other, other, plausible],
]
