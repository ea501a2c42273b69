import { markdownTable } from '../report.js'
import { format, oneLine } from './many-report.js'

/** What is measured at each number of awake databases, in this order. */
export const METRICS = {
  reads: 'reads/s',
  idle: 'idle, % of a core',
  mixed: 'requests/s with 5 % inserts',
} as const
/** What is compared. */
export const SIDES = { ours: 'dbcluster', bare: 'bare rqlite clusters' } as const

/** One figure at one number of awake databases. */
export interface Point {
  readonly side: keyof typeof SIDES
  readonly metric: keyof typeof METRICS
  readonly count: number
  readonly value?: number
  readonly failure?: string
}

/** The keys of a table, in its order. */
export const keysOf = <K extends string>(table: Readonly<Record<K, string>>): readonly K[] => Object.keys(table) as K[]

/** The numbers of databases, rising. */
export const countsOf = (points: readonly Point[]): readonly number[] =>
  [...new Set(points.map(({ count }) => count))].sort((a, b) => a - b)

/** The last point with this side, metric and count. */
export const findPoint = (points: readonly Point[], { side, metric, count }: Point): Point | undefined =>
  points.findLast((point) => point.side === side && point.metric === metric && point.count === count)

/** Names a point in messages. */
export const titleOf = ({ side, metric, count }: Point): string => `${SIDES[side]}, ${count} awake: ${METRICS[metric]}`

/** A Markdown table that {@link parsePoints} reads, and the reason for each point that failed. */
export const pointsReport = (points: readonly Point[]): string => {
  const cellOf = (point?: Point): string =>
    point?.failure === undefined ? format(point?.value ?? Number.NaN) : 'failed'
  const rows = keysOf(METRICS).flatMap((metric) =>
    countsOf(points.filter((point) => point.metric === metric)).map((count) => [
      METRICS[metric],
      count,
      ...keysOf(SIDES).map((side) => cellOf(findPoint(points, { side, metric, count }))),
    ]),
  )
  const reasons = points.flatMap((point) =>
    point.failure ? `- Failed: ${titleOf(point)}: ${oneLine(point.failure)}` : [],
  )
  return [markdownTable(['', 'awake databases', ...Object.values(SIDES)], rows), '', ...reasons].join('\n').trimEnd()
}

/** The points in a text with the output of one or more runs. A point that failed has no value. */
export const parsePoints = (text: string): readonly Point[] =>
  text.split('\n').flatMap((line) => {
    const [, title, databases = '', ...cells] = line.split('|').map((cell) => cell.trim())
    const metric = keysOf(METRICS).find((key) => METRICS[key] === title)
    if (metric === undefined || !/^\d+$/.test(databases)) return []
    return keysOf(SIDES).flatMap((side, at): Point[] => {
      const point = { side, metric, count: Number(databases) }
      const value = Number.parseFloat(cells[at]?.replaceAll(',', '') ?? '')
      if (cells[at] === 'failed') return [point]
      return Number.isFinite(value) ? [{ value, ...point }] : []
    })
  })
