import { memoized } from '@dbcluster/base/portable'
import type { SchemaRow } from '../determinism/schema-row.js'
import { asciiLower } from '../identifier.js'
import { child } from '../syntax/node.js'
import { tryParse } from '../syntax/parse.js'
import type { Tree } from '../syntax/tree.js'
import type { Engine } from './engine.js'
import { missingFunction } from './missing-functions.js'

/**
 * The views that call a function which an engine lacks, also through an earlier view. Reads can use them, and rqlited cannot.
 * @returns the name of that function, by the name of the view; both in lower case
 */
export const unusableViews = (definitions: readonly SchemaRow[], engine: Engine): ReadonlyMap<string, string> => {
  const views = new Map<string, string>()
  for (const row of definitions) {
    if (row.type !== 'view') continue
    const missing = missingCall(row, engine) ?? views.get(usesOf(row).tables.find((one) => views.has(one)) ?? '')
    if (missing !== undefined) views.set(asciiLower(row.name), missing)
  }
  return views
}

/** The first function that a definition calls, and an engine lacks. */
export const missingCall = (row: SchemaRow, engine: Engine): string | undefined =>
  usesOf(row).calls.find((name) => missingFunction(engine, name) !== undefined)

const usesOf = memoized(({ sql }: SchemaRow) => {
  const tree = tryParse(sql)
  const tableCalls = tree?.all('table').flatMap((node) => (child(node, 'list') ? tree.nameOf(node) : [])) ?? []
  return { calls: [...new Set([...functionsOf(tree), ...tableCalls])], tables: [...new Set(tablesOf(tree))] }
})

const tablesOf = (tree: Tree | undefined): readonly string[] =>
  tree?.all('table').flatMap((table) => (tree.commonTableOf(table) ? [] : tree.nameOf(table))) ?? []

/** The functions that a statement calls, also by the operator REGEXP, in lower case. Table-valued ones are left out. */
export const calledFunctions = (sql: string): readonly string[] => [...new Set(functionsOf(tryParse(sql)))]

const functionsOf = (tree: Tree | undefined): readonly string[] =>
  tree?.all('call', 'operation').flatMap((node) => {
    if (node.kind === 'call') return tree.nameOf(node)
    return tree.operatorOf(node).endsWith('REGEXP') ? 'regexp' : []
  }) ?? []

/** The first of these views that a statement reads. */
export const usedView = (sql: string, views: ReadonlyMap<string, string>): string | undefined =>
  views.size === 0 ? undefined : tablesOf(tryParse(sql)).find((name) => views.has(name))
