import { format } from '../many/many-report.js'
import type { Result } from '../many/measure-rows.js'
import { markdownTable } from '../report.js'
import type { Cell, Cost } from './cell.js'
import type { CostPart } from './options.js'

const TARGET = 2
const COSTS = ['processorMs', 'writtenBytes'] as const
const UNITS = { processorMs: 'processor ms', writtenBytes: 'MB written', elapsedMs: 'elapsed ms' } as const

type Measured = Pick<Cell, 'title' | 'failure' | 'median'>

/** One kind of work, with a cell for each size in rising order. */
export interface CostRow {
  readonly part: CostPart
  readonly title: string
  readonly cells: readonly Measured[]
}

interface Comparison {
  readonly title: string
  readonly max: number
  readonly figures: readonly (keyof Cost)[]
}

/** The table of costs, and below it the reason for each cell that failed. */
export const costsReport = (rows: readonly CostRow[], megabytes: readonly number[]): string => {
  const textOf = (cell: Measured): string =>
    cell.failure === undefined
      ? `${format(figureOf(cell, 'writtenBytes'))} / ${format(figureOf(cell, 'processorMs'))}`
      : 'failed'
  const table = markdownTable(
    ['MB written / processor ms', ...megabytes.map((size) => `${size} MB`)],
    rows.map(({ title, cells }) => [title, ...cells.map(textOf)]),
  )
  const reasons = rows
    .flatMap(({ cells }) => cells)
    .flatMap(({ title, failure }) => (failure === undefined ? [] : `- Failed: ${title}: ${failure}`))
  return reasons.length === 0 ? table : [table, '', ...reasons].join('\n')
}

/** The largest size to the smallest, and then the writes that need a trial to a write by key. */
export const costResults = (rows: readonly CostRow[], megabytes: readonly number[]): readonly Result[] => {
  const [smallest, largest] = [megabytes[0], megabytes.at(-1)]
  const ratios = (title: string, cell?: Measured, base?: Measured) =>
    cell && base && cell !== base ? compare({ title, max: TARGET, figures: COSTS }, cell, base) : []
  const byKey = rows.find(({ part }) => part === 'key')?.cells.at(-1)
  return [
    ...rows
      .filter(({ part }) => part !== 'wake')
      .flatMap(({ title, cells }) => ratios(`${title}: ${largest} MB to ${smallest} MB`, cells.at(-1), cells[0])),
    ...rows
      .filter(({ part }) => part === 'correlated' || part === 'cascade')
      .flatMap(({ title, cells }) => ratios(`${title}, to a write by key at ${largest} MB`, cells.at(-1), byKey)),
  ]
}

/** A result for each figure; only one if a cell has failed. */
export const compare = ({ title, max, figures }: Comparison, cell: Measured, base: Measured): readonly Result[] => {
  const [target, failure] = [{ max }, cell.failure ?? base.failure]
  if (failure !== undefined) return [{ title, unit: '', target, failure }]
  return figures.map((figure) => ({
    title,
    unit: UNITS[figure],
    target,
    value: figureOf(cell, figure),
    base: figureOf(base, figure),
  }))
}

const figureOf = (cell: Measured, figure: keyof Cost): number =>
  (cell.median(figure) ?? Number.NaN) / (figure === 'writtenBytes' ? 1e6 : 1)
