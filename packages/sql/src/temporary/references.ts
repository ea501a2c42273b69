import { asciiLower, quoteIdentifier, quoteString } from '../identifier.js'
import { pragmaOf } from '../pragma-syntax.js'
import { refusal, shown } from '../refusals.js'
import { type Edit, insertion } from '../syntax/edits.js'
import { child, childrenOf, type Node, operandsOf } from '../syntax/node.js'
import { namedByText } from '../syntax/queries.js'
import type { Tree } from '../syntax/tree.js'

/** The temporary tables and indexes of a transaction, each with the name of its table. All names are in lower case. */
export type TemporaryNames = ReadonlyMap<string, string>

/** What the names of temporary tables may add to one statement that reads the catalog. */
const LISTED_MAX_CHARS = 16 * 1024

const CATALOGS: ReadonlyMap<string, 'main' | 'temp'> = new Map([
  ['sqlite_master', 'main'],
  ['sqlite_schema', 'main'],
  ['sqlite_temp_master', 'temp'],
  ['sqlite_temp_schema', 'temp'],
])

/**
 * The edits that let a statement find temporary tables in the schema `temp`, and only there.
 * @throws DbClusterError `SQL_FORBIDDEN`; `SQL_ERROR` for `main.` before a temporary table
 */
export const referenceEdits = (tree: Tree, names: TemporaryNames): readonly Edit[] => {
  if (tree.keyword(tree.root.from) === 'PRAGMA') return pragmaEdits(tree, names)
  const catalogs = tree.all('table').filter((table) => readsCatalog(tree, table))
  const list = catalogs.length === 0 ? '' : [...new Set(names.values())].map(quoteString).join()
  if (catalogs.length * list.length > LISTED_MAX_CHARS) throw whileTemporary('so many reads of sqlite_schema')
  const edits = new Map<Node, Edit>(catalogs.map((table) => [table, catalogEdit(tree, table, list)]))
  for (const node of tree.all('objectName', 'column')) {
    const [schema, object] = childrenOf(node, 'name').slice(node.kind === 'column' ? -3 : -2)
    const isQualified = node.children.length === (node.kind === 'column' ? 3 : 2)
    if (schema === undefined || !isQualified || node.parent === tree.root || !names.has(tree.nameOf(object))) continue
    if (tree.nameOf(schema) === 'main') throw noSuchTable(tree, node)
    if (tree.nameOf(schema) === 'temp') edits.set(node, { ...tree.span(schema), text: 'main' })
  }
  if (edits.size === 0) return []
  const changed = new Set<Node>()
  for (const node of edits.keys())
    for (let outer = node.parent; outer !== undefined && !changed.has(outer); outer = outer.parent) changed.add(outer)
  // SQLite names a column by its text, unless it is a plain column.
  const aliases = namedByText(tree)
    .filter((result) => changed.has(result) && result.children[0]?.kind !== 'column')
    .map((result) => insertion(tree.span(result).end, ` AS ${quoteIdentifier(tree.slice(result))} `))
  return [...edits.values(), ...aliases]
}

/** SQLite's error for an object that is not in the schema that a statement names. */
export const noSuchTable = (tree: Tree, name: Node): Error => {
  const text = childrenOf(name, 'name').map((part) => tree.writtenName(part))
  const hint = 'a temporary table is in the schema temp, until its transaction ends. All other tables are in main'
  return refusal('SQL_ERROR', `no such table: ${text.slice(0, 2).join('.').slice(0, 128)}`, hint)
}

/** @throws DbClusterError `SQL_FORBIDDEN` for a function that would show a temporary table in the wrong schema */
const readsCatalog = (tree: Tree, table: Node): boolean => {
  const name = tree.nameOf(table)
  if (tree.commonTableOf(table) !== undefined) return false
  const namesSchema = name.startsWith('pragma_') && operandsOf(child(table, 'list')).length > 1
  if (name === 'pragma_table_list') throw whileTemporary(name)
  if (namesSchema) throw whileTemporary(`${shown(name)} with a schema`)
  return CATALOGS.has(name)
}

const catalogEdit = (tree: Tree, table: Node, list: string): Edit => {
  const object = child(table, 'objectName') ?? table
  const name = tree.nameOf(table)
  const isTemporary = CATALOGS.get(name) === 'temp' || tree.qualifierOf(object) === 'temp'
  const rows = `SELECT * FROM main.sqlite_schema WHERE lower(tbl_name) ${isTemporary ? '' : 'NOT '}IN (${list})`
  return { ...tree.span(object), text: `(${rows})${child(table, 'alias') === undefined ? ` AS ${name} ` : ''}` }
}

const pragmaEdits = (tree: Tree, names: TemporaryNames): readonly Edit[] => {
  const { name = '', argument = '' } = pragmaOf(tree.slice(tree.root)) ?? {}
  if (name === 'table_list') throw whileTemporary('PRAGMA table_list')
  const [schema, pragma] = childrenOf(child(tree.root, 'objectName'), 'name')
  if (schema === undefined || pragma === undefined || !names.has(asciiLower(argument))) return []
  // Tools look for a table in both schemas. The planner answers for `temp` that there is none.
  const other = { main: 'temp', temp: 'main' }[tree.nameOf(schema)]
  return other === undefined ? [] : [{ ...tree.span(schema), text: other }]
}

const whileTemporary = (what: string): Error =>
  refusal(
    'SQL_FORBIDDEN',
    `a transaction with a temporary table cannot have ${what}`,
    'drop the temporary table first, or read sqlite_schema and sqlite_temp_schema once',
  )
