import type { Heading, Result } from './measure-rows.js'
import type { ManyConfig, ManyPart } from './options.js'
import { countsOf, findPoint, keysOf, METRICS, type Point, SIDES } from './points.js'

/** From this count on, the idle cost of bare clusters is so high that ours must be faster. */
const AHEAD_FROM = 60

/** A row of the report that divides one point by another. */
interface Ratio extends Heading {
  readonly part: ManyPart
  readonly of: Point
  /** @default `ofOne` of that point */
  readonly to?: Point
}

/** The points that the parts need, each once. The counts of a side only rise, so each database and bare cluster starts once. */
export const planSweep = (config: ManyConfig): readonly Point[] => {
  const needed = [
    ...ratiosOf(config).flatMap(({ of, to }) => [of, to ?? of]),
    ...(config.parts.includes('beside') ? allPoints([1, ...config.mixed]) : []),
  ]
  return allPoints(countsOf(needed)).filter((point) => findPoint(needed, point) !== undefined)
}

/** The rows of the parts `awake`, `idle` and `mixed`. */
export const sweepResults = (config: ManyConfig, points: readonly Point[]): readonly Result[] =>
  ratiosOf(config).map(({ of, to, ...heading }) => {
    const [measured, base] = [findPoint(points, of), to && findPoint(points, to)]
    return {
      ...heading,
      value: measured?.value,
      base: to ? base?.value : measured?.ofOne,
      failure: measured?.failure ?? base?.failure,
    }
  })

const allPoints = (counts: readonly number[]): readonly Point[] =>
  keysOf(SIDES).flatMap((side) => counts.flatMap((count) => keysOf(METRICS).map((metric) => ({ side, metric, count }))))

const ratiosOf = ({ parts, awake, mixed }: ManyConfig): readonly Ratio[] => {
  const all: readonly Ratio[] = [
    {
      part: 'awake',
      title: `reads over ${awake} awake databases, to reads of one`,
      unit: 'reads/s',
      target: { min: 0.7 },
      of: { side: 'ours', metric: 'reads', count: awake },
    },
    {
      part: 'idle',
      title: `idle processor time with ${awake} awake databases, to that with one`,
      unit: '% of a core',
      target: { max: 2 },
      of: { side: 'ours', metric: 'idle', count: awake },
      to: { side: 'ours', metric: 'idle', count: 1 },
    },
    ...mixed.map(
      (count): Ratio => ({
        part: 'mixed',
        title: `5 % inserts over ${count} databases, to as many bare clusters`,
        unit: 'requests/s',
        target: { min: count < AHEAD_FROM ? 1 : 1.5 },
        of: { side: 'ours', metric: 'mixed', count },
        to: { side: 'bare', metric: 'mixed', count },
      }),
    ),
  ]
  return all.filter(({ part }) => parts.includes(part))
}
