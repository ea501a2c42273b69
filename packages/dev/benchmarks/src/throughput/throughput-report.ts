import { markdownTable } from '../report.js'
import { type Measurement, median, ratioTo, roundRatios } from './comparison.js'
import { goalOf } from './goals.js'
import { TARGETS } from './targets.js'
import { WORKLOADS } from './workloads.js'

/** Groups of processes whose processor time is reported, each as a column. */
const PROCESSES = ['node', 'rqlited', 'gateway', 'others', 'load'] as const

/** Whether some ratio was half of its goal or less in every round, whatever else the machine did. */
export const isAnyFarBelow = (all: readonly Measurement[]): boolean =>
  all.some((one) => {
    const goal = goalOf(one)
    const ratios = roundRatios(all, one, 'bare')
    return goal !== undefined && ratios.length > 0 && ratios.every((ratio) => ratio <= goal / 2)
  })

/** One line for each cell that has a goal and a baseline; undefined if there is none. */
export const goalTable = (all: readonly Measurement[]): string | undefined => {
  const rows = all.flatMap((one) => {
    const [goal, ratio] = [goalOf(one), ratioTo(all, one, 'bare')]
    if (goal === undefined || ratio === undefined) return []
    const figures = [goal, ratio.toFixed(2), ratioTo(all, one, 'plain')?.toFixed(2) ?? '']
    return [[...namesOf(one), ...figures, ratio >= goal ? 'met' : 'missed']]
  })
  if (rows.length === 0) return undefined
  return markdownTable(['', 'connections', 'target', 'goal', 'ratio', 'to plain', ''], rows, 3)
}

/**
 * One table for each number of connections: a row for each target, a column for each workload.
 * One connection shows the median latency, more connections show requests per second.
 */
export const summaryTables = (all: readonly Measurement[]): string =>
  [...new Set(all.map(({ connections }) => connections))]
    .map((connections) => {
      const ones = all.filter((one) => one.connections === connections)
      const workloads = [...new Set(ones.map(({ workload }) => workload))]
      const rows = [...new Set(ones.map(({ target }) => target))].map((target) => [
        TARGETS[target].title,
        ...workloads.map((workload) => {
          const one = ones.find((other) => other.target === target && other.workload === workload)
          if (one === undefined) return ''
          return connections === 1 ? p50Cell(one) : perSecondCell(one)
        }),
      ])
      const title = connections === 1 ? 'median ms, 1 connection' : `requests/s, ${connections} connections`
      return markdownTable([title, ...workloads.map((workload) => WORKLOADS[workload].title)], rows)
    })
    .join('\n\n')

/** What each target did, and what it took of the processors. */
export const detailTable = (all: readonly Measurement[]): string => {
  const rows = all.map((one) => {
    const requests = one.turns.reduce((sum, turn) => sum + turn.requests, 0)
    const cpu = PROCESSES.map((name) => {
      if (one.turns.every((turn) => turn.cpuMs[name] === undefined)) return ''
      const usedMs = one.turns.reduce((sum, turn) => sum + (turn.cpuMs[name] ?? 0), 0)
      return ((usedMs / requests) * 1_000).toFixed(0)
    })
    return [
      ...namesOf(one),
      perSecondCell(one),
      ratioTo(all, one, 'bare')?.toFixed(2) ?? '',
      ratioTo(all, one, 'plain')?.toFixed(2) ?? '',
      p50Cell(one),
      median(one.turns.map(({ p99Ms }) => p99Ms)).toFixed(2),
      ...cpu,
    ]
  })
  return markdownTable(
    ['', 'connections', 'target', 'requests/s', 'ratio', 'to plain', 'p50', 'p99', ...PROCESSES],
    rows,
    3,
  )
}

const perSecondCell = ({ turns }: Measurement): string =>
  Math.round(median(turns.map(({ perSecond }) => perSecond))).toLocaleString('en')

const p50Cell = ({ turns }: Measurement): string => median(turns.map(({ p50Ms }) => p50Ms)).toFixed(2)

const namesOf = ({ workload, connections, target }: Measurement): readonly (string | number)[] => [
  WORKLOADS[workload].title,
  connections,
  TARGETS[target].title,
]
