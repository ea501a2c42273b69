import { asciiLower, quoteString } from '../identifier.js'
import { applyEdits } from '../syntax/edits.js'
import { childrenOf } from '../syntax/node.js'
import { startBehind } from '../syntax/stored-text.js'
import type { Tree } from '../syntax/tree.js'
import type { TableColumn } from './column-change.js'

/** An empty table with the new definition. It exists only within the statement. */
const PROBE = '_dbcluster_altered'

/** The text of a table with another definition of a column. As in libSQL, it replaces everything up to the next comma. */
export const withColumn = ({ tree, node }: TableColumn, definition: string): string =>
  applyEdits(tree.sql, [{ start: tree.span(node).start, end: startBehind(tree, node.end), text: definition }])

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
