import { applyEdits } from '../syntax/edits.js'
import { tryParse } from '../syntax/parse.js'
import { withoutRewrites } from '../syntax/stored-form.js'
import { withoutGuards } from './guards.js'
import { restoreDefaults } from './marker.js'

/** The text of a definition as its owner wrote it, from the form that replicas store. */
export const originalDefinition = (sql: string): string =>
  withPlainSizes(withoutRewrites(withoutGuards(restoreDefaults(sql))))

/** Nodes accept a type such as `VARCHAR(1_000)`, but no SQLite reads it. It would make an export unreadable. */
const withPlainSizes = (sql: string): string => {
  const tree = /\b\d\w*_[\da-f]/i.test(sql) && /^\s*(?:CREATE|ALTER)\b/i.test(sql) ? tryParse(sql) : undefined
  if (tree === undefined) return sql
  const numbers = tree
    .all('type')
    .flatMap(({ from, end }) => tree.tokens.slice(from, end))
    .filter(({ type }) => type === 'number')
  return applyEdits(
    sql,
    numbers.map(({ start, end }) => ({ start, end, text: sql.slice(start, end).replaceAll('_', '') })),
  )
}
