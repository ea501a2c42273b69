import { LruMap } from '@dbcluster/base/portable'
import { isDbClusterError } from '@dbcluster/protocol'

/** Databases whose plans are remembered. At this bound, the cache drops its oldest entry. */
const DATABASES_MAX = 200
/** Plans of one database. At this bound, all are forgotten. */
const PLANS_MAX = 200
/** SQLite may choose another plan after ANALYZE, or after a change that a restarted node has forgotten. */
const FRESH_MS = 60_000

interface Plans {
  readonly definitions: number
  readonly atMs: number
  readonly steps: Map<string, Promise<readonly string[] | null>>
}

/** The state of a database that plans hold for. */
export interface PlannedSchema {
  readonly clusterId: string
  /** How many statements have changed its schema. */
  readonly definitions: number
}

/** Remembers the plans of statements. */
export class QueryPlans {
  readonly #databases = new LruMap<Plans>(DATABASES_MAX)

  /** The steps of a statement's plan. Null if `explain` fails. */
  of(
    schema: PlannedSchema,
    fingerprint: string,
    explain: () => Promise<readonly string[]>,
  ): Promise<readonly string[] | null> {
    const { steps } = this.#plansOf(schema)
    const known = steps.get(fingerprint)
    if (known !== undefined) return known
    const found = explain().catch((error: unknown) => {
      // SQLite would refuse the statement again. Other errors may pass.
      if (!isDbClusterError(error) || error.status >= 500) steps.delete(fingerprint)
      return null
    })
    if (steps.size >= PLANS_MAX) steps.clear()
    steps.set(fingerprint, found)
    return found
  }

  #plansOf({ clusterId, definitions }: PlannedSchema): Plans {
    const known = this.#databases.get(clusterId)
    if (known?.definitions === definitions && performance.now() - known.atMs < FRESH_MS) return known
    const plans: Plans = { definitions, atMs: performance.now(), steps: new Map() }
    this.#databases.set(clusterId, plans)
    return plans
  }
}

/** Sources of rows that are no stored tables. A virtual table decides by itself how much it reads. */
const NO_TABLE = /^(?:\(|(?:\d+ )?CONSTANT ROWS?$|\d+-ROW VALUES CLAUSE$)| VIRTUAL TABLE /

/**
 * Whether a plan (https://sqlite.org/eqp.html) reads a whole table: directly, through an index, or to build an automatic index.
 * @param plan the column `detail` of EXPLAIN QUERY PLAN, perhaps indented
 */
export const scansTable = (plan: readonly string[]): boolean => {
  const steps = plan.map((step) => step.trimStart())
  const subqueries = new Set(steps.flatMap((step) => /^(?:CO-ROUTINE|MATERIALIZE) (.+)$/.exec(step)?.[1] ?? []))
  return steps.some((step) => {
    const source = /^SCAN (.+)$/.exec(step)?.[1] ?? /^SEARCH (.+) USING AUTOMATIC /.exec(step)?.[1]
    return source !== undefined && !NO_TABLE.test(source) && !subqueries.has(source.replace(/ LEFT-JOIN$/, ''))
  })
}
