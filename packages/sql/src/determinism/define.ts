import { VIEW_CLOCK_LEVEL } from '@dbcluster/protocol'
import type { StatementPlan } from '../plan.js'
import { readClock } from './clock.js'
import { added } from './guards.js'
import { encodeDefault, markerSql } from './marker.js'
import { nowFormOf } from './now.js'
import type { Policy } from './policy.js'
import { resultColumnsOf } from './result-columns.js'
import { rewrite } from './rewrite.js'
import { type Source, textAt } from './source.js'
import { storedTrigger } from './stored-trigger.js'
import { alterActionOf, type ColumnDefinition, columnsOf, readColumn, readTableDefinition } from './table-definition.js'
import { refuse, strictPolicy, volatileDefaultOf } from './volatile.js'
import type { DeterminismContext } from './write-policy.js'

/**
 * A definition as it may be stored: defaults that differ by time or call are markers, and triggers and views read the connection's clock.
 * The text itself when there is nothing to change.
 * @throws DbClusterError `NONDETERMINISTIC_SQL` for such constructs elsewhere
 */
export const defineDeterministically = (
  source: Source,
  plan: StatementPlan,
  { schema, level = VIEW_CLOCK_LEVEL }: DeterminismContext,
): string => {
  const whole = { from: 0, end: source.tokens.length }
  switch (plan.verb) {
    case 'CREATE TABLE': {
      const open = columnsOf(source)
      const columns = open === undefined ? [] : readTableDefinition(source, open).columns
      return withDefaults(source, columns)
    }
    case 'ALTER TABLE': {
      const { keyword, at } = alterActionOf(source)
      return withDefaults(source, keyword === 'ADD' ? [readColumn(source, { from: at, end: whole.end })] : [])
    }
    case 'CREATE TRIGGER':
      return storedTrigger(source.sql, schema)
    case 'CREATE INDEX':
      rewrite(source, strictPolicy('an index', INDEX_HINT), whole)
      return source.sql
    case 'CREATE VIEW': {
      const policy = level >= VIEW_CLOCK_LEVEL ? viewPolicy(source) : clocklessViewPolicy(source)
      return rewrite(source, policy, whole, resultColumnsOf(source, false))
    }
    default:
      return source.sql
  }
}

const VIEW_HINT = 'call it in the queries that read the view'
const INDEX_HINT = 'index only expressions of the columns'

const viewPolicy = (source: Source): Policy =>
  strictPolicy('a view', VIEW_HINT, {
    now: (keyword, offset) => readClock('view', keyword, textAt(source, offset)),
    lateNow: () => readClock('view', 'now'),
    added,
  })

/** Older nodes do not set the clock for all statements that can read a view. So a time value that turns out to be now fails. */
const clocklessViewPolicy = (source: Source): Policy => {
  const now = (_: string, offset?: number): never =>
    refuse(
      'a view can use the current time only when all nodes run release 0.3.0 or a newer one',
      'upgrade the other nodes, or write the condition on the time into the queries that read the view',
      offset,
    )
  const namesNow = source.tokens.some(
    (_, at) => nowFormOf(source.text(at).slice(1, -1)) === 'now' && /^['"]/.test(source.text(at)),
  )
  return strictPolicy('a view', VIEW_HINT, { now, lateNow: () => (namesNow ? now('now') : markerSql('time')) })
}

/** Everything between defaults must be deterministic; those that are not become markers. */
const withDefaults = (source: Source, columns: readonly ColumnDefinition[]): string => {
  const policy = strictPolicy(
    'CHECK constraints, generated columns and table options',
    'give the column a DEFAULT, or compute the value in the INSERT',
  )
  const pieces: string[] = []
  let from = 0
  const copy = (end: number): void => {
    const between = { from, end }
    rewrite(source, policy, between)
    pieces.push(source.sql.slice(source.tokens[from - 1]?.end ?? 0, source.tokens[end]?.start ?? source.sql.length))
  }
  for (const range of columns.flatMap(({ defaults }) => defaults)) {
    copy(range.from)
    const original = volatileDefaultOf(source, range)
    pieces.push(original === undefined ? source.slice(range) : encodeDefault(original))
    from = range.end
  }
  copy(source.tokens.length)
  return pieces.join('')
}
