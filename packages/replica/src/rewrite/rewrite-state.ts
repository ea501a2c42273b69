import { type ConnectionPast, checkLosses, type KnownSchema, type Loss, NO_PAST } from '@dbcluster/sql'
import type { CheckedStatement } from '../check-statements.js'

/** What the rewriter must remember about a transaction's earlier statements to rewrite the later ones. */
export interface RewriteState {
  /** The schema, including the transaction's changes so far. Undefined until a statement needs the schema. */
  readonly schema: KnownSchema | undefined
  readonly past: ConnectionPast
  readonly hasWrites: boolean
  /** Whether the database contains any of the node's internal tables. If so, reads are rewritten to hide those tables. */
  readonly hides: boolean
  /** How many bytes of random values the rewriter has generated for the transaction so far. */
  readonly drawn: number
  /** What its DROP TABLE statements may have taken from other tables. */
  readonly losses: readonly Loss[]
}

export const FIRST_STATE: RewriteState = {
  schema: undefined,
  past: NO_PAST,
  hasWrites: false,
  hides: false,
  drawn: 0,
  losses: [],
}

/** All statements of a transaction, with the check that must follow the last one if it has dropped a parent table. */
export const withLossCheck = (
  statements: readonly CheckedStatement[],
  { losses, schema }: RewriteState,
): readonly CheckedStatement[] => {
  const [check, last] = [losses.length > 0 && schema && checkLosses(losses, schema), statements.at(-1)]
  if (typeof check !== 'string' || last === undefined) return statements
  return [...statements.slice(0, -1), { ...last, after: [...(last.after ?? []), check] }]
}
