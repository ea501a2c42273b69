import { memoized } from '@dbcluster/base/portable'
import type { SqlArgs } from '@dbcluster/protocol'
import { type BoundPlan, typedArguments } from '../bind.js'
import type { StatementPlan } from '../plan.js'
import type { KnownSchema } from './known-schema.js'
import { mentionsLastRowid } from './last-rowid.js'
import { type DeterministicStatement, deterministicStatement, rewritten } from './make-deterministic.js'
import type { Fill } from './volatile-parameters.js'
import type { DeterminismContext } from './write-policy.js'

/** A longer text is seldom sent twice. */
const TEXT_MAX_CHARS = 16 * 1024
/** Of one text. During a migration, the databases of an app have two schemas. */
const FORMS_MAX = 4

/** The rewrite of a text under one schema. */
interface Form {
  /** Stands for the schema, which the form must not keep alive. */
  readonly schema: object
  readonly keepsRandom: boolean | undefined
  readonly plan: StatementPlan
  readonly fills: readonly Fill[]
}

/** A form lives as long as the planner keeps its text. */
const FORMS = new WeakMap<StatementPlan, readonly Form[]>()

/**
 * As {@link deterministicStatement}, but times and random values are further arguments. So a text is rewritten once for each schema,
 * and each run gets the same plan.
 * @throws DbClusterError as {@link deterministicStatement} does
 */
export const preparedStatement = ({ plan, args }: BoundPlan, context: DeterminismContext): DeterministicStatement => {
  const isPlain = plan.kind !== 'ddl' && plan.sql.length <= TEXT_MAX_CHARS && plan.parameters.count <= TEXT_MAX_CHARS
  if (!isPlain || mentionsLastRowid(plan, args)) return deterministicStatement(plan, args, context)
  const [{ keepsRandom }, schema, forms = []] = [context, tokenOf(context.schema), FORMS.get(plan)]
  const known = forms.find((form) => form.schema === schema && form.keepsRandom === keepsRandom)
  if (known !== undefined) return filled({ plan, args }, known, context)
  const { slots, ...made } = rewritten({ plan, args }, context, 'slots')
  if (slots === undefined) return made
  const form = { schema, keepsRandom, plan: made.plan, fills: slots.fills }
  // The planner limits the memory of its cache by the length of the texts that it knows.
  if (slots.isReusable && made.plan.sql.length < 4 * plan.sql.length + 4_096)
    FORMS.set(plan, [form, ...forms.slice(0, FORMS_MAX - 1)])
  return filled({ plan, args }, form, context)
}

const filled = (given: BoundPlan, { plan, fills }: Form, context: DeterminismContext): DeterministicStatement => {
  if (plan === given.plan) return { plan, args: given.args, randomBytes: 0 }
  const args = [...typedArguments(given.plan, given.args), ...fills.map((fill) => fill(context))]
  return { plan, args: args as SqlArgs, randomBytes: 0 }
}

const tokenOf = memoized((_: KnownSchema): object => ({}))
