import { format } from './many-report.js'
import { countsOf, findPoint, keysOf, METRICS, type Point, SIDES } from './points.js'

/** Middle tones on no background: an image does not know whether its page is light or dark. */
const COLORS = { text: '#737c87', ours: '#2f81f7', bare: '#c9772b' } as const
const PANELS = { reads: 'more is better', mixed: 'more is better', idle: 'less is better' } as const
/** In pixels. */
const SIZE = { left: 110, top: 84, panel: 250, bar: 175, line: 17, group: 46 } as const

/** An SVG image with a panel of bars for each metric that has points. Each panel has its own linear scale from zero. */
export const plot = (points: readonly Point[]): string => {
  const metrics = keysOf(PANELS).filter((metric) => points.some((point) => point.metric === metric))
  const sides = keysOf(SIDES).filter((side) => points.some((point) => point.side === side))
  const counts = countsOf(points)
  const [width, height] = [SIZE.left + metrics.length * SIZE.panel + 30, SIZE.top + counts.length * SIZE.group]
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height}" viewBox="0 0 ${width} ${height}" role="img" font-family="Helvetica, Arial, sans-serif" font-size="13" fill="${COLORS.text}">`,
    `<title>${sides.map((side) => SIDES[side]).join(' and ')}, by the number of awake databases</title>`,
    ...sides.map((side, at) => bar([SIZE.left + at * 105, 8], { side, length: 14, label: SIDES[side] })),
    ...counts.map(
      (count, at) =>
        `<text x="${SIZE.left - 10}" y="${SIZE.top + at * SIZE.group + 20}" text-anchor="end">${count} database${count === 1 ? '' : 's'}</text>`,
    ),
    ...metrics.flatMap((metric, at) => panel(points, metric, SIZE.left + at * SIZE.panel)),
    '</svg>\n',
  ].join('\n')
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

interface Bar {
  readonly side: Point['side']
  readonly length: number
  readonly label: string
}

const bar = ([x, y]: readonly [number, number], { side, length, label }: Bar): string => {
  const width = Math.max(1, Math.round(length))
  return `<rect x="${x}" y="${y}" width="${width}" height="14" fill="${COLORS[side]}"/><text x="${x + width + 6}" y="${y + 12}">${label}</text>`
}
