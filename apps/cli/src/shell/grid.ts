import type { SqlValue } from '@dbcluster/protocol'
import pc from 'picocolors'
import { cutTo, widthOf } from '../terminal/text-width.js'
import { chooseColumns, type GridColumn } from './column-widths.js'

/** What stands to the left of a line's cells, between them, and to the right. */
type Frame = readonly [left: string, between: string, right: string]

interface Style {
  readonly fill: string
  readonly top?: Frame
  readonly row: Frame
  readonly rule: Frame
  readonly bottom?: Frame
}

/** How the lines of a grid are drawn. */
// biome-ignore format: a table
export const GRID_STYLES = {
  box:      { fill: '─', top: ['┌─', '─┬─', '─┐'], row: ['│ ', ' │ ', ' │'], rule: ['├─', '─┼─', '─┤'], bottom: ['└─', '─┴─', '─┘'] },
  table:    { fill: '-', top: ['+-', '-+-', '-+'], row: ['| ', ' | ', ' |'], rule: ['+-', '-+-', '-+'], bottom: ['+-', '-+-', '-+'] },
  markdown: { fill: '-', row: ['| ', ' | ', ' |'], rule: ['| ', ' | ', ' |'] },
  column:   { fill: '-', row: ['', '  ', ''], rule: ['', '  ', ''] },
} as const satisfies Readonly<Record<string, Style>>

/** What a grid is drawn from. */
export interface GridInit {
  readonly columns: readonly string[]
  readonly rows: readonly (readonly SqlValue[])[]
  readonly style: Style
  /** A value as text on one line. */
  readonly toCell: (value: SqlValue) => string
  /** Cells of the terminal. @default Infinity: nothing is cut */
  readonly width?: number | undefined
}

/** Draws rows as a grid that fits the terminal. @returns undefined if the terminal is too narrow for so many columns */
export const drawGrid = ({ columns: names, rows, style, toCell, width = Infinity }: GridInit): string | undefined => {
  // In CI, colours are on even where a file takes the output.
  const isTerminal = width !== Infinity
  const cells = rows.map((row) => row.map(toCell))
  const [left, between, right] = style.row
  const room = width - left.length - right.length - between.length * (names.length - 1)
  const columns = chooseColumns({ names, rows, cells, room })
  if (columns === undefined) return undefined
  const line = (frame: Frame | undefined): readonly string[] =>
    frame === undefined
      ? []
      : [
          join(
            frame,
            columns.map(({ width }) => style.fill.repeat(width)),
          ),
        ]
  const row = (texts: readonly string[], values?: readonly SqlValue[]): string => {
    const padded = columns.map((column, at) => pad(texts[at] ?? '', column))
    return join(
      style.row,
      padded.map((text, at) => (values?.[at] === null && isTerminal ? pc.dim(text) : text)),
    )
  }
  return [
    ...line(style.top),
    row(names),
    ...line(style.rule),
    ...cells.map((texts, at) => row(texts, rows[at])),
    ...line(style.bottom),
  ].join('\n')
}

const join = ([left, between, right]: Frame, cells: readonly string[]): string =>
  `${left}${cells.join(between)}${right}`.trimEnd()

const pad = (text: string, { width, isNumeric }: GridColumn): string => {
  const shown = cutTo(text, width)
  const space = ' '.repeat(width - widthOf(shown))
  return isNumeric ? space + shown : shown + space
}
