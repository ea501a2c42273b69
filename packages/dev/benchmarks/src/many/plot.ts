import { bar, svgImage } from '../bars.js'
import { format } from './many-report.js'
import { countsOf, findPoint, keysOf, METRICS, type Point, SIDES } from './points.js'

const PANELS = { reads: 'more is better', mixed: 'more is better', idle: 'less is better' } as const
/** In pixels. */
const SIZE = { left: 110, top: 84, panel: 250, bar: 175, line: 17, group: 46 } as const

/** An SVG image with a panel of bars for each metric that has points. Each panel has its own linear scale from zero. */
export const plot = (points: readonly Point[]): string => {
  const metrics = keysOf(PANELS).filter((metric) => points.some((point) => point.metric === metric))
  const sides = keysOf(SIDES).filter((side) => points.some((point) => point.side === side))
  const counts = countsOf(points)
  const [width, height] = [SIZE.left + metrics.length * SIZE.panel + 30, SIZE.top + counts.length * SIZE.group]
  const title = `${sides.map((side) => SIDES[side]).join(' and ')}, by the number of awake databases`
  return svgImage({ title, width, height }, [
    ...sides.map((side, at) => bar([SIZE.left + at * 105, 8], { side, length: 14, label: SIDES[side] })),
    ...counts.map(
      (count, at) =>
        `<text x="${SIZE.left - 10}" y="${SIZE.top + at * SIZE.group + 20}" text-anchor="end">${count} database${count === 1 ? '' : 's'}</text>`,
    ),
    ...metrics.flatMap((metric, at) => panel(points, metric, SIZE.left + at * SIZE.panel)),
  ])
}

const panel = (points: readonly Point[], metric: Point['metric'], x: number): readonly string[] => {
  const shown = countsOf(points).flatMap((count, group) =>
    keysOf(SIDES).flatMap((side, line) => {
      const point = findPoint(points, { side, metric, count })
      return point === undefined ? [] : { y: SIZE.top + group * SIZE.group + line * SIZE.line, ...point }
    }),
  )
  const largest = Math.max(...shown.map(({ value = 0 }) => value)) || 1
  return [
    `<text x="${x}" y="54" font-size="15" font-weight="bold">${METRICS[metric]}</text>`,
    `<text x="${x}" y="71">${PANELS[metric]}</text>`,
    ...shown.map(({ y, side, value }) =>
      bar([x, y], {
        side,
        length: (SIZE.bar * (value ?? 0)) / largest,
        label: value === undefined ? 'failed' : format(value),
      }),
    ),
  ]
}
