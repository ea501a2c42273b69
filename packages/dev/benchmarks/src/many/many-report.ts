import { markdownTable } from '../report.js'
import type { Result } from './measure-rows.js'

const REASON_MAX_CHARACTERS = 300
/** The headers of a quoted HTTP response, and the frames of a stack. */
const NOISE = /\r\n[\w-]+: .*|\n\s+at .*/g

/** One Markdown table, and below it the reason for each row that failed. */
export const manyReport = (results: readonly Result[]): string => {
  const table = markdownTable(
    ['', 'unit', 'measured', 'baseline', 'ratio', 'target', 'verdict'],
    results.map(cellsOf),
    2,
  )
  const reasons = results.flatMap(({ title, failure }) =>
    failure === undefined ? [] : `- Failed: ${title}: ${oneLine(failure)}`,
  )
  return reasons.length === 0 ? table : [table, '', ...reasons].join('\n')
}

const cellsOf = ({
  title,
  unit,
  value = Number.NaN,
  base = Number.NaN,
  target,
  failure,
}: Result): readonly string[] => {
  const ratio = value / base
  const [bound, isInside] =
    'min' in target ? [`≥ ${target.min}`, ratio >= target.min] : [`≤ ${target.max}`, ratio <= target.max]
  const judged = Number.isFinite(ratio) && isInside ? 'met' : 'missed'
  const verdict = Number.isNaN(base) ? '' : judged
  return [title, unit, ...[value, base, ratio].map(format), bound, failure === undefined ? verdict : 'failed']
}

/** Three digits, or a whole number; empty for a missing figure. */
export const format = (value: number): string => {
  if (!Number.isFinite(value)) return ''
  return value >= 100 ? Math.round(value).toLocaleString('en-US') : value.toPrecision(3)
}

/** Shortens the reason of a failure. */
export const oneLine = (text: string): string =>
  text.replaceAll(NOISE, '').replaceAll(/\s+/g, ' ').trim().slice(0, REASON_MAX_CHARACTERS)
