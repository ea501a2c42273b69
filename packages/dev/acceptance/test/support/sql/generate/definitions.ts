import { pick } from '../../chance.js'
import { expand } from './expression.js'
import { where } from './reads.js'
import {
  type Column,
  type ColumnKind,
  isVolatile,
  nextSerial,
  type Scope,
  several,
  type Table,
  withColumns,
} from './schema.js'
import { someColumns, updateAll, valueFor } from './writes.js'

/** Declared types by kind. A `plain` column has no affinity that makes a REAL of a long number. */
const TYPES: Readonly<Record<string, readonly string[]>> = {
  plain: ['TEXT', 'TEXT', 'text', 'VARCHAR(20)', 'TEXT COLLATE NOCASE', 'BLOB', ''],
  number: ['INTEGER', 'INT', 'BIGINT', 'REAL', 'REAL', 'double', 'NUMERIC', 'DECIMAL(10,2)', 'BOOLEAN', 'BOOLEAN', ''],
  time: ['DATE', 'DATETIME', 'datetime', 'TIMESTAMP', 'TEXT'],
  json: ['TEXT', 'JSON', ''],
}

/** Pairs of a declared type and a default. */
const VOLATILE: Readonly<Record<string, readonly (readonly [string, string])[]>> = {
  now: [
    ['', 'CURRENT_TIMESTAMP'],
    ['DATETIME', 'CURRENT_TIMESTAMP'],
    ['DATE', 'current_date'],
    ['TEXT', "(datetime('now'))"],
    ['TEXT', "(strftime('%Y-%m-%dT%H:%M:%fZ', 'now'))"],
    ['TIMESTAMP', "(datetime('now', '+1 hour'))"],
    ['INTEGER', '(unixepoch())'],
    ['INTEGER', "(strftime('%s', 'now'))"],
    ['REAL', "(julianday('now'))"],
  ],
  random: [
    ['TEXT', '(lower(hex(randomblob(16))))'],
    ['BLOB', '(randomblob(8))'],
    ['INTEGER', '(random())'],
  ],
}

const KINDS: readonly ColumnKind[] = ['plain', 'plain', 'plain', 'number', 'number', 'number', 'time', 'time', 'json']
const KEYS = ['INTEGER PRIMARY KEY', 'INTEGER PRIMARY KEY', 'INTEGER PRIMARY KEY AUTOINCREMENT', 'INT NOT NULL UNIQUE']
const ACTIONS = ['', ' ON DELETE CASCADE', ' ON DELETE SET NULL', ' DEFERRABLE INITIALLY DEFERRED']

/** Makes a table, and adds it to the schema. */
export const createTable = (scope: Scope): string => {
  const { chance, schema } = scope
  const name = `t${nextSerial(scope)}`
  const key = pick(chance, KEYS)
  const isWithoutRowid = key === 'INTEGER PRIMARY KEY' && chance.happens(0.25)
  let table: Table = { name, columns: [], assignsId: key.includes('PRIMARY') && !isWithoutRowid }
  const definitions = several(chance, [3, 6], () => {
    const [column, definition] = defineColumn(scope, table)
    table = { ...table, columns: [...table.columns, column] }
    return definition
  })
  schema.tables = [...schema.tables, table]
  return `CREATE TABLE ${name} (id ${key}, ${definitions.join(', ')})${isWithoutRowid ? ' WITHOUT ROWID' : ''}`
}

/** Statements that change the schema, and do the same to the scenario's picture of it. */
export const changeSchema = (scope: Scope): readonly string[] => {
  const changes = [createTrigger, createTrigger, createTrigger, createView, createView, createIndex, createIndex]
  changes.push(addColumn, addColumn, dropColumn, renameColumn, renameTable, recreateTable, copyTable, dropOther)
  return [pick(scope.chance, changes)(scope, pick(scope.chance, scope.schema.tables))].flat()
}

type Change = (scope: Scope, table: Table) => string | readonly string[]

const nameFor = (scope: Scope, kind: ColumnKind): string => {
  const name = `${kind}_${nextSerial(scope)}`
  return scope.chance.happens(0.9) ? name : pick(scope.chance, [`"${name} é"`, `[${name}]`, `\`${name}\``])
}

const defineColumn = (outer: Scope, table: Table): readonly [Column, string] => {
  const { chance, schema } = outer
  const kind = chance.happens(0.2) ? pick(chance, ['now', 'now', 'random'] as const) : pick(chance, KINDS)
  const name = nameFor(outer, kind)
  const defined = (column: Partial<Column>, ...parts: string[]): readonly [Column, string] => [
    { name, kind, ...column },
    [name, ...parts].filter(Boolean).join(' '),
  ]
  if (isVolatile({ name, kind })) {
    const [type, source] = pick(chance, VOLATILE[kind] ?? [])
    return defined({ source }, type, chance.happens(0.3) ? 'NOT NULL' : '', 'DEFAULT', source)
  }
  const type = pick(chance, TYPES[kind] ?? [])
  const alone = { ...outer, tables: [] }
  const scope = withColumns(alone, table)
  const roll = chance.integer(1, 24)
  if (roll <= 2 && table.columns.length > 0) {
    const storage = pick(chance, ['STORED', 'VIRTUAL'])
    return defined({ isGenerated: true }, type, `AS (${valueFor(scope, { name, kind })})`, storage)
  }
  if (roll <= 8) return defined({}, type, roll === 8 ? 'NOT NULL' : '', `DEFAULT (${valueFor(alone, { name, kind })})`)
  if (roll === 9) return defined({ isUnique: true }, type, 'UNIQUE')
  if (roll === 10) return defined({}, type, expand(scope, 'CHECK (id % 4 OR {bool})', 1))
  if (roll <= 12 && kind === 'number' && schema.tables.length > 0) {
    const parent = `REFERENCES ${pick(chance, schema.tables).name} (id)${pick(chance, ACTIONS)}`
    return defined({ source: pick(chance, ['1', '2', '3']) }, 'INTEGER', parent)
  }
  return defined({}, type)
}

const replaceTable = ({ schema }: Scope, old: Table, changes: Partial<Table>): void => {
  schema.tables = schema.tables.map((table) => (table === old ? { ...old, ...changes } : table))
}

const addColumn: Change = (scope, table) => {
  const [column, definition] = defineColumn(scope, table)
  const add = `ALTER TABLE ${table.name} ADD COLUMN ${definition}`
  // SQLite refuses most of these for a table with rows. So the scenario does not count on the column, or empties the table.
  const mayFail = /UNIQUE|STORED|DEFAULT/.test(definition)
  if (mayFail && scope.chance.happens(0.5)) return add
  if (!definition.includes('UNIQUE')) replaceTable(scope, table, { columns: [...table.columns, column] })
  return mayFail ? [`DELETE FROM ${table.name}`, add] : add
}

const dropColumn: Change = (scope, table) => {
  const [last] = table.columns.slice(-1)
  if (last === undefined || table.columns.length < 3) return []
  replaceTable(scope, table, { columns: table.columns.slice(0, -1) })
  return `ALTER TABLE ${table.name} DROP COLUMN ${last.name}`
}

const renameColumn: Change = (scope, table) => {
  const old = pick(scope.chance, table.columns)
  const name = nameFor(scope, old.kind)
  replaceTable(scope, table, { columns: table.columns.map((one) => (one === old ? { ...old, name } : one)) })
  return `ALTER TABLE ${table.name} RENAME COLUMN ${old.name} TO ${name}`
}

const renameTable: Change = (scope, table) => {
  const name = `t${nextSerial(scope)}`
  replaceTable(scope, table, { name })
  return `ALTER TABLE ${table.name} RENAME TO ${name}`
}

/** The same columns with other types and defaults, as a migration leaves them for the triggers and views that use the table. */
const recreateTable: Change = (scope, table) => {
  const { chance } = scope
  const columns: Column[] = []
  const definitions = table.columns.map(({ name, kind }) => {
    const [type, source] = isVolatile({ name, kind }) ? pick(chance, VOLATILE[kind] ?? []) : []
    columns.push(source === undefined ? { name, kind } : { name, kind, source })
    return source === undefined ? `${name} ${pick(chance, TYPES[kind] ?? [])}` : `${name} ${type} DEFAULT ${source}`
  })
  replaceTable(scope, table, { columns, assignsId: true })
  return [`DROP TABLE ${table.name}`, `CREATE TABLE ${table.name} (id INTEGER PRIMARY KEY, ${definitions.join(', ')})`]
}

/** A SELECT with the columns of a new table or view. */
const selectFor = (outer: Scope, table: Table): readonly [readonly Column[], string] => {
  const scope = withColumns(outer, table)
  const kept = table.columns.filter(() => scope.chance.happens(0.5))
  const computed = several(scope.chance, [1, 2], (): Column => {
    const kind = pick(scope.chance, KINDS)
    return { name: nameFor(scope, kind), kind }
  })
  const list = ['id', ...kept.map(({ name }) => name)]
  list.push(...computed.map((column) => `${valueFor(scope, column, 2)} AS ${column.name}`))
  if (scope.chance.happens(0.2)) list.push(expand(scope, `{now} AS now_${nextSerial(scope)}`, 1))
  return [[...kept, ...computed], `SELECT ${list.join(', ')} FROM ${table.name}${where(scope)}`]
}

const copyTable: Change = (scope, table) => {
  const name = `copy${nextSerial(scope)}`
  const [, select] = selectFor(scope, table)
  return [`CREATE TABLE ${name} AS ${select}`, `SELECT * FROM ${name} ORDER BY id`, `DROP TABLE ${name}`]
}

const createView: Change = (scope, table) => {
  const name = `v${nextSerial(scope)}`
  const [columns, select] = selectFor({ ...scope, tables: scope.schema.tables }, table)
  scope.schema.views = [...scope.schema.views, { name, columns, assignsId: false }]
  return [`CREATE VIEW ${name} AS ${select}`, `SELECT * FROM ${name} ORDER BY id`]
}

const createIndex: Change = (outer, table) => {
  const scope = withColumns({ ...outer, tables: [] }, table)
  const name = `i${nextSerial(scope)}`
  const terms = pick(scope.chance, ['{column}', '{column} DESC, {column}', '+{any}', '{column}, +{plain}'])
  const unique = scope.chance.happens(0.15) ? 'UNIQUE ' : ''
  const partial = scope.chance.happens(0.25) ? ' WHERE {bool}' : ''
  outer.schema.others = [...outer.schema.others, `INDEX ${name}`]
  return expand(scope, `CREATE ${unique}INDEX ${name} ON ${table.name} (${terms})${partial}`, 1)
}

const createTrigger: Change = (outer, table) => {
  const { chance, schema } = outer
  const name = `g${nextSerial(outer)}`
  const event = pick(chance, ['INSERT', 'INSERT', 'UPDATE', 'UPDATE', 'DELETE'])
  const row = event === 'DELETE' ? 'old' : 'new'
  const scope = withColumns({ ...outer, tables: schema.tables }, table, row)
  const isAfter = chance.happens(0.75)
  // SQLite does not define what happens if a BEFORE trigger changes the row.
  const targets = schema.tables.filter((target) => isAfter || target !== table)
  const body = several(chance, [1, 2], () => {
    if (targets.length === 0 || chance.happens(0.2)) {
      const raise = isAfter || chance.happens(0.5) ? "RAISE(ABORT, 'not this row')" : 'RAISE(IGNORE)'
      return expand(scope, `SELECT ${raise} WHERE ${row}.id % 4 = 0 AND {bool}`, 1)
    }
    const target = pick(chance, targets)
    if (target === table || !target.assignsId) return `${updateAll(scope, target)} WHERE id = ${row}.id`
    const columns = someColumns(scope, target)
    const [names, values] = [columns.map((column) => column.name), columns.map((column) => valueFor(scope, column))]
    return `INSERT INTO ${target.name} (${['id', ...names].join(', ')}) VALUES (${['NULL', ...values].join(', ')})`
  })
  const when = chance.happens(0.3) ? expand(scope, ' WHEN {bool}', 1) : ''
  schema.others = [...schema.others, `TRIGGER ${name}`]
  return `CREATE TRIGGER ${name} ${isAfter ? 'AFTER' : 'BEFORE'} ${event} ON ${table.name}${when} BEGIN ${body.join('; ')}; END`
}

const dropOther: Change = ({ schema }) => {
  const [[first, ...others], [view, ...views]] = [schema.others, schema.views]
  Object.assign(schema, { others, views })
  return [...(first ? [`DROP ${first}`] : []), ...(view ? [`DROP VIEW IF EXISTS ${view.name}`] : [])]
}
