import type { TokenRange } from '../split.js'
import { definitionsOf, typeOf } from './places.js'
import type { Statement } from './statement.js'

/** Rewrites a number that an older SQLite refuses, or reads as another value. */
export const rewriteNumber = (statement: Statement, at: number): void => {
  const { source } = statement
  const written = source.text(at)
  let text = statement.isBefore('3.46.0') ? written.replaceAll('_', '') : written
  const isDefault = source.keyword(source.type(at - 1) === 'operator' ? at - 2 : at - 1) === 'DEFAULT'
  // The rows that a table had before ADD COLUMN get a long hexadecimal default as a text.
  if (isDefault && statement.isBefore('3.46.0') && /^0x[\da-f]{8,16}$/i.test(text) && BigInt(text) < 2n ** 63n) {
    text = String(BigInt(text))
  }
  // Those rows get the digits of a default as they are written, if the column is a TEXT.
  if (!isDefault && statement.isBefore('3.53.0') && mayBeMisread(text.replaceAll('_', ''))) {
    text = Number(text.replaceAll('_', '')).toExponential(EXACT_DIGITS - 1)
  }
  if (text !== written) statement.replace({ from: at, end: at + 1 }, [text])
}

/**
 * The rows that a table had before ADD COLUMN get its default when they are read. If the column has no affinity, SQLite before 3.46
 * gives them the INTEGER 1 for the default `1.0`, and stores that with their next update. An imported table may have such rows too.
 */
export const rewriteWholeDefaults = (statement: Statement): void => {
  const { source } = statement
  for (const column of definitionsOf(source)) {
    if (/^(?:|any|.*blob.*)$/.test(typeOf(source, column))) rewriteWholeDefault(statement, column)
  }
}

const rewriteWholeDefault = (statement: Statement, column: TokenRange): void => {
  const { source } = statement
  let from = column.from + 1
  while (from < column.end && source.keyword(from - 1) !== 'DEFAULT') from++
  let at = from
  while (/^[-+(]$/.test(source.text(at))) at++
  const text = source.type(at) === 'number' ? source.text(at).replaceAll('_', '') : ''
  if (!/^\d*[.e]/i.test(text) || !Number.isInteger(Number(text))) return
  const isEnclosed = source.type(from) === 'lparen'
  const value = isEnclosed ? { from: from + 1, end: source.close(from) } : { from, end: at + 1 }
  // Rows cannot get a longer expression, so SQLite refuses it or never needs it.
  for (let behind = at + 1; behind < value.end; behind++) if (source.type(behind) !== 'rparen') return
  statement.replace(value, ['CAST(', value, ' AS REAL)'])
  if (!isEnclosed) statement.replace(value, ['(', value, ')'])
}

/** With so many digits, a decimal is far from the middle between two REALs. SQLite reads no more than 19. */
const EXACT_DIGITS = 19

const SCALE = 10n ** 18n
/** The relative error of SQLite's arithmetic, in parts of {@link SCALE}. */
const ERROR = 4n

/**
 * Whether a decimal is so near the middle between two REALs that SQLite before 3.53 may take the wrong one. That happens to
 * `85.4182525100126`, and to about one in 4,000 numbers with five or more digits behind the point.
 */
const mayBeMisread = (text: string): boolean => {
  const [, whole = '', fraction = '', exponent] = /^(\d{0,40})(?:\.(\d{0,40}))?(?:e([-+]?\d{1,3}))?$/i.exec(text) ?? []
  if (fraction.length < 3 && exponent === undefined) return false
  const digits = BigInt(whole + fraction)
  const power = Number(exponent ?? 0) - fraction.length - 18
  const [below, above] = [-ERROR, ERROR].map((error) => Number(`${digits * (SCALE + error)}e${power}`))
  return below !== above && Number.isFinite(above)
}
