import { LIMITS } from '@dbcluster/protocol'
import { asciiLower } from '../identifier.js'
import type { StatementPlan } from '../plan.js'
import { refusal, shown } from '../refusals.js'
import { parse } from '../syntax/parse.js'
import { tableUnder } from '../syntax/table-definition.js'
import type { KnownSchema } from './known-schema.js'

/**
 * Refuses a write or an index that the generated columns of its table would make a huge program. rqlited has no limit on its memory.
 * @throws DbClusterError `SQL_TOO_LARGE`
 */
export const checkExpansion = ({ kind, verb, target = '', sql }: StatementPlan, schema: KnownSchema): void => {
  const index = kind === 'ddl' && /^CREATE.*INDEX/.test(verb) ? parse(sql) : undefined
  if (kind !== 'write' && index === undefined) return
  const table = index?.nameOf(tableUnder(index)) ?? asciiLower(target)
  const sizes = schema.get(table)?.generatedSizes
  if (sizes === undefined || Math.max(...sizes.values()) * sql.length <= LIMITS.generatedTokens) return
  const tree = index ?? parse(sql)
  const tokens = tree.all('column').reduce((sum, column) => sum + (sizes.get(tree.nameOf(column)) ?? 0), 0)
  if (tokens <= LIMITS.generatedTokens) return
  throw refusal(
    'SQL_TOO_LARGE',
    `the generated columns of ${shown(table)} add ${tokens} tokens to the statement, and the limit is ${LIMITS.generatedTokens}`,
    'SQLite compiles a virtual column again for each use: use it less often, or make the columns that it builds on STORED',
  )
}
