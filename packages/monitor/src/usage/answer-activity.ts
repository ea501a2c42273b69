import { type ActivityPoint, DbClusterError } from '@dbcluster/protocol'
import { Type } from '@sinclair/typebox'
import type { Answers } from '../answers.js'
import { viewOf } from '../view.js'
import { emptyStep, PERIODS, type Step } from './activity-series.js'
import type { UsageComponents } from './components.js'
import { quantileMs, roundMs } from './histogram.js'
import { addRequests } from './tallies.js'

interface ActivityReport {
  readonly sinceMs: number
  readonly steps: readonly Step[]
}

const Request = Type.Object(
  { period: Type.Union([Type.Literal('hour'), Type.Literal('day')]), app: Type.Optional(Type.String()) },
  { additionalProperties: false },
)

/** The operation `activity`. From now on, this node also reports its series to other nodes. */
export const answerActivity = (components: UsageComponents): Answers<'activity'>['activity'] => {
  const { reports, ledger } = components
  const gather = reports.define({
    name: 'activity',
    request: Request,
    make: async ({ app, period }): Promise<ActivityReport> => {
      await components.flush()
      return { sinceMs: ledger.sinceMs, steps: ledger.steps(app, period) }
    },
  })
  return async ({ period, app: wanted }, { principal }) => {
    const { app, isPartial } = viewOf(principal, wanted)
    if (isPartial) {
      throw new DbClusterError(
        'FORBIDDEN',
        'activity covers a whole app, and the credential is for some databases only',
        {
          hint: 'use a credential without a list of databases, or GET /v1/database/usage',
        },
      )
    }
    const gathered = await gather({ period, ...(app !== undefined && { app }) })
    const nodes = [...gathered.reports.values()].sort((a, b) => a.sinceMs - b.sinceMs)
    const sums = sumSteps(nodes)
    const { stepMs, steps } = PERIODS[period]
    const [sinceMs, nowMs] = [nodes[0]?.sinceMs ?? 0, components.nowMs()]
    const first = Math.floor(nowMs / stepMs) - steps + 1
    const points = Array.from({ length: steps }, (_, at): ActivityPoint => {
      const fromMs = (first + at) * stepMs
      const coveredMs = Math.min(nowMs, fromMs + stepMs) - Math.max(sinceMs, fromMs)
      const step = sums.get(first + at) ?? emptyStep(first + at)
      return { at: new Date(fromMs).toISOString(), seconds: Math.max(0, coveredMs) / 1_000, ...figuresOf(step) }
    })
    return { step_seconds: stepMs / 1_000, points, silent_nodes: gathered.silent }
  }
}

/**
 * Every node sees every wake, but two nodes may put it into different steps. So sleeps and wakes come from one node.
 * @param nodes the node that has run for the longest time first
 */
const sumSteps = (nodes: readonly ActivityReport[]): ReadonlyMap<number, Step> => {
  const sums = new Map<number, Step>()
  for (const [index, { steps }] of nodes.entries()) {
    for (const step of steps) {
      const sum = sums.get(step.number) ?? emptyStep(step.number)
      sums.set(step.number, sum)
      addRequests(sum, step)
      sum.replicaWakes += step.replicaWakes
      sum.replicaWakeMs += step.replicaWakeMs
      if (index === 0) Object.assign(sum, { awake: step.awake, wakes: step.wakes })
    }
  }
  return sums
}

const figuresOf = (step: Step): Omit<ActivityPoint, 'at' | 'seconds'> => {
  const { requests, errors, durations, awake, wakes, replicaWakes, replicaWakeMs } = step
  return {
    requests,
    errors,
    p50_ms: quantileMs(durations, 0.5),
    p99_ms: quantileMs(durations, 0.99),
    awake,
    wakes,
    wake_ms: wakes === 0 || replicaWakes === 0 ? null : roundMs(replicaWakeMs / replicaWakes),
  }
}
