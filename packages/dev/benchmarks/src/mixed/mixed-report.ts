import { format, manyReport } from '../many/many-report.js'
import type { Result } from '../many/measure-rows.js'
import { markdownTable } from '../report.js'
import { median } from '../throughput/comparison.js'
import { COUNTERS } from './counts.js'
import { FIGURES, type FigureName, ratiosOf } from './rows.js'
import type { CountedTurn, Figure, Output } from './run.js'

const PROCESSES = ['node', 'serving', 'children', 'gateway', 'rqlited', 'load'] as const

interface Series {
  readonly title: string
  readonly turns: readonly CountedTurn[]
}

/** The targets, and what a request of each load costs, in Markdown. */
export const mixedReport = (output: Output): string => {
  const { plan, rqlite } = output
  const figures = Object.entries(output.figures).map(([name, one]) => ({ title: FIGURES[name as FigureName], ...one }))
  const series = figures.flatMap(({ title, turns }): Series[] => (turns ? [{ title, turns }] : []))
  const counted = series.filter(({ turns }) => turns.every(({ counts }) => counts !== undefined))
  return [
    '# Mixed load',
    manyReport(resultsOf(output)),
    figures.flatMap(({ title, note }) => (note ? `- ${title}: ${note}` : [])).join('\n'),
    series.length > 0 && `## Rates, and processor ms for each request\n\n${timeTable(series)}`,
    counted.length > 0 && `## Counts for each request\n\n${countTable(counted)}`,
    `rqlite ${rqlite}, three nodes, timing \`lan\`, \`--rounds ${plan.rounds} --seconds ${plan.seconds} --warm-up ${plan.warmUpSeconds}\`.\n`,
  ]
    .filter(Boolean)
    .join('\n\n')
}

const resultsOf = ({ plan, figures }: Output): readonly Result[] =>
  ratiosOf(plan)
    .filter(({ row }) => plan.rows.includes(row))
    .map(({ row, of, to, title, ...heading }) => {
      const base: Figure | undefined = typeof to === 'number' ? { value: to } : figures[to]
      const failure = figures[of]?.failure ?? base?.failure
      return { ...heading, title: `${row}: ${title}`, value: figures[of]?.value, base: base?.value, failure }
    })

const timeTable = (series: readonly Series[]): string =>
  markdownTable(
    ['', 'requests/s in each round', 'p50 ms', 'p99 ms', 'busy cores', ...PROCESSES],
    series.map(({ title, turns }) => [
      title,
      turns.map(({ perSecond }) => format(perSecond)).join('; '),
      format(median(turns.map(({ p50Ms }) => p50Ms))),
      format(median(turns.map(({ p99Ms }) => p99Ms))),
      median(turns.map(busyCores)).toFixed(2),
      ...PROCESSES.map((kind) => {
        const usedMs = total(turns, ({ cpuMs }) => cpuMs[kind])
        return usedMs > 0 ? (usedMs / total(turns, ({ requests }) => requests)).toFixed(3) : ''
      }),
    ]),
  )

const busyCores = ({ cpuMs, requests, perSecond }: CountedTurn): number =>
  (Object.values(cpuMs).reduce((sum, ms) => sum + ms, 0) / requests) * (perSecond / 1_000)

const countTable = (series: readonly Series[]): string =>
  markdownTable(
    ['', 'inserts', ...Object.keys(COUNTERS)],
    series.map(({ title, turns }) => {
      const inserts = total(turns, ({ inserted }) => inserted)
      const sums = Object.keys(COUNTERS).map((counter) => total(turns, ({ counts }) => counts?.[counter]))
      const requests = total(turns, ({ sent }) => sent)
      return [
        title,
        ...[inserts, ...sums].map((sum) => (Number.isNaN(sum) ? 'not reported' : (sum / requests).toFixed(3))),
      ]
    }),
  )

/** NaN if a turn lacks the value. */
const total = (turns: readonly CountedTurn[], read: (turn: CountedTurn) => number | undefined): number =>
  turns.reduce((sum, turn) => sum + (read(turn) ?? Number.NaN), 0)
