import { applyEdits, insertion } from './edits.js'
import { child, childrenOf } from './node.js'
import { tryParse } from './parse.js'
import type { Tree } from './tree.js'

/** A CREATE TABLE or CREATE INDEX as SQLite stores it: normalized keywords, then the original text from the object's name on. */
export const asStored = (sql: string): string => {
  const tree = tryParse(sql)
  const name = child(tree?.root, 'objectName')
  if (tree === undefined || name === undefined || !['createTable', 'createIndex'].includes(tree.root.kind)) return sql
  const kind = tree.keyword(tree.root.from + 1)
  const head = kind === 'UNIQUE' ? 'CREATE UNIQUE INDEX ' : `CREATE ${kind} `
  return head + sql.slice(tree.span({ from: name.end - 1, end: name.end }).start)
}

/** The CREATE TABLE text that SQLite stores after an ADD COLUMN. */
export const withAddedColumn = (sql: string, alter: Tree): string => {
  const tree = tryParse(sql)
  const last = childrenOf(tree?.root, 'columnDefinition').at(-1)
  const added = child(alter.root, 'columnDefinition')
  if (tree === undefined || last === undefined || added === undefined) return sql
  return applyEdits(sql, [insertion(startBehind(tree, last.end), `, ${alter.slice(added)}`)])
}

export const startBehind = (tree: Tree, end: number): number => tree.span({ from: end, end }).start
