/** One row of `EXPLAIN QUERY PLAN` (https://sqlite.org/eqp.html). */
export interface PlanStep {
  readonly id: number
  readonly parent: number
  readonly detail: string
}

/** A loop over a whole table, or over a range of an index. */
const PASS = /^SCAN (?!CONSTANT ROW|\d+[- ](?:ROW VALUES|CONSTANT ROWS))|^SEARCH .*\([^()]*[<>]\?\)(?: LEFT-JOIN)?$/
/** A function such as json_each has few rows beside the table that it is joined with. */
const VIRTUAL_ROWS = 100

/**
 * About how many steps a plan can take at worst. Loops with the same parent are nested, and so is a correlated subquery. A lookup by an
 * index counts as one step, although many rows may have the same key.
 * @param rows the most that a table can have
 */
export const costOf = (plan: readonly PlanStep[], rows: number): number => {
  if (plan.some(({ detail }) => detail === 'RECURSIVE STEP')) return Number.POSITIVE_INFINITY
  const children = new Map<number, PlanStep[]>()
  for (const step of plan) {
    const siblings = children.get(step.parent)
    if (siblings === undefined) children.set(step.parent, [step])
    else siblings.push(step)
  }
  const below = (parent: number, outerLoops: number): number => {
    let loops = 1
    let steps = 0
    for (const { id, detail } of children.get(parent) ?? []) {
      const isInner = outerLoops * loops > 1 && detail.includes(' VIRTUAL TABLE ')
      if (PASS.test(detail)) loops *= isInner ? Math.min(rows, VIRTUAL_ROWS) : rows
      else if (/^(?:CORRELATED|MULTI-INDEX OR)/.test(detail)) steps += loops * below(id, outerLoops * loops)
      else if (children.has(id)) steps += below(id, 1)
    }
    return loops + steps
  }
  return below(0, 1)
}
