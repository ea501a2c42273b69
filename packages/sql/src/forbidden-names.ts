import { DRAWN_TABLE, POOL_TABLE } from './determinism/pool-tables.js'
import { asciiLower, isReservedName } from './identifier.js'
import { isAllowedPragmaFunction } from './pragmas.js'
import { refusal } from './refusals.js'
import { child, type Node, operandsOf } from './syntax/node.js'
import type { Tree } from './syntax/tree.js'
import { refuseOtherVectors } from './vectors/other-vectors.js'

/**
 * Functions that reach beyond the database: files, other code, the process. Most are not in rqlited's SQLite; they are
 * refused all the same, since an operator's build may have them (https://sqlite.org/cli.html, ext/misc of SQLite).
 */
const FORBIDDEN_FUNCTIONS: ReadonlySet<string> = new Set([
  'edit',
  'eval',
  'fsdir',
  'fts3_tokenizer',
  'load_extension',
  'lsdir',
  'lsmode',
  'readfile',
  'realpath',
  'sha3_query',
  'sqlite_log',
  'sqlite_dbdata',
  'sqlite_dbpage',
  'sqlite_dbptr',
  'symlink',
  'writefile',
  'zipfile',
])

/** Those of them that give a table, and so are called in FROM. */
const TABLE_FUNCTIONS: ReadonlySet<string> = new Set(['fsdir', 'lsdir', 'zipfile'])

const POOL_TABLES: ReadonlySet<string> = new Set([POOL_TABLE, DRAWN_TABLE])
/** Tables that need no call: the database's raw pages, and random values that no row has yet. */
const FORBIDDEN_TABLES: ReadonlySet<string> = new Set([
  'sqlite_dbpage',
  'sqlite_dbdata',
  'sqlite_dbptr',
  ...POOL_TABLES,
])

/**
 * The only table of SQLite that applications write: resetting AUTOINCREMENT counters is documented
 * (https://sqlite.org/autoinc.html), and query builders do it to empty a table.
 */
const WRITABLE_RESERVED = 'sqlite_sequence'

/** The names of these statements neither make a table nor read one. */
const OTHER_OBJECTS: ReadonlySet<string | undefined> = new Set(['command', 'createIndex', 'createTrigger', 'drop'])

/**
 * Refuses a statement that calls a forbidden function, reads a forbidden table or writes one of the system, also within a trigger.
 * @throws DbClusterError `SQL_FORBIDDEN`
 */
export const refuseForbiddenNames = (tree: Tree, mayUsePool = false): void => {
  for (const node of tree.nodes) {
    if (mayUsePool && node.kind !== 'call' && POOL_TABLES.has(tree.nameOf(node))) continue
    switch (node.kind) {
      case 'call':
        refuseOtherVectors(tree, node)
        if (FORBIDDEN_FUNCTIONS.has(tree.nameOf(node))) throw forbiddenCall(tree, node)
        refuseTimeOfUuid(tree, node)
        break
      case 'table':
        refuseOtherVectors(tree, node)
        if (child(node, 'list') !== undefined && TABLE_FUNCTIONS.has(tree.nameOf(node))) throw forbiddenCall(tree, node)
        break
      case 'objectName':
        if (!OTHER_OBJECTS.has(node.parent?.kind)) refuseForbiddenTable(tree, node.end - 1)
        break
      case 'references':
        refuseForbiddenTable(tree, node.from + 1)
        // The foreign key could make the node's own writes to that table fail.
        if (/^_dbcluster/i.test(tree.unquoted(node.from + 1)))
          throw reserved(tree.unquoted(node.from + 1), tree.span(node).start)
        break
      case 'moduleArguments':
        // A full-text table reads the table that `content=` names.
        for (let at = node.from; at < node.end; at++) refuseForbiddenTable(tree, at)
        break
      case 'insert':
      case 'update':
      case 'delete':
        if (tree.nameOf(node) === WRITABLE_RESERVED) checkSchema(tree, child(node, 'objectName'))
        else checkOwnName(tree, child(node, 'objectName'))
        break
      default:
    }
  }
}

/** Checks the name of an object that is written, created, altered or dropped. @throws DbClusterError `SQL_FORBIDDEN` */
export const checkOwnName = (tree: Tree, node: Node | undefined): void => {
  if (node === undefined) return
  const name = tree.writtenName(node)
  if (isReservedName(name)) throw reserved(name, tree.span(node).start)
  if (node.parent?.kind === 'alterTable') refuseForbiddenTable(tree, node.end - 1)
  checkSchema(tree, node)
}

const reserved = (name: string, offset: number): Error => {
  const hint = 'names that begin with sqlite_, _rqlite or _dbcluster belong to the system; take another one'
  return refusal('SQL_FORBIDDEN', `${name.slice(0, 64)} is a reserved name`, hint, offset)
}

const checkSchema = (tree: Tree, node: Node | undefined): void => {
  if (node === undefined || node.children.length < 2 || tree.qualifierOf(node) === 'main') return
  const hint = 'there is one schema, main. Only a transaction can have temporary tables, with indexes, until it ends'
  const message = `the schema ${tree.unquoted(node.from).slice(0, 64)} cannot be written`
  throw refusal('SQL_FORBIDDEN', message, hint, tree.span(node).start)
}

/** A later SQLite may have more PRAGMAs, so every name that looks like one of their tables is refused unless it is allowed. */
const refuseForbiddenTable = (tree: Tree, at: number): void => {
  const name = asciiLower(tree.unquoted(at))
  const isPragma = /^pragma_[a-z0-9_]+$/.test(name) && !isAllowedPragmaFunction(name)
  if (!isPragma && !FORBIDDEN_TABLES.has(name)) return
  const hint = `${REACHES_BEYOND}. The name of your own table cannot begin with pragma_ or sqlite_`
  throw refusal('SQL_FORBIDDEN', `${isPragma ? '' : 'the table '}${name} is not allowed`, hint, tree.tokens[at]?.start)
}

/** The node replaces the whole call, so no SQLite would see its argument. */
const refuseTimeOfUuid = (tree: Tree, call: Node): void => {
  if (tree.nameOf(call) !== 'uuid7' || operandsOf(call).length === 0) return
  const hint = 'uuid7() takes the current time. For another time, generate the UUID in the application'
  throw refusal('SQL_ERROR', 'wrong number of arguments to function uuid7()', hint, tree.span(call).start)
}

const REACHES_BEYOND = 'it would reach beyond this database'

const forbiddenCall = (tree: Tree, node: Node): Error =>
  refusal('SQL_FORBIDDEN', `the function ${tree.nameOf(node)}() is not allowed`, REACHES_BEYOND, tree.span(node).start)
