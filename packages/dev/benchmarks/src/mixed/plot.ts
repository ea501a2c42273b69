import { bar, svgImage } from '../bars.js'
import { format } from '../many/many-report.js'
import { keysOf } from '../many/points.js'
import type { FigureName } from './rows.js'
import type { Output } from './run.js'

const SIDES = { ours: 'dbcluster', bare: 'bare rqlite clusters' } as const
const PANELS: Readonly<Record<string, Partial<Record<keyof typeof SIDES, FigureName>>>> = {
  '5 % inserts': { ours: 'mixed', bare: 'mixedBare' },
  '5 % inserts, through the SDK': { ours: 'sdk', bare: 'mixedBare' },
  'only inserts': { ours: 'inserts', bare: 'insertsBare' },
}
/** In pixels. */
const SIZE = { width: 720, left: 170, top: 48, bar: 480, line: 19, gap: 30 } as const

/**
 * An SVG image with a group of bars for each load over many databases. All bars share one linear scale from zero.
 * @throws Error if the output has none of these loads
 */
export const plot = ({ plan, figures }: Output): string => {
  const panels = Object.entries(PANELS).flatMap(([title, names]) => {
    const bars = keysOf(SIDES).flatMap((side) => {
      const figure = names[side] && figures[names[side]]
      return figure === undefined ? [] : { side, value: figure.value }
    })
    return bars[0]?.side !== 'ours' ? [] : { title, bars }
  })
  if (panels.length === 0) throw new Error('the output has no figures of the rows 1, 2 or 3')
  const largest = Math.max(...panels.flatMap(({ bars }) => bars.map(({ value = 0 }) => value))) || 1
  const title = `Requests a second over ${plan.databases} databases`
  const shapes = [`<text x="${SIZE.left}" y="20" font-size="15" font-weight="bold">${title}</text>`]
  let y: number = SIZE.top
  for (const panel of panels) {
    shapes.push(`<text x="${SIZE.left}" y="${y}" font-weight="bold">${panel.title}</text>`)
    for (const { side, value } of panel.bars) {
      y += SIZE.line
      const label = value === undefined ? 'failed' : format(value)
      shapes.push(
        `<text x="${SIZE.left - 10}" y="${y}" text-anchor="end">${SIDES[side]}</text>`,
        bar([SIZE.left, y - 12], { side, length: (SIZE.bar * (value ?? 0)) / largest, label }),
      )
    }
    y += SIZE.gap
  }
  return svgImage({ title, width: SIZE.width, height: y - SIZE.line }, shapes)
}
