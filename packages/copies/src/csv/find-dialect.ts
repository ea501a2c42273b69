import { DbClusterError, type ImportSettings, isDbClusterError } from '@dbcluster/protocol'
import { type OnNote, shown } from '../text/line-error.js'
import { headOf, type TextSource } from '../text/text-file.js'
import { type CsvRecord, type Dialect, isBlank, recordsOf } from './records.js'

/** Guesses look at the first rows: at most so many, with so many characters. */
const SAMPLE_ROWS = 100
const SAMPLE_CHARS = 1024 * 1024

/** If two fit equally well, the earlier one wins: values have commas more often than the others. */
const SEPARATORS = ['\t', ';', '|', ',']

/** Excel takes the separator from such a first line. */
const SEPARATOR_LINE = /^"?sep=([^\r\n])"?[,;\t]*[\r\n]/i

/** Finds the separator of a file, unless the user or the file names it. @throws DbClusterError `INVALID_VALUE` */
export const findDialect = (source: TextSource, settings: ImportSettings, onNote: OnNote): Dialect => {
  const [, declared] = SEPARATOR_LINE.exec(headOf(source).toString()) ?? []
  const skip = Math.max(settings.skip ?? 0, declared === undefined ? 0 : 1)
  const given = settings.separator ?? declared
  if (given !== undefined) return { separator: checkSeparator(given), skip }
  const scores = SEPARATORS.map((separator) => scoreOf(sampleOf(source, { separator, skip })))
  const best = Math.max(...scores)
  const separator = best === 0 ? ',' : (SEPARATORS[scores.indexOf(best)] ?? ',')
  if (separator !== ',') onNote(`the fields are separated by ${shown(separator)} (--separator)`)
  return { separator, skip }
}

/** The first rows that have a value, up to the first line that is not CSV. */
export const sampleOf = (source: TextSource, dialect: Dialect): readonly CsvRecord[] => {
  const sample: CsvRecord[] = []
  let chars = 0
  try {
    for (const record of recordsOf(source, dialect)) {
      if (isBlank(record)) continue
      chars += record.fields.reduce((sum, { length }) => sum + length, 0)
      if (sample.push(record) === SAMPLE_ROWS || chars > SAMPLE_CHARS) break
    }
  } catch (error) {
    if (!isDbClusterError(error)) throw error
  }
  return sample
}

/** The number of fields that most of these rows have; of two such numbers, the larger. */
export const usualWidth = (records: readonly CsvRecord[]): number => {
  const widths = records.map(({ fields }) => fields.length)
  const count = (width: number): number => widths.filter((other) => other === width).length
  return [...new Set(widths)].sort((one, other) => count(other) - count(one) || other - one)[0] ?? 0
}

/** How many rows a separator divides into the same number of fields. */
const scoreOf = (sample: readonly CsvRecord[]): number => {
  const divided = sample.filter(({ fields }) => fields.length > 1)
  // A file with one column may have the character in some of its values.
  const rest = sample.slice(sample.indexOf(divided[0] as CsvRecord))
  if (divided[0] !== sample[0] && (divided.length < 2 || divided.length <= rest.length / 2)) return 0
  const width = usualWidth(divided)
  return divided.filter(({ fields }) => fields.length === width).length
}

const checkSeparator = (given: string): string => {
  const separator = /^(?:\\t|tab)$/i.test(given) ? '\t' : given
  if (/^[^"\r\n]$/.test(separator)) return separator
  throw new DbClusterError('INVALID_VALUE', `${shown(given)} cannot separate the fields of a CSV file`, {
    hint: 'name one character, such as ";" or "|", or the word tab',
  })
}
