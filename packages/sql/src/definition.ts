import { checkOwnName } from './forbidden-names.js'
import { asciiLower } from './identifier.js'
import { refusal } from './refusals.js'
import { child, type Node, operandsOf } from './syntax/node.js'
import { alterationOf, tableUnder } from './syntax/table-definition.js'
import type { Tree } from './syntax/tree.js'

/** Verbs of statements that change the schema or what SQLite derives from it. */
export type DefinitionVerb =
  | 'CREATE TABLE'
  | 'CREATE INDEX'
  | 'CREATE VIEW'
  | 'CREATE TRIGGER'
  | 'CREATE VIRTUAL TABLE'
  | 'DROP TABLE'
  | 'DROP INDEX'
  | 'DROP VIEW'
  | 'DROP TRIGGER'
  | 'ALTER TABLE'
  | 'REINDEX'
  | 'ANALYZE'

const VERBS: Readonly<Partial<Record<Node['kind'], DefinitionVerb>>> = {
  alterTable: 'ALTER TABLE',
  createIndex: 'CREATE INDEX',
  createTable: 'CREATE TABLE',
  createTrigger: 'CREATE TRIGGER',
  createView: 'CREATE VIEW',
  createVirtualTable: 'CREATE VIRTUAL TABLE',
}

/** Checks a CREATE, ALTER or DROP. @returns its verb @throws DbClusterError `SQL_FORBIDDEN`, `SQL_ERROR` */
export const checkDefinition = (tree: Tree): DefinitionVerb => {
  const { root } = tree
  const second = tree.keyword(root.from + 1)
  if (isTemporary(tree)) {
    const message = 'temporary objects are not allowed, except for a table within one transaction'
    throw refusal('SQL_FORBIDDEN', message, TEMPORARY_HINTS[root.kind] ?? '', tree.tokens[root.from + 1]?.start)
  }
  checkOwnName(tree, child(root, 'objectName'))
  checkOwnName(tree, tableUnder(tree))
  if (root.kind === 'alterTable') checkAlteration(tree)
  if (root.kind === 'createVirtualTable') checkModule(tree)
  return VERBS[root.kind] ?? (`DROP ${second}` as DefinitionVerb)
}

const TEMPORARY_HINTS: Readonly<Partial<Record<Node['kind'], string>>> = {
  createTable:
    'clients share a connection: send all statements that use the table as one transaction (BEGIN … COMMIT), or leave TEMP out',
  createTrigger: 'create the trigger without TEMP, and drop it in the same transaction',
  createView: 'write the query into a WITH clause, or create the view without TEMP and drop it afterwards',
}

/** Whether a CREATE has `TEMP`. */
export const isTemporary = (tree: Tree): boolean => ['TEMP', 'TEMPORARY'].includes(tree.keyword(tree.root.from + 1))

/** Whether a CREATE or DROP has `IF NOT EXISTS` or `IF EXISTS`. */
export const isConditional = (tree: Tree): boolean =>
  tree.keyword((child(tree.root, 'objectName')?.from ?? 0) - 1) === 'EXISTS'

/** Whether a statement is a `CREATE TABLE … AS`, which runs a query at once. Other definitions are only stored. */
export const isFromQuery = ({ root }: Tree): boolean =>
  root.kind === 'createTable' && child(root, 'query') !== undefined

const checkAlteration = (tree: Tree): void => {
  const { action, at, to } = alterationOf(tree)
  if (action === 'renameTable') checkOwnName(tree, to)
  if (tree.keyword(at) !== 'ALTER' || action === 'redefineColumn') return
  const hint = 'write the whole column again: ALTER TABLE t ALTER COLUMN c TO c TEXT NOT NULL'
  throw refusal('SQL_ERROR', 'this form of ALTER COLUMN is not supported', hint, tree.tokens[at]?.start)
}

/** Modules whose tables live inside the database and read nothing else. */
const MODULES: ReadonlySet<string> = new Set([
  'fts3',
  'fts3tokenize',
  'fts4',
  'fts4aux',
  'fts5',
  'fts5vocab',
  'rtree',
  'rtree_i32',
])

const checkModule = (tree: Tree): void => {
  const name = child(tree.root, 'name')
  const module = tree.nameOf(name)
  if (!MODULES.has(module)) {
    const hint = `use one of ${[...MODULES].join(', ')}`
    const message = `virtual tables of the module ${module.slice(0, 64)} are not allowed`
    throw refusal('SQL_FORBIDDEN', message, hint, name && tree.span(name).start)
  }
  // FTS3 and FTS4 paste the function names of these options into statements of their own.
  const option = module === 'fts3' || module === 'fts4' ? moduleOption(tree, ['compress', 'uncompress']) : undefined
  if (option === undefined) return
  const hint = 'leave the options compress and uncompress out'
  throw refusal('SQL_FORBIDDEN', 'a full-text table cannot name functions', hint, tree.tokens[option]?.start)
}

/** The token of the first `name=` among the arguments of a virtual table that has one of these names. */
export const moduleOption = (tree: Tree, names: readonly string[]): number | undefined => {
  const { from = 0, end = 0 } = child(tree.root, 'moduleArguments') ?? {}
  for (let at = from; at < end; at++) {
    if (names.includes(asciiLower(tree.unquoted(at))) && tree.text(at + 1).startsWith('=')) return at
  }
  return undefined
}

/** Checks a VACUUM. @throws DbClusterError `SQL_FORBIDDEN` for VACUUM INTO, which writes a file; `SQL_ERROR` */
export const checkVacuum = (tree: Tree): void => {
  const [file] = operandsOf(tree.root)
  const schema = child(tree.root, 'name')
  if (file !== undefined) {
    const hint = 'to get the database as a file, export it: dbcluster db export NAME FILE'
    throw refusal('SQL_FORBIDDEN', 'VACUUM INTO is not allowed', hint, tree.tokens[file.from - 1]?.start)
  }
  if (schema === undefined || tree.nameOf(schema) === 'main') return
  throw refusal('SQL_ERROR', 'VACUUM knows only the schema main', 'leave the name out', tree.span(schema).start)
}
