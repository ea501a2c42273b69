import { isDbClusterError } from '@dbcluster/protocol'
import type { KnownSchema } from '../determinism/known-schema.js'
import type { SchemaRow } from '../determinism/schema-row.js'
import { asciiLower, quoteIdentifier } from '../identifier.js'
import { planStatement, type StatementPlan } from '../plan.js'
import { parse } from '../syntax/parse.js'

/**
 * The statements that store the indexes of a REINDEX again, if their form differs from the form that they would get now.
 * @param rewrite gives a definition that form
 */
export const renewIndexes = (
  reindex: StatementPlan,
  { definitions = [] }: KnownSchema,
  rewrite: (plan: StatementPlan) => StatementPlan,
): readonly StatementPlan[] => {
  const tree = parse(reindex.sql)
  const named = tree.nameOf(tree.root)
  const isMeant = ({ type, name, table }: SchemaRow): boolean =>
    type === 'index' && (named === '' || [name, table].some((one) => asciiLower(one) === named))
  // The upsert of a trigger names a unique index by its present form.
  const upserts = definitions.filter(({ type, sql }) => type === 'trigger' && /conflict/i.test(sql))
  const mayBeTarget = ({ table, sql }: SchemaRow): boolean =>
    sql.startsWith('CREATE UNIQUE') && upserts.some((one) => asciiLower(one.sql).includes(asciiLower(table)))
  return definitions
    .filter((index) => isMeant(index) && !mayBeTarget(index))
    .flatMap(({ name, sql }) => {
      try {
        const stored = planStatement(sql)
        const renewed = rewrite(stored)
        return renewed.sql === stored.sql ? [] : [planStatement(`DROP INDEX ${quoteIdentifier(name)}`), renewed]
      } catch (error) {
        // An index that would be refused now stays as it is.
        if (isDbClusterError(error)) return []
        throw error
      }
    })
}
