import { memoized } from '@dbcluster/base/portable'
import { chained } from '../chained.js'
import { asciiLower, quoteIdentifier, quoteString } from '../identifier.js'
import type { StatementPlan } from '../plan.js'
import { Source } from '../syntax/source.js'
import type { KnownSchema } from './known-schema.js'

/*
 * DROP TABLE deletes the rows of the table first, and so, through foreign keys, rows of other tables, or what refers to it in them. That is
 * seldom meant: a migration that recreates a table loses its children. A transaction may drop the children too, or restore them.
 */

/** Begins what a check fails with; what would be lost follows, as `12 of orders`. */
const LOST = 'dbcluster lost rows: '
/** How many rows had each value of a foreign key before a DROP TABLE. */
const COUNTS = '_dbcluster_children'

/** A foreign key whose rows a DROP TABLE may delete or change. */
export interface Loss {
  /** The table that has the key, in lower case. */
  readonly table: string
  readonly columns: readonly string[]
  /** `used` if a later statement may have passed the loss on, for example to a copy. `dropped` if the table was dropped before that. */
  readonly state: 'unread' | 'used' | 'dropped'
}

/** A query that fails if a statement would change rows of other tables; undefined if it can change none. */
export const checkReferences = (plan: StatementPlan, schema: KnownSchema): string | undefined => {
  const counts = countsOf(childrenOf(plan, schema))
  return counts.length === 0 ? undefined : failIfAny(counts)
}

/** Whether one of the later statements of a transaction may undo what a DROP TABLE does to other tables. */
export const mayBeMended = (plan: StatementPlan, schema: KnownSchema, later: readonly StatementPlan[]): boolean => {
  const tables = new Set(childrenOf(plan, schema).map(({ table }) => table))
  return tables.size > 0 && later.some((one) => [...namesIn(one)].some((name) => tables.has(name)))
}

/**
 * Follows one statement of a transaction, for {@link checkLosses}.
 * @returns the losses with those of this statement, and what must run before it
 */
export const followLosses = (
  earlier: readonly Loss[],
  plan: StatementPlan,
  schema: KnownSchema,
): { readonly losses: readonly Loss[]; readonly before: readonly string[] } => {
  const known = lossesAfter(earlier, plan, schema)
  const children = childrenOf(plan, schema)
  if (children.length === 0) return { losses: known, before: [] }
  // A row with a negative number says that this statement changes rows.
  const mark = -1 - known.length
  const changes = `EXISTS(SELECT 1 FROM(${countsOf(children).join(' UNION ALL ')})WHERE n>0)`
  const isMarked = `EXISTS(SELECT 1 FROM temp.${COUNTS} WHERE loss=${mark})`
  const losses = withDescendants(children, schema)
  const notes = [
    `INSERT INTO temp.${COUNTS} SELECT ${mark},0,0 WHERE ${changes}`,
    ...losses.map(
      (loss, at) =>
        `INSERT INTO temp.${COUNTS} SELECT ${known.length + at},* FROM(${countsByKey(loss)})WHERE ${isMarked}`,
    ),
  ]
  const first = [
    `CREATE TEMP TABLE IF NOT EXISTS ${COUNTS}(loss,key,n,PRIMARY KEY(loss,key))WITHOUT ROWID`,
    `DELETE FROM temp.${COUNTS}`,
  ]
  return { losses: [...known, ...losses], before: [...(known.length === 0 ? first : []), ...notes] }
}

const lossesAfter = (losses: readonly Loss[], plan: StatementPlan, schema: KnownSchema): readonly Loss[] => {
  const names = losses.length === 0 || plan.verb.startsWith('DROP') ? new Set() : namesReachedBy(plan, schema)
  const dropped = plan.verb === 'DROP TABLE' && !plan.explain ? asciiLower(plan.target ?? '') : undefined
  return losses.map((loss) => {
    if (loss.state !== 'unread') return loss
    if (loss.table === dropped) return { ...loss, state: 'dropped' }
    return names.has(loss.table) ? { ...loss, state: 'used' } : loss
  })
}

/** The names in a statement, in the views that it may read, and in the triggers that it may fire. */
const namesReachedBy = (plan: StatementPlan, { definitions = [] }: KnownSchema): ReadonlySet<string> => {
  const indirect = definitions.filter(({ type }) => type === 'view' || (type === 'trigger' && plan.kind === 'write'))
  const byTable = groupedBy(indirect, ({ table }) => asciiLower(table))
  const names = new Set(namesIn(plan))
  for (const name of names)
    for (const row of byTable.get(name) ?? []) for (const inner of namesIn(row)) names.add(inner)
  return names
}

/**
 * A query for the end of a transaction. It fails unless each table that has lost rows was dropped unread, or has as many rows for each parent as before.
 * @param schema at the end
 */
export const checkLosses = (losses: readonly Loss[], schema: KnownSchema): string | undefined => {
  const counts = losses.flatMap((loss, at) => {
    if (loss.state === 'dropped') return []
    const table = schema.get(loss.table)
    const hasKey = table !== undefined && loss.columns.every((name) => table.types?.has(asciiLower(name)) !== false)
    const now = hasKey ? countsByKey(loss) : 'SELECT NULL AS key,0 AS n'
    const both = `temp.${COUNTS} AS a LEFT JOIN(${now})AS b USING(key)WHERE loss=${at}`
    return [`SELECT sum(max(0,a.n-ifnull(b.n,0)))AS n,${quoteString(loss.table)}AS t FROM ${both}`]
  })
  return counts.length === 0 ? undefined : failIfAny(counts)
}

/** What a DROP TABLE would have taken from other tables, as one of the checks failed with it. */
export const lostRowsIn = (message: string): string | undefined => {
  const at = message.indexOf(LOST)
  return at < 0 ? undefined : message.slice(at + LOST.length).replace(/'$/, '')
}

const childrenOf = ({ verb, target, explain }: StatementPlan, schema: KnownSchema): readonly Loss[] =>
  verb !== 'DROP TABLE' || target === undefined || explain
    ? []
    : keysOf(schema, asciiLower(target)).map(({ loss }) => loss)

/** The foreign keys to other tables. @param parent leaves out the keys to all tables but this one */
const keysOf = (schema: KnownSchema, parent?: string): readonly { readonly to: string; readonly loss: Loss }[] => {
  const keys: { to: string; loss: Loss }[] = []
  schema.forEach(({ references }, table) => {
    for (const { to, columns } of references)
      if (to === (parent ?? to) && to !== table) keys.push({ to, loss: { table, columns, state: 'unread' } })
  })
  return keys
}

const withDescendants = (children: readonly Loss[], schema: KnownSchema): readonly Loss[] => {
  const [losses, tables] = [[...children], new Set(children.map(({ table }) => table))]
  const byParent = groupedBy(keysOf(schema), ({ to }) => to)
  for (const parent of tables) {
    for (const { loss } of byParent.get(parent) ?? []) {
      losses.push(loss)
      tables.add(loss.table)
    }
  }
  return losses
}

const groupedBy = <T>(items: readonly T[], keyOf: (item: T) => string): ReadonlyMap<string, readonly T[]> => {
  const groups = new Map<string, T[]>()
  for (const item of items) {
    const group = groups.get(keyOf(item)) ?? []
    group.push(item)
    groups.set(keyOf(item), group)
  }
  return groups
}

/** Each DROP TABLE of a transaction needs the names of all later statements. */
const namesIn = memoized(({ sql }: { readonly sql: string }): ReadonlySet<string> => {
  const source = new Source(sql)
  return new Set(source.tokens.map((_, at) => asciiLower(source.unquoted(at))))
})

/** With the table's name, a column that is gone is an error, and no text. */
const columnsOf = ({ table, columns }: Loss): readonly string[] =>
  columns.map((column) => `${quoteIdentifier(table)}.${quoteIdentifier(column)}`)

const refers = (loss: Loss): string => {
  const filled = columnsOf(loss).map((column) => `${column} IS NOT NULL`)
  return `(${chained(filled, ' AND ')})`
}

/** For each table, a query for its rows that have one of these keys. */
const countsOf = (losses: readonly Loss[]): readonly string[] =>
  [...groupedBy(losses, ({ table }) => table)].map(([table, own]) => {
    const where = own.map(refers)
    return `SELECT count(*)AS n,${quoteString(table)}AS t FROM ${quoteIdentifier(table)} WHERE ${chained(where, ' OR ')}`
  })

/** The key is compared as bytes, since a rebuilt table may give it another type. */
const countsByKey = (loss: Loss): string => {
  const key = columnsOf(loss).map((column) => `hex(${column})`)
  return `SELECT ${chained(key, "||' '||")}AS key,count(*)AS n FROM ${quoteIdentifier(loss.table)} WHERE ${refers(loss)}GROUP BY 1`
}

const failIfAny = (counts: readonly string[]): string =>
  `SELECT CASE WHEN sum(n)>0 THEN json_extract('{}',${quoteString(LOST)}||group_concat(n||' of '||t,', '))ELSE 0 END FROM (${counts.join(' UNION ALL ')})WHERE n>0`
