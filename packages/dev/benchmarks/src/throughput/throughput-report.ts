import { markdownTable } from '../report.js'
import { compareRounds, type Measurement, median, sameLoad } from './comparison.js'
import { ADDED_TO, type Goal, goalOf, isMet } from './goals.js'
import { baselineOf, isBare, TARGETS } from './targets.js'
import { WORKLOADS } from './workloads.js'

/** Groups of processes whose processor time is told, each as a column. */
const PROCESSES = ['node', 'rqlited', 'gateway', 'others', 'load'] as const

/** What a target reached of its goal; nothing where it has none or was not compared. */
export const reachedGoal = (
  all: readonly Measurement[],
  one: Measurement,
): { readonly goal: Goal; readonly measured: number } | undefined => {
  const goal = goalOf(one.target, one.workload, one.connections)
  const other = sameLoad(all, one, goal?.kind === 'added' ? ADDED_TO : 'rqlited')
  if (goal === undefined || other === undefined) return undefined
  const measured =
    goal.kind === 'ratio'
      ? compareRounds(one, other, (ours, theirs) => ours.perSecond / theirs.perSecond)
      : compareRounds(one, other, (ours, theirs) => ours.p50Ms - theirs.p50Ms)
  return { goal, measured }
}

/** Whether some ratio was half of its goal or less in every round, whatever else the machine did. */
export const isAnyFarBelow = (all: readonly Measurement[]): boolean =>
  all.some((one) => {
    const goal = goalOf(one.target, one.workload, one.connections)
    const bare = sameLoad(all, one, 'rqlited')
    if (goal?.kind !== 'ratio' || bare === undefined) return false
    return one.turns.every(
      ({ perSecond }, round) => perSecond <= (bare.turns[round]?.perSecond ?? 0) * (goal.least / 2),
    )
  })

/** One line for each load, one column for each target: `met: 1.12 >= 1`, `missed: +0.8 ms > 0.5`. */
export const goalTable = (all: readonly Measurement[]): string => {
  const targets = [...new Set(all.map(({ target }) => target))].filter(
    (target) => !isBare(target) && target !== 'follower',
  )
  const loads = all.filter((one, at) => all.findIndex((other) => isSameLoad(one, other)) === at)
  const rows = loads.flatMap((load) => {
    const cells = targets.map((target) => {
      const one = sameLoad(all, load, target)
      return one === undefined ? '' : goalCell(all, one)
    })
    return cells.some((cell) => cell !== '') ? [[WORKLOADS[load.workload].title, load.connections, ...cells]] : []
  })
  return markdownTable(['', 'connections', ...targets.map((target) => TARGETS[target])], rows, 2 + targets.length)
}

/**
 * The tables of docs/benchmarks.md, one for each number of connections: a row for each target, a column for each workload.
 * One connection shows the median latency, more connections show requests per second.
 */
export const summaryTables = (all: readonly Measurement[]): string =>
  [...new Set(all.map(({ connections }) => connections))]
    .map((connections) => {
      const ones = all.filter((one) => one.connections === connections)
      const workloads = [...new Set(ones.map(({ workload }) => workload))]
      const rows = [...new Set(ones.map(({ target }) => target))].map((target) => [
        TARGETS[target],
        ...ones.filter((one) => one.target === target).map(connections === 1 ? p50Cell : perSecondCell),
      ])
      const title = connections === 1 ? 'median ms, 1 connection' : `requests/s, ${connections} connections`
      return markdownTable([title, ...workloads.map((workload) => WORKLOADS[workload].title)], rows)
    })
    .join('\n\n')

/** What each target did, and what it took of the processors. */
export const detailTable = (all: readonly Measurement[]): string => {
  const rows = all.map((one) => {
    const bare = sameLoad(all, one, baselineOf(one.target))
    const requests = one.turns.reduce((sum, turn) => sum + turn.requests, 0)
    const cpu = PROCESSES.map((name) => {
      if (one.turns.every((turn) => turn.cpuMs[name] === undefined)) return ''
      const usedMs = one.turns.reduce((sum, turn) => sum + (turn.cpuMs[name] ?? 0), 0)
      return ((usedMs / requests) * 1_000).toFixed(0)
    })
    return [
      WORKLOADS[one.workload].title,
      one.connections,
      TARGETS[one.target],
      perSecondCell(one),
      bare === undefined
        ? ''
        : compareRounds(one, bare, (ours, theirs) => ours.perSecond / theirs.perSecond).toFixed(2),
      p50Cell(one),
      median(one.turns.map(({ p99Ms }) => p99Ms)).toFixed(2),
      ...cpu,
    ]
  })
  return markdownTable(['', 'connections', 'target', 'requests/s', 'ratio', 'p50', 'p99', ...PROCESSES], rows, 3)
}

const perSecondCell = ({ turns }: Measurement): string =>
  Math.round(median(turns.map(({ perSecond }) => perSecond))).toLocaleString('en')

const p50Cell = ({ turns }: Measurement): string => median(turns.map(({ p50Ms }) => p50Ms)).toFixed(2)

const isSameLoad = (one: Measurement, other: Measurement): boolean =>
  one.workload === other.workload && one.connections === other.connections

const goalCell = (all: readonly Measurement[], one: Measurement): string => {
  const reached = reachedGoal(all, one)
  if (reached === undefined) return ''
  const { goal, measured } = reached
  const met = isMet(goal, measured)
  const verdict = met ? 'met' : 'missed'
  if (goal.kind === 'added') return `${verdict}: +${measured.toFixed(2)} ms ${met ? '<=' : '>'} ${goal.mostMs}`
  const aim = goal.aim === undefined ? '' : `, aim ${goal.aim}`
  return `${verdict}: ${measured.toFixed(2)} ${met ? '>=' : '<'} ${goal.least}${aim}`
}
