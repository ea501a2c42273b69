import { significantTokens, type Token } from '@dbcluster/sql'

/** A longer fingerprint is cut, and ends with {@link CUT}. */
export const FINGERPRINT_MAX_CHARS = 1_000
/** Stands for the part of a statement that its fingerprint leaves out. */
export const CUT = '…'

/** A value follows these words, so a sign after them belongs to the number. */
const BEFORE_VALUE = /^(?:select|where|and|or|not|is|between|when|then|else|limit|offset|default|on|by|having)$/i
/** A token in double quotes after one of these is taken for a string. */
const BEFORE_STRING = /^(?:==?|!=|<>|<=?|>=?|\|\||like|glob|match|regexp|between|is|then|else|default)$/i
const CONSTANT = /^(?:null|true|false)$/i

/** One token of a fingerprint. */
interface Part {
  readonly text: string
  readonly isSpaced: boolean
}

/** A parenthesis that is open. */
interface Group {
  /** Its index among the parts. */
  readonly at: number
  /** Whether it is a list after IN, a row of VALUES, or lies in one. */
  readonly holdsValues: boolean
  /** Whether it is a row of VALUES, or of a list after IN. */
  readonly isRow: boolean
}

/**
 * A statement without its values and comments: `SELECT * FROM users WHERE id IN (?)`. Each literal and parameter becomes `?`.
 * A list after IN keeps one value, and equal rows of VALUES become one row. Takes any text, in linear time, and never throws.
 */
export const fingerprintOf = (sql: string): string => {
  const { tokens, isCut } = trustedTokens(sql)
  const parts: Part[] = []
  const open: Group[] = []
  /** The last row of VALUES, while another one may follow. */
  let row: { readonly text: string; readonly end: number } | undefined
  for (const [at, token] of tokens.entries()) {
    if (parts.length > 2 * FINGERPRINT_MAX_CHARS) break
    if (token.type === 'semicolon' && at === tokens.length - 1) break
    const before = parts.at(-1)?.text ?? ''
    const inValues = open.at(-1)?.holdsValues === true
    const written = sql.slice(token.start, Math.min(token.end, token.start + FINGERPRINT_MAX_CHARS + 1))
    const text = isValue(token, written, { before, next: tokens[at + 1], inValues }) ? '?' : written
    if (text === '?' && isSign(parts)) parts.pop()
    if (token.type === 'lparen') {
      const isFirst = /^values$/i.test(before) || (before === '(' && /^in$/i.test(parts.at(-2)?.text ?? ''))
      const isRow = isFirst || (before === ',' && row?.end === parts.length - 1)
      open.push({ at: parts.length, isRow, holdsValues: inValues || isRow || /^in$/i.test(before) })
    }
    if (inValues && /^select$/i.test(text)) open.push({ at: open.pop()?.at ?? 0, holdsValues: false, isRow: false })
    if (text === '?' && continuesList(parts, open.at(-1))) parts.pop()
    else parts.push({ text, isSpaced: isSpaced(parts.at(-1)?.text, token, tokens[at - 1]) })
    const closed = token.type === 'rparen' ? open.pop() : undefined
    if (closed?.isRow !== true) continue
    const closedText = join(parts.slice(closed.at)).trimStart()
    if (row?.text === closedText && row.end === closed.at - 1) parts.length = row.end
    else row = { text: closedText, end: parts.length }
  }
  const text = `${join(parts)}${isCut ? ` ${CUT}` : ''}`
  return text.length <= FINGERPRINT_MAX_CHARS ? text : `${wholeCharacters(text, FINGERPRINT_MAX_CHARS - 1)}${CUT}`
}

/**
 * The tokens up to the first string, if the quotes of the statement are wrong. In `'it's Bob'`, a part of the value looks like
 * SQL. Otherwise all tokens.
 */
const trustedTokens = (sql: string): { readonly tokens: readonly Token[]; readonly isCut: boolean } => {
  const tokens = significantTokens(sql)
  const isBroken = tokens.some(({ type, start }, at) => {
    const before = tokens[at - 1]
    return type === 'illegal' || (before?.type === 'string' && before.end === start && type === 'word')
  })
  if (!isBroken) return { tokens, isCut: false }
  const count = 1 + tokens.findIndex(({ type }) => type === 'string' || type === 'illegal')
  return { tokens: tokens.slice(0, count), isCut: count < tokens.length }
}

interface Surroundings {
  readonly before: string
  readonly next: Token | undefined
  readonly inValues: boolean
}

const isValue = ({ type }: Token, text: string, { before, next, inValues }: Surroundings): boolean => {
  if (type === 'word') return CONSTANT.test(text) && !/^(?:is|not|\.)$/i.test(before)
  if (type !== 'quoted') return ['string', 'blob', 'number', 'variable', 'illegal'].includes(type)
  // SQLite reads "alice" as a string if no column has that name. Without the schema, only its place can decide.
  const isName = !text.startsWith('"') || before === '.' || next?.type === 'dot' || next?.type === 'lparen'
  return !isName && (inValues || BEFORE_STRING.test(before))
}

/** Whether the last part is the sign of a number, and not a subtraction or an addition. */
const isSign = (parts: readonly Part[]): boolean => {
  const [last, before = ''] = [parts.at(-1)?.text, parts.at(-2)?.text]
  return (last === '-' || last === '+') && (/^[-+*/%=<>|&(,]/.test(before) || BEFORE_VALUE.test(before))
}

/** Whether the parts end with `IN (?,`. */
const continuesList = (parts: readonly Part[], group: Group | undefined): boolean =>
  group?.at === parts.length - 3 &&
  parts.at(-1)?.text === ',' &&
  parts.at(-2)?.text === '?' &&
  /^in$/i.test(parts[group.at - 1]?.text ?? '')

const isSpaced = (before: string | undefined, { type, start }: Token, previous: Token | undefined): boolean => {
  if (before === undefined || before === '(' || before === '.') return false
  if (type !== 'lparen') return !['rparen', 'comma', 'dot', 'semicolon'].includes(type)
  // `count(*)` stays as it is.
  return previous?.type !== 'word' || previous.end < start || /^(?:in|values)$/i.test(before)
}

const join = (parts: readonly Part[]): string =>
  parts.map(({ text, isSpaced }) => (isSpaced ? ` ${text}` : text)).join('')

const wholeCharacters = (text: string, length: number): string => text.slice(0, length).replace(/[\ud800-\udbff]$/, '')
