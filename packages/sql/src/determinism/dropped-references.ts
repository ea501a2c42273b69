import { asciiLower, quoteIdentifier, quoteString } from '../identifier.js'
import type { StatementPlan } from '../plan.js'
import type { KnownSchema } from './known-schema.js'

/** Begins what the check fails with; what would be lost follows, as `12 of orders`. */
const LOST = 'dbcluster lost rows: '

/**
 * DROP TABLE deletes the rows of the table first, and so, through foreign keys, rows of other tables, or what refers to it in them. That is
 * seldom meant: a migration that recreates a table loses its children. This is a query that fails if there are such rows; undefined if the
 * statement can change no other table.
 */
export const checkReferences = ({ verb, target }: StatementPlan, schema: KnownSchema): string | undefined => {
  if (verb !== 'DROP TABLE' || target === undefined) return undefined
  const dropped = asciiLower(target)
  const counts = [...schema].flatMap(([name, { references }]) => {
    const own = references.filter(({ to }) => to === dropped && name !== dropped)
    if (own.length === 0) return []
    const refers = own.map(({ columns }) =>
      columns.map((column) => `${quoteIdentifier(column)} IS NOT NULL`).join(' AND '),
    )
    const where = refers.map((condition) => `(${condition})`).join(' OR ')
    return [`SELECT count(*)AS n,${quoteString(name)}AS t FROM ${quoteIdentifier(name)} WHERE ${where}`]
  })
  if (counts.length === 0) return undefined
  return `SELECT CASE WHEN sum(n)>0 THEN json_extract('{}',${quoteString(LOST)}||group_concat(n||' of '||t,', '))ELSE 0 END FROM (${counts.join(' UNION ALL ')})WHERE n>0`
}

/** What a DROP TABLE would have taken from other tables, as {@link checkReferences} failed with it. */
export const lostRowsIn = (message: string): string | undefined => {
  const at = message.indexOf(LOST)
  return at < 0 ? undefined : message.slice(at + LOST.length).replace(/'$/, '')
}
