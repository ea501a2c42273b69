import { memoized } from '@dbcluster/base/portable'
import { isFromQuery, moduleOption } from '../definition.js'
import type { KnownSchema } from '../determinism/known-schema.js'
import type { SchemaRow } from '../determinism/schema-row.js'
import { asciiLower } from '../identifier.js'
import { refusal, shown } from '../refusals.js'
import { child } from '../syntax/node.js'
import { tryParse } from '../syntax/parse.js'
import { alterationOf, tableUnder } from '../syntax/table-definition.js'
import type { Tree } from '../syntax/tree.js'

/** The tables that a definition refers to after it has run, and the name that it takes. In lower case. */
export const storedNames = (tree: Tree): readonly string[] => {
  const { root } = tree
  const parents = tree.all('references').map((clause) => tree.nameOf(child(clause, 'name')))
  switch (root.kind) {
    case 'alterTable': {
      const { action, to } = alterationOf(tree)
      return action === 'renameTable' ? [tree.nameOf(root), tree.nameOf(to)] : parents
    }
    case 'createTable':
      return isFromQuery(tree) ? [tree.nameOf(root)] : [tree.nameOf(root), ...parents]
    case 'createIndex':
      return [tree.nameOf(root), tree.nameOf(tableUnder(tree))]
    case 'createTrigger':
    case 'createView':
      return tree
        .all('objectName')
        .filter(({ parent }) => parent?.kind !== 'table' || tree.commonTableOf(parent) === undefined)
        .map((name) => tree.nameOf(name))
    case 'createVirtualTable': {
      // A full-text table reads the table that `content=` names.
      const option = moduleOption(tree, ['content'])
      return [tree.nameOf(root), ...(option === undefined ? [] : [asciiLower(tree.unquoted(option + 2))])]
    }
    default:
      return []
  }
}

/**
 * Checks the name of a new temporary table or index. It is an ordinary one to SQLite, so it cannot hide an object of the database,
 * and a view, trigger or foreign key that names it would find it.
 * @param name in lower case
 * @throws DbClusterError `SQL_FORBIDDEN`
 */
export const checkTemporaryName = (name: string, { definitions = [] }: KnownSchema): void => {
  const user = definitions.find((row) => namesOf(row).has(name))
  if (user === undefined) return
  const message = `a temporary object cannot be named ${shown(name)}: the ${user.type} ${shown(user.name)} of the database uses that name`
  throw refusal('SQL_FORBIDDEN', message, 'give the temporary object another name')
}

/** Each definition is parsed once, however many temporary objects follow. */
const namesOf = memoized(({ name, sql }: SchemaRow): ReadonlySet<string> => {
  const tree = tryParse(sql)
  return new Set([asciiLower(name), ...(tree === undefined ? [] : storedNames(tree))])
})
