import { ALTER_COLUMN_LEVEL, DbClusterError, VIEW_CLOCK_LEVEL } from '@dbcluster/protocol'
import { calledFunctions } from '../dialect/unusable-definitions.js'
import { applyEdits } from '../syntax/edits.js'
import { namedByText } from '../syntax/queries.js'
import { defaultValueOf } from '../syntax/table-definition.js'
import type { Tree } from '../syntax/tree.js'
import { isVectorIndex } from '../vectors/vector-index.js'
import { readClock } from './clock.js'
import { added } from './guards.js'
import { encodeDefault, markerSql } from './marker.js'
import { nowFormOf } from './now.js'
import type { Policy } from './policy.js'
import { rewrite } from './rewrite.js'
import { storedTrigger } from './stored-trigger.js'
import { refuse, strictPolicy, volatileDefaultOf } from './volatile.js'
import type { DeterminismContext } from './write-policy.js'

/**
 * A definition as it may be stored: defaults that differ by time or call are markers, and triggers and views read the connection's clock.
 * The text itself when there is nothing to change.
 * @throws DbClusterError `NONDETERMINISTIC_SQL` for such constructs elsewhere
 */
export const defineDeterministically = (
  tree: Tree,
  { schema, level = VIEW_CLOCK_LEVEL }: DeterminismContext,
): string => {
  switch (tree.root.kind) {
    case 'createTable':
    case 'alterTable':
      return withDefaults(tree)
    case 'createTrigger':
      return storedTrigger(tree.sql, schema)
    case 'createIndex':
      rewrite(tree, strictPolicy('an index', INDEX_HINT))
      return tree.sql
    case 'createView': {
      const policy = level >= VIEW_CLOCK_LEVEL ? viewPolicy(tree) : clocklessViewPolicy(tree)
      return rewrite(tree, policy, tree.root, namedByText(tree))
    }
    default:
      return tree.sql
  }
}

/**
 * A leader of an earlier release could neither fill a default with `uuid()` nor renew a vector index.
 * @throws DbClusterError `UPGRADE_REQUIRED` for such a definition, until all nodes know them
 */
export const requireDialectLevel = (sql: string, level = ALTER_COLUMN_LEVEL): void => {
  if (level >= ALTER_COLUMN_LEVEL) return
  const what = isVectorIndex(sql) ? 'a vector index' : calledFunctions(sql).includes('uuid') && 'uuid() in a definition'
  if (what === false) return
  throw new DbClusterError(
    'UPGRADE_REQUIRED',
    `${what} needs level ${ALTER_COLUMN_LEVEL}, and the network has level ${level}`,
    {
      hint: 'upgrade all nodes first (docs/upgrading.md)',
    },
  )
}

const VIEW_HINT = 'call it in the queries that read the view'
const INDEX_HINT = 'index only expressions of the columns'

const viewPolicy = (tree: Tree): Policy =>
  strictPolicy('a view', VIEW_HINT, {
    now: (keyword, offset) => readClock('view', keyword, tree.textFrom(offset)),
    lateNow: () => readClock('view', 'now'),
    added,
  })

/** Older nodes do not set the clock for all statements that can read a view. So a time value that turns out to be now fails. */
const clocklessViewPolicy = (tree: Tree): Policy => {
  const now = (_: string, offset?: number): never =>
    refuse(
      'a view can use the current time only when all nodes run release 0.3.0 or a newer one',
      'upgrade the other nodes, or write the condition on the time into the queries that read the view',
      offset,
    )
  const namesNow = tree
    .all('literal', 'column')
    .some(({ end }) => /^['"]/.test(tree.text(end - 1)) && nowFormOf(tree.unquoted(end - 1)) === 'now')
  return strictPolicy('a view', VIEW_HINT, { now, lateNow: () => (namesNow ? now('now') : markerSql('time')) })
}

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
