import { asciiLower, quoteString } from '../identifier.js'
import { applyEdits, insertion } from '../syntax/edits.js'
import { child, childrenOf } from '../syntax/node.js'
import { tryParse } from '../syntax/parse.js'
import type { Tree } from '../syntax/tree.js'
import type { TableColumn } from './column-change.js'

/** An empty table with the new definition. It exists only within the statement. */
const PROBE = '_dbcluster_altered'

/** A CREATE TABLE or CREATE INDEX as SQLite stores it: from the name on, behind its own words. */
export const asStored = (sql: string): string => {
  const tree = tryParse(sql)
  const name = child(tree?.root, 'objectName')
  if (tree === undefined || name === undefined || !['createTable', 'createIndex'].includes(tree.root.kind)) return sql
  const kind = tree.keyword(tree.root.from + 1)
  const head = kind === 'UNIQUE' ? 'CREATE UNIQUE INDEX ' : `CREATE ${kind} `
  return head + sql.slice(tree.span({ from: name.end - 1, end: name.end }).start)
}

/** The text of a table with another definition of a column. As in libSQL, it replaces everything up to the next comma. */
export const withColumn = ({ tree, node }: TableColumn, definition: string): string =>
  applyEdits(tree.sql, [{ start: tree.span(node).start, end: startBehind(tree, node.end), text: definition }])

/** The text that SQLite gives a table at an ADD COLUMN. */
export const withAddedColumn = (sql: string, alter: Tree): string => {
  const tree = tryParse(sql)
  const last = childrenOf(tree?.root, 'columnDefinition').at(-1)
  const added = child(alter.root, 'columnDefinition')
  if (tree === undefined || last === undefined || added === undefined) return sql
  return applyEdits(sql, [insertion(startBehind(tree, last.end), `, ${alter.slice(added)}`)])
}

const startBehind = (tree: Tree, end: number): number => tree.span({ from: end, end }).start

/** A column such as `other.a` in the definition of a table. The probe cannot judge it, because it has another name. */
export const foreignColumnIn = (tree: Tree): string | undefined => {
  const found = tree.all('column').find((one) => !['', tree.nameOf(tree.root)].includes(tree.qualifierOf(one)))
  return found && tree.slice(found)
}

/**
 * Statements that replace the text of a table in `sqlite_schema` (https://sqlite.org/lang_altertable.html#otheralter). SQLite first
 * creates a probe from the text, so a wrong text fails as a CREATE TABLE does. The probe also raises the schema version before the
 * edit and after it, so all connections load the schema again, also after a rollback.
 * @param old the edit has no effect on another text, or without the probe, even if it runs behind a failure
 */
export const replaceText = (tree: Tree, old?: string): readonly string[] => {
  const qualifiers = tree.all('column').flatMap((column) => childrenOf(column, 'name').slice(-2, -1))
  const edits = [...childrenOf(tree.root, 'objectName'), ...qualifiers].map((name) => ({
    ...tree.span(name),
    text: ` ${PROBE} `,
  }))
  const conditions = [
    `type='table' AND lower(name)=${quoteString(asciiLower(tree.writtenName(tree.root)))}`,
    `EXISTS(SELECT 1 FROM sqlite_schema WHERE name='${PROBE}')`,
    ...(old === undefined ? [] : [`sql=${quoteString(old)}`]),
  ]
  return [
    applyEdits(tree.sql, edits),
    'PRAGMA writable_schema=ON',
    `UPDATE sqlite_schema SET sql=${quoteString(tree.sql)} WHERE ${conditions.join(' AND ')}`,
    'PRAGMA writable_schema=RESET',
    `DROP TABLE ${PROBE}`,
  ]
}
