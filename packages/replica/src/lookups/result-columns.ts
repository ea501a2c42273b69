import { memoized } from '@dbcluster/base'
import type { KnownSchema, StatementPlan } from '@dbcluster/sql'
import type { CheckedStatement } from '../check-statements.js'
import { isKnownToFail } from '../entries/exact-rows.js'
import type { Execution } from '../execution.js'
import { readFailure } from '../failures.js'
import {
  type Description,
  describe,
  describedSql,
  isDefinition,
  needsColumns,
  onSchemaCopy,
  SCHEMA_TEXTS,
  type SchemaSource,
} from '../reads/describe.js'
import { read } from '../reads/read.js'
import { type LeaderSchema, leaderSchema } from './known-schema.js'
import { readForWrite } from './read-for-write.js'

/**
 * Returns a function that runs statements on the leader's SQLite file or, failing that, on a copy that has the schema but no rows.
 * @param isChanged true if the statements change the schema. They then always run on the copy
 */
export const schemaAtLeader =
  (execution: Execution, isChanged: boolean): SchemaSource =>
  async (statements) => {
    const { database, deadline } = execution
    const lease = isChanged ? undefined : await database.leaseForWrite('weak', deadline)
    const reads = { statements, stopsAtFailure: false, isOwn: true }
    const found = lease && (await read(execution, lease, reads))
    if (found !== undefined) return found
    const { rows } = await readForWrite(execution, SCHEMA_TEXTS)
    return onSchemaCopy(execution, rows)(statements)
  }

/** Caches the result of `load` under a key until the schema changes. */
export const keptWithSchema = async <T>(execution: Execution, key: string, load: () => Promise<T>): Promise<T> => {
  const { database, deadline, reader } = execution
  const { file } = await database.leaseForWrite('weak', deadline)
  database.schema.check(file, () => reader.schemaVersion(file))
  return database.schema.get(key, load)
}

/**
 * Predicts the result columns of a request's statements. Runs the request's DDL on a copy of the schema, because DDL can change those columns.
 * @param statements the same statements in two forms: as `given` by the caller, and as `sent` to rqlited
 * @param from the index of the first statement that needs a prediction
 * @returns the predictions by statement index, including an entry for each DDL statement that was run
 * @throws DbClusterError `NOT_LEADER`, `DATABASE_UNAVAILABLE`, `TIMEOUT`, `CANCELLED`
 */
export const resultColumns = async (
  execution: Execution,
  { given: statements, sent: rewritten }: Readonly<Record<'given' | 'sent', readonly CheckedStatement[]>>,
  from = 0,
  schema?: LeaderSchema,
): Promise<readonly (Description | undefined)[]> => {
  const isWanted = (statement: CheckedStatement, at: number): boolean => at >= from && needsColumns(statement)
  const last = statements.findLastIndex(isWanted)
  if (last < 0) return []
  const needed = statements.slice(0, last + 1).map((one, at) => {
    if (isWanted(one, at)) return one.plan
    const sent = rewritten[at] ?? one
    return isDefinition(one.plan) && !isKnownToFail(sent) ? { ...one.plan, onCopy: sent.onCopy } : undefined
  })
  try {
    if (!needed.some((plan) => plan !== undefined && isDefinition(plan)))
      return await fromCache(execution, schema ?? (await leaderSchema(execution)), needed)
    const found = await describe(
      schemaAtLeader(execution, true),
      needed.filter((plan) => plan !== undefined),
    )
    let next = 0
    return needed.map((plan) => plan && found[next++])
  } catch (error) {
    throw readFailure(error, execution.deadline)
  }
}

const withTarget = (
  description: Description,
  { returning, target = '' }: StatementPlan,
  known: KnownSchema,
): Description =>
  'error' in description || !returning ? description : { isTable: known.has(target.toLowerCase()), ...description }

/** V8 hashes a string once, so a plan keeps its key. */
const keyOf = memoized(
  (plan: StatementPlan): string =>
    `${Number(plan.returning) + Number(plan.isInsert) + Number(plan.insertsEachRow)}${describedSql(plan)}`,
)

const fromCache = async (
  execution: Execution,
  { columns: cache, known }: LeaderSchema,
  plans: readonly (StatementPlan | undefined)[],
): Promise<readonly (Description | undefined)[]> => {
  const kept = plans.map((plan) => plan && cache.get(keyOf(plan)))
  const unknown = plans.filter((plan, at): plan is StatementPlan => plan !== undefined && kept[at] === undefined)
  if (unknown.length === 0) return kept
  const distinct = [...new Map(unknown.map((plan) => [keyOf(plan), plan])).values()]
  const descriptions = await describe(schemaAtLeader(execution, false), distinct)
  const found = new Map(
    distinct.map((plan, at) => [keyOf(plan), withTarget(descriptions[at] as Description, plan, known)]),
  )
  for (const [key, description] of found) if (!('error' in description)) cache.set(key, description)
  return plans.map((plan, at) => kept[at] ?? (plan && found.get(keyOf(plan))))
}
