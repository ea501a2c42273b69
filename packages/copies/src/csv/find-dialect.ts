import { DbClusterError, type ImportSettings, isDbClusterError } from '@dbcluster/protocol'
import { type OnNote, shown } from '../text/line-error.js'
import { headOf, type TextSource } from '../text/text-file.js'
import { namesColumns, type TargetTable } from './find-header.js'
import { type CsvRecord, type Dialect, isBlank, recordsOf } from './records.js'
import { isClearHeader, isValue, usualWidth } from './row-shapes.js'

/** How a CSV file is read. */
export interface CsvInit extends Omit<ImportSettings, 'format' | 'table'> {
  /** The table that gets the rows. Without it, the file decides the columns and their types. */
  readonly into?: TargetTable | undefined
  /** A separator that was not set for this file alone. It holds unless another one fits better. */
  readonly likelySeparator?: string | undefined
  /** Whether `skip` may also count the header and rows below it. @default true with `into` */
  readonly mayResume?: boolean | undefined
  readonly onNote: OnNote
  /** Gets the share of the file that the first pass has read, now and then. */
  readonly onProgress?: ((share: number) => void) | undefined
}

/** Guesses look at the first rows: at most so many, with so many characters. */
const SAMPLE_ROWS = 100
const SAMPLE_CHARS = 1024 * 1024

/** In a tie, the separator that yields more numbers wins. After that, this order decides, because texts often contain commas. */
const SEPARATORS = ['\t', ';', '|', ',']

/** Excel takes the separator from such a first line. */
const SEPARATOR_LINE = /^"?sep=([^\r\n])"?[,;\t]*[\r\n]/i
/** Windows PowerShell begins its files with the name of a class. */
const TYPE_LINE = /^#TYPE \w+\.[^\s,]+[\r\n]/

/** Finds the separator of a file, unless the user or the file names it. @throws DbClusterError `INVALID_VALUE` */
export const findDialect = (source: TextSource, init: CsvInit): Dialect => {
  const head = headOf(source).toString()
  const [, declared] = SEPARATOR_LINE.exec(head) ?? []
  const skip = Math.max(init.skip ?? 0, declared !== undefined || TYPE_LINE.test(head) ? 1 : 0)
  const given = init.separator ?? declared
  if (given !== undefined) return { separator: checkSeparator(given), skip }
  const likely = separatorOf(init.likelySeparator ?? '')
  const fits = [...new Set([likely ?? [], SEPARATORS].flat())].map((separator) => {
    const sample = sampleOf(source, { separator, skip })
    const values = sample.flatMap(({ fields }) => fields).filter((field) => field[0] !== ' ' && isValue(field)).length
    const isLikely = Number(separator === likely)
    return { separator, sample, isLikely, values, rows: evenRows(sample, init.into) }
  })
  const [best] = fits.toSorted((a, b) => b.rows - a.rows || b.isLikely - a.isLikely || b.values - a.values)
  const usual = likely ?? ','
  const separator = best === undefined || best.rows === 0 ? usual : best.separator
  if (separator !== usual) init.onNote(`the fields are separated by ${shown(separator)} (--separator)`)
  const doubt = fits.find((fit) => fit.separator !== usual && fit.sample.slice(1).every(isDivided) && fit.sample[2])
  if (best?.rows === 0 && doubt !== undefined && init.into === undefined)
    init.onNote(
      `each row but the first has ${shown(doubt.separator)}, which was kept in the values; --skip ${doubt.sample[0]?.line} takes the first row for a title`,
    )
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

const isDivided = ({ fields }: CsvRecord): boolean => fields.length > 1

/** How many rows a separator divides into the same number of fields. */
const evenRows = (sample: readonly CsvRecord[], into: TargetTable | undefined): number => {
  const divided = sample.filter(isDivided)
  const [[first], [header, ...below]] = [sample, divided]
  if (first === undefined || header === undefined) return 0
  if (header !== first) {
    // A file with one column may have the character in its values.
    if (divided.length < 2 || divided.length <= (sample.length - sample.indexOf(header)) / 2) return 0
    const isName =
      into === undefined
        ? /^[\p{L}_]+$/u.test(first.fields[0] ?? '') && sample[1]?.line === first.line + 1
        : into.columns.length === 1 || namesColumns(first, into)
    if (isName && !(into === undefined ? isClearHeader(header, below) : namesColumns(header, into))) return 0
  }
  const width = usualWidth(divided)
  return divided.filter(({ fields }) => fields.length === width).length
}

const separatorOf = (given: string): string | undefined =>
  /^(?:\\t|tab)$/i.test(given) ? '\t' : /^[^"\r\n]$/.exec(given)?.[0]

const checkSeparator = (given: string): string => {
  const separator = separatorOf(given)
  if (separator !== undefined) return separator
  throw new DbClusterError('INVALID_VALUE', `${shown(given)} cannot separate the fields of a CSV file`, {
    hint: 'name one character, such as ";" or "|", or the word tab',
  })
}
