import { shown } from '../text/line-error.js'
import type { ColumnSurvey, Sample } from './column-survey.js'
import { type DecimalMark, readNumber } from './numbers.js'
import type { CsvRecord } from './records.js'

/** A column that would become numbers. */
export interface NumberColumn {
  /** The position of its field. */
  readonly at: number
  readonly survey: ColumnSurvey
  readonly mark: DecimalMark
}

/** A number that only a text keeps apart from another one, and the reason for a note. */
export interface Merge {
  readonly sample: Sample
  readonly why: string
}

/**
 * Finds the columns in which two different numbers would become one REAL. It reads the rows only if the survey cannot rule that out.
 * @param file `isTyped` says whether each field shows its type, as in an export. Texts and integers then stay what they are
 * @returns the first case of each column, by its position
 */
export const findMerges = (
  records: () => Iterable<CsvRecord>,
  columns: readonly NumberColumn[],
  { isTyped, totalsLine }: { readonly isTyped: boolean; readonly totalsLine: number | undefined },
): ReadonlyMap<number, Merge> => {
  const merges = new Map<number, Merge>()
  const suspects = columns
    .map(({ at, survey, mark }) => ({ at, mark, ...survey.readings[mark] }))
    .filter(({ spellings }) => spellings.mayMerge)
  for (const { line, fields, quoted } of suspects.length === 0 ? [] : records()) {
    if (line === totalsLine) continue
    for (const { at, mark, spellings } of suspects) {
      const text = fields[at]?.trim() ?? ''
      const number = merges.has(at) ? undefined : readNumber(text, mark)
      if (number === undefined || (isTyped && (quoted[at] === true || number.isWhole))) continue
      const twin = spellings.twinOf(number)
      if (twin !== undefined)
        merges.set(at, { sample: { line, text }, why: `would be the same number as ${shown(twin)}` })
    }
    if (merges.size === suspects.length) break
  }
  for (const { at, spellings, fraction } of isTyped ? [] : suspects)
    if (spellings.isUncertain && fraction !== undefined && !merges.has(at))
      merges.set(at, { sample: fraction, why: 'is among too many forms of numbers to rule out that two become equal' })
  return merges
}
