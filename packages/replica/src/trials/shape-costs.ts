import { LruMap, memoized } from '@dbcluster/base'
import { CLOCK_QUERY, type StatementPlan, significantTokens, withoutReturning } from '@dbcluster/sql'
import type { Execution } from '../execution.js'
import type { LeaderSchema } from '../lookups/known-schema.js'
import { innerLoops, isExactSearch, type Loop, loopsOf, type Routine, routinesOf } from './bytecode.js'
import { inspect } from './open-view.js'

/** A statement's worst-case cost: one row by its key (`row`), a few index lookups (`lookups`), one scan (`pass`), or possibly more (`unbounded`). */
export type Cost = 'row' | 'lookups' | 'pass' | 'unbounded'

/** The size limits of one database's cost cache, in entries and in characters of SQL. */
const KEPT_MAX = 500
const KEPT_MAX_CHARS = 256 * 1024
/** Limits on the number and length of a request's uncached statements. Above either limit, they all count as `unbounded` without analysis. */
const NEW_SHAPES_MAX = 32
const SHAPE_MAX_CHARS = 16 * 1024
/** How many triggers and foreign key actions a statement may call before it counts as `unbounded`. Nested triggers multiply the cost. */
const CALLS_MAX = 8
/** Matches SQL with a query or join, which may run nested loops. A false match inside a string literal only costs time. */
export const HAS_QUERY = /\bselect\b|^with\b|^update\b.*\bfrom\b|\bin\b\s*[^\s(]/is
/** Matches the SQLite opcodes that prevent a cost estimate, because they hide how loops are nested or how often a row is visited. */
const INDIRECT = /^(?:InitCoroutine|Gosub|OpenDup|OpenAutoindex)$/

/** For when foreign keys are enforced, and for when they are not. Databases cannot share them, because statistics change plans. */
const cachesOf = memoized((_: LeaderSchema) => ({ withKeys: new ShapeCosts(), withoutKeys: new ShapeCosts() }))

/** The worst-case cost of each statement. @throws DbClusterError `NOT_LEADER`, `TIMEOUT` */
export const costsOf = (
  execution: Execution,
  schema: LeaderSchema,
  plans: readonly StatementPlan[],
): Promise<readonly Cost[]> => cachesOf(schema)[execution.foreignKeys ? 'withKeys' : 'withoutKeys'].of(execution, plans)

/** Estimates the costs of statements from their bytecode, and caches the estimates. */
class ShapeCosts {
  readonly #byShape = new LruMap<Cost>(KEPT_MAX, { size: { max: KEPT_MAX_CHARS, of: (_, shape) => shape.length } })
  /** Caches costs by plan object, to avoid tokenizing a statement again. This works because the planner returns the same object for the same SQL. */
  readonly #byPlan = new WeakMap<StatementPlan, Cost>()

  async of(execution: Execution, plans: readonly StatementPlan[]): Promise<readonly Cost[]> {
    const unknown = plans.filter((plan) => !this.#byPlan.has(plan))
    if (unknown.length > 0) await this.#learn(execution, [...new Set(unknown)])
    return plans.map((plan) => this.#byPlan.get(plan) ?? 'unbounded')
  }

  async #learn(execution: Execution, plans: readonly StatementPlan[]): Promise<void> {
    const shapes = plans.map(shapeOf)
    const unknown = [...new Set(shapes)].filter((shape) => this.#byShape.get(shape) === undefined)
    if (unknown.length > NEW_SHAPES_MAX || unknown.some(({ length }) => length > SHAPE_MAX_CHARS)) return
    if (unknown.length > 0) await this.#explain(execution, unknown)
    for (const [at, plan] of plans.entries()) {
      const cost = this.#byShape.get(shapes[at] ?? '')
      if (cost !== undefined) this.#byPlan.set(plan, cost)
    }
  }

  async #explain(execution: Execution, shapes: readonly string[]): Promise<void> {
    const steps = [CLOCK_QUERY, ...shapes].map((sql) => ({ sql: `EXPLAIN ${sql}` }))
    const [ofClock, ...explained] = (await inspect(execution, steps, execution.deadline.leftMs() / 2)).map(routinesOf)
    const clock = ofClock?.[0]?.find(({ opcode }) => opcode === 'VOpen')?.p4
    for (const [at, routines] of explained.entries()) {
      const shape = shapes[at] ?? ''
      this.#byShape.set(shape, costOf(shape, routines, clock))
    }
  }
}

/** Returns a statement's shape: its SQL with each literal replaced by `?`. Statements with the same shape share one cost estimate. */
const shapeOf = (plan: StatementPlan): string => {
  if (plan.sql.length > SHAPE_MAX_CHARS) return plan.sql
  const { sql } = plan.returning && !/\bselect\b/i.test(plan.sql) ? withoutReturning(plan).plan : plan
  let shape = ''
  let from = 0
  for (const { type, start, end } of significantTokens(sql)) {
    if (type !== 'string' && type !== 'number' && type !== 'blob') continue
    shape += `${sql.slice(from, start)}?`
    from = end
  }
  return shape + sql.slice(from)
}

/** Estimates a statement's cost from its bytecode. It ignores scans of `clock`, the one-row virtual table from which triggers read the time. */
const costOf = (shape: string, routines: readonly Routine[], clock: unknown): Cost => {
  if (routines.some((routine) => routine.some(({ opcode }) => INDIRECT.test(opcode)))) return 'unbounded'
  const calls = routines.flat().filter(({ opcode }) => opcode === 'Program').length
  const cost =
    calls > CALLS_MAX
      ? 'unbounded'
      : costOfLoops(routines, (_, { source }) => source?.opcode === 'VOpen' && source.p4 === clock)
  if (cost === 'lookups' && takesOneRow(routines[0] ?? [])) return 'row'
  // Detect a DELETE without subqueries or triggers. Triggers and foreign key actions both compile to subroutines, but only triggers are named (`p4`).
  const onlyCascades =
    /^DELETE/i.test(shape) && !HAS_QUERY.test(shape) && routines.slice(1).every(([first]) => !first?.p4)
  // Rate a cascading delete as one scan if it finds its child rows by index. Even a deep cascade deletes each row only once.
  return cost === 'unbounded' && onlyCascades && costOfLoops(routines, isExactSearch) !== 'unbounded' ? 'pass' : cost
}

/**
 * `Clear` deletes all rows at once. The shape of a write has no RETURNING, so only a read has a result. It must call no function, because
 * a trial would have to limit its time, and because a batch leaves its times and random values to each replica.
 */
const takesOneRow = (routine: Routine): boolean => {
  const count = (opcodes: RegExp): number => routine.filter(({ opcode }) => opcodes.test(opcode)).length
  const results = count(/^ResultRow$/)
  if (loopsOf(routine).length > 0 || count(/^(?:Clear|VOpen|VUpdate)$/) > 0) return false
  return results === 0 || (results === 1 && count(/^(?:Function|PureFunc|Agg)/) === 0)
}

const costOfLoops = (routines: readonly Routine[], isFree: (routine: Routine, loop: Loop) => boolean): Cost => {
  const [own, ...called] = routines.map((routine): Cost => {
    const loops = loopsOf(routine).filter((loop) => !isFree(routine, loop))
    if (innerLoops(loops).length > 0) return 'unbounded'
    const scans = loops.some(({ source }) => source !== undefined) || routine.some(({ opcode }) => opcode === 'Count')
    return scans ? 'pass' : 'lookups'
  })
  return own !== undefined && called.every((cost) => cost === 'lookups') ? own : 'unbounded'
}
