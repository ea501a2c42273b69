import { type Node, operandsOf, unwrapped } from '../syntax/node.js'
import { columnsOf, defaultValueOf } from '../syntax/table-definition.js'
import type { Statement } from './statement.js'

/** Rewrites the numbers of a statement, apart from those in some of its nodes. */
export const rewriteNumbers = (statement: Statement, except: readonly Node[]): void => {
  const { tree } = statement
  const kept = new Uint8Array(tree.tokens.length)
  for (const { from, end } of except) kept.fill(1, from, end)
  const bareDefaults = new Set(tree.all('default').map(({ end }) => end - 1))
  for (let at = 0; at < kept.length; at++) {
    if (tree.type(at) === 'number' && kept[at] === 0) rewriteNumber(statement, at, bareDefaults.has(at))
  }
}

/** Rewrites a number that an older SQLite refuses, or reads as another value. */
const rewriteNumber = (statement: Statement, at: number, isDefault: boolean): void => {
  const { tree } = statement
  const written = tree.text(at)
  let text = statement.isBefore('3.46.0') ? written.replaceAll('_', '') : written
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
  for (const {
    typeName,
    defaults: [first],
  } of columnsOf(statement.tree)) {
    if (first !== undefined && /^(?:|any|.*blob.*)$/.test(typeName)) rewriteWholeDefault(statement, first)
  }
}

const rewriteWholeDefault = (statement: Statement, clause: Node): void => {
  const { tree } = statement
  const [written = clause] = operandsOf(clause)
  let number = unwrapped(written)
  // Rows cannot get a longer expression, so SQLite refuses it or never needs it.
  while (number.children.length === 1 && /^[-+]$/.test(tree.operatorOf(number)))
    number = unwrapped(number.children[0] ?? clause)
  const text =
    number.kind === 'literal' && tree.type(number.from) === 'number' ? tree.text(number.from).replaceAll('_', '') : ''
  if (!/^\d*[.e]/i.test(text) || !Number.isInteger(Number(text))) return
  const isEnclosed = written.kind === 'parentheses'
  const value = isEnclosed ? { from: written.from + 1, end: written.end - 1 } : defaultValueOf(clause)
  statement.replace(value, ['CAST(', value, ' AS REAL)'])
  if (!isEnclosed) statement.replace(value, ['(', value, ')'])
}

/** With so many digits, a decimal is far from the middle between two REALs. SQLite reads at most 19. */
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
