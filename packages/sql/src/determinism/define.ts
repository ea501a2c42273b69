import { applyEdits } from '../syntax/edits.js'
import { namedByText } from '../syntax/queries.js'
import { defaultValueOf } from '../syntax/table-definition.js'
import type { Tree } from '../syntax/tree.js'
import { readClock } from './clock.js'
import { added } from './guards.js'
import { encodeDefault } from './marker.js'
import type { Policy } from './policy.js'
import { rewrite } from './rewrite.js'
import { storedTrigger } from './stored-trigger.js'
import { strictPolicy, volatileDefaultOf } from './volatile.js'
import type { DeterminismContext } from './write-policy.js'

/**
 * A definition as it may be stored: defaults that differ by time or call are markers, and triggers and views read the connection's clock.
 * The text itself when there is nothing to change.
 * @throws DbClusterError `NONDETERMINISTIC_SQL` for such constructs elsewhere
 */
export const defineDeterministically = (tree: Tree, { schema }: DeterminismContext): string => {
  switch (tree.root.kind) {
    case 'createTable':
    case 'alterTable':
      return withDefaults(tree)
    case 'createTrigger':
      return storedTrigger(tree.sql, schema)
    case 'createIndex':
      rewrite(tree, strictPolicy('an index', INDEX_HINT))
      return tree.sql
    case 'createView':
      return rewrite(tree, viewPolicy(tree), tree.root, namedByText(tree))
    default:
      return tree.sql
  }
}

const VIEW_HINT = 'call it in the queries that read the view'
const INDEX_HINT = 'index only expressions of the columns'

const viewPolicy = (tree: Tree): Policy =>
  strictPolicy('a view', VIEW_HINT, {
    now: (keyword, offset) => readClock('view', keyword, tree.textFrom(offset)),
    lateNow: () => readClock('view', 'now'),
    added,
  })

/** Defaults that differ by time or call become markers. All other expressions must be deterministic. */
const withDefaults = (tree: Tree): string => {
  const policy = strictPolicy(
    'CHECK constraints, generated columns and table options',
    'give the column a DEFAULT, or compute the value in the INSERT',
  )
  for (const clause of tree.all('check', 'generated', 'primaryKey', 'unique')) rewrite(tree, policy, clause)
  const edits = tree.all('default').flatMap((clause) => {
    const original = volatileDefaultOf(tree, clause)
    return original === undefined ? [] : [{ ...tree.span(defaultValueOf(clause)), text: encodeDefault(original) }]
  })
  return applyEdits(tree.sql, edits)
}
