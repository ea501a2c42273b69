import { memoized } from '@dbcluster/base/portable'
import type { SqlArgument } from '@dbcluster/protocol'
import { type BoundPlan, typedArguments } from '../bind.js'
import type { KnownSchema } from '../determinism/known-schema.js'
import type { SchemaRow } from '../determinism/schema-row.js'
import { MAY_BE_RANDOM } from '../determinism/volatile-names.js'
import { asciiLower } from '../identifier.js'
import type { StatementPlan } from '../plan.js'
import { refusal } from '../refusals.js'
import { withVectorBytes } from '../vectors/vector-arguments.js'
import { type Engine, isOlder, OLDEST_ENGINE, unsupported } from './engine.js'
import { mayFindFalseNull } from './errors.js'
import { checkHiddenDefaults } from './hidden-defaults.js'
import { MAY_LACK, mayDiffer, shapeOf } from './quick-tests.js'
import { type Rewritten, rewriteStatement } from './rewrite-statement.js'
import { renewIndexes } from './stale-indexes.js'
import type { Evaluate } from './statement.js'
import { missingCall, unusableViews, usedView } from './unusable-definitions.js'

/** What a {@link Dialect} works with. */
export interface DialectInit {
  /** What all rqliteds can do that may run a statement. It is called only for statements that may depend on it. */
  readonly engine: () => Engine
  readonly evaluate: Evaluate
}

/** The parser of SQLite 3.45 has a stack of 100 entries. A subquery takes up to 9 of them. */
const DEPTH_MAX = 10

/** The rewrite of a plan, and the engine that it is for. */
type Cached = Rewritten & { readonly engine: string }

/** Makes rqlited's SQLite give the answers of the SQLite that answers reads. */
export class Dialect {
  readonly #init: DialectInit
  readonly #cache = new WeakMap<StatementPlan, Cached | 'plain'>()

  constructor(init: DialectInit) {
    this.#init = init
  }

  /** The dialect for another SQLite than that of rqlited. */
  forEngine(engine: Engine): Dialect {
    return new Dialect({ ...this.#init, engine: () => engine })
  }

  /** What all rqliteds can do. */
  engine(): Engine {
    return this.#init.engine()
  }

  /**
   * A statement in the form that rqlited needs; the same object if that is its own form. Result columns keep their names, and
   * `withoutRewrites` restores a definition.
   * @param schema gives the types of columns to a definition, and shows which views the statement cannot use
   * @throws DbClusterError `SQL_FORBIDDEN` for what has no such form; `SQL_TOO_LARGE`; `SQL_ERROR` for a constant that fails
   */
  rewrite<Given extends BoundPlan>(written: Given, schema?: KnownSchema): Given {
    const given = written.plan.kind === 'ddl' ? written : withVectorBytes(written)
    const { plan, args } = given
    if (schema?.definitions !== undefined) this.#refuseUnusableViews(plan, schema.definitions)
    if (plan.kind === 'ddl') {
      checkHiddenDefaults(plan, schema, this.#init.evaluate)
      return withPlan(given, this.#rewritten(plan, typedArguments(plan, args), schema).plan)
    }
    const cached = this.#cached(plan)
    if (cached === 'plain') return given
    const values = cached.argumentTests.length === 0 ? [] : typedArguments(plan, args)
    const isSpecial = cached.argumentTests.some(({ parameter, test }) => test(values[parameter - 1] ?? null))
    return withPlan(given, isSpecial ? this.#rewritten(plan, values).plan : cached.plan)
  }

  /**
   * Rewrites a statement, and then fixes its times and random values. A rewrite may repeat an operand. If that is random, the order
   * is the other way round.
   * @throws DbClusterError as {@link rewrite} and `fix` do
   */
  rewriteAndFix<Fixed extends BoundPlan>(
    given: BoundPlan,
    schema: KnownSchema,
    fix: (statement: BoundPlan) => Fixed,
  ): Fixed {
    let rewritten: BoundPlan
    try {
      rewritten = this.rewrite(given, schema)
    } catch (error) {
      if (given.plan.kind === 'ddl' || !MAY_BE_RANDOM.test(given.plan.sql)) throw error
      return this.rewrite(fix(given), schema)
    }
    return fix(rewritten)
  }

  /** What must follow a REINDEX in its transaction: it stores indexes again that an earlier release or rqlited gave another form. */
  afterReindex(plan: StatementPlan, schema: KnownSchema): readonly StatementPlan[] {
    return renewIndexes(plan, schema, (index) => this.#rewritten(index, [], schema).plan)
  }

  /** Whether rqlited may refuse these writes, although a private view would run them. */
  mayNotCompile(plans: readonly StatementPlan[], { definitions = [] }: KnownSchema): boolean {
    const meetsOldFault = (plan: StatementPlan): boolean =>
      shapeOf(plan.sql).depth > DEPTH_MAX || mayFindFalseNull(plan, definitions)
    if (plans.some(meetsOldFault) && isOlder(this.engine().version, '3.46.0')) return true
    const callers = callersAmong(definitions)
    if (callers.length === 0) return false
    const engine = this.engine()
    // An earlier release imported such tables, indexes and triggers.
    if (callers.some((row) => row.type !== 'view' && missingCall(row, engine) !== undefined)) return true
    const views = [...unusableViews(definitions, engine).keys()]
    // ALTER TABLE compiles all views.
    return plans.some(({ verb, sql }) => views.some((view) => verb === 'ALTER TABLE' || asciiLower(sql).includes(view)))
  }

  #refuseUnusableViews({ sql, verb, explain }: StatementPlan, definitions: readonly SchemaRow[]): void {
    if (verb === 'CREATE VIEW' || explain || (verb === 'CREATE TABLE' && !/select|values/i.test(sql))) return
    if (callersAmong(definitions).length === 0) return
    const views = unusableViews(definitions, this.engine())
    const view = usedView(sql, views)
    if (view === undefined) return
    const instead = 'read the view with a SELECT by itself, and pass the values as arguments'
    const { message, hint } = unsupported(`${views.get(view)}(), which the view ${view} calls`, instead)
    throw refusal('SQL_FORBIDDEN', message, hint)
  }

  #cached(plan: StatementPlan): Cached | 'plain' {
    const known = this.#cache.get(plan)
    if (known === 'plain') return known
    if (known === undefined && !mayDiffer(plan)) {
      this.#cache.set(plan, 'plain')
      return 'plain'
    }
    const { version, options } = this.engine()
    const engine = `${version} ${options}`
    if (known?.engine === engine) return known
    const made = { engine, ...this.#rewritten(plan, undefined) }
    // The planner limits the memory of its cache by the length of the texts that it knows.
    if (made.plan.sql.length < 4 * plan.sql.length + 4_096) this.#cache.set(plan, made)
    return made
  }

  #rewritten(plan: StatementPlan, values: readonly SqlArgument[] | undefined, schema?: KnownSchema): Rewritten {
    const { evaluate } = this.#init
    return rewriteStatement(plan, { engine: this.engine(), evaluate, values }, schema)
  }
}

const withPlan = <Given extends BoundPlan>(given: Given, plan: StatementPlan): Given =>
  plan === given.plan
    ? given
    : { ...given, plan, args: typedArguments(given.plan, given.args).slice(0, plan.parameters.count) }

/** The definitions that may call a function which some engine lacks. Usually there are none. */
const callersAmong = memoized((definitions: readonly SchemaRow[]) => definitions.filter(mayLackFunction))

const mayLackFunction = memoized(
  (row: SchemaRow) => MAY_LACK.test(row.sql) && missingCall(row, OLDEST_ENGINE) !== undefined,
)
