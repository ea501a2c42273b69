import { significantTokens, type Token } from '@dbcluster/sql'

/** A longer fingerprint is cut, and ends with {@link CUT}. */
export const FINGERPRINT_MAX_CHARS = 1_000
/** Only this much of a statement is read. The fingerprint of a longer one ends with {@link CUT}. */
export const READ_MAX_CHARS = 4_000
/** Stands for the part of a statement that its fingerprint leaves out. */
export const CUT = '…'

/** A value follows these words, so a sign after them belongs to the number. */
const BEFORE_VALUE = /^(?:select|where|and|or|not|is|between|when|then|else|limit|offset|default|on|by|having)$/i
/** These begin an expression that usually holds values. */
const BEGINS_VALUES = /^(?:==?|!=|<>|<=?|>=?|\|\||->>?|like|glob|match|regexp|escape|between|is|then|else|default)$/i
/** A word after one of these still belongs to such an expression. Any other word ends it. */
const GOES_ON = /^(?:[-+*/%&|~<>(,.]+|not|distinct|from|and|case|when)$/i
const CONSTANT = /^(?:null|true|false)$/i
/** SQLite takes the quotes of word processors for letters. */
const WRONG_QUOTE = /[‘-‟«»‹›´]/
const LITERALS: ReadonlySet<string> = new Set(['string', 'blob', 'number', 'variable', 'illegal'])

/** One token of a fingerprint. */
interface Part {
  readonly text: string
  readonly isSpaced: boolean
}

/** A parenthesis that is open, or the statement itself. */
interface Group {
  /** Its index among the parts. */
  readonly at: number
  /** Whether it lies in another group that is a row. */
  readonly isInRow: boolean
  /** Whether it is a row of VALUES, or of a list after IN. Only the outermost rows count, so each part is compared once. */
  isRow: boolean
  /** Whether all of it holds values: a list after IN, a row, or a parenthesis in a position for values. */
  holdsValues: boolean
  /** Whether the present expression follows one of {@link BEGINS_VALUES}. */
  expectsValue: boolean
  /** Whether the next AND belongs to a BETWEEN. */
  isBetween: boolean
}

/**
 * A statement without its values and comments: `SELECT * FROM users WHERE id IN (?)`. Each literal and parameter becomes `?`.
 * A list after IN keeps one value, and equal rows of VALUES become one row. Takes any text, in time linear in the part that it reads,
 * and never throws.
 * @param isRefused whether the statement was not understood. Then any word may be a part of a value, as in `'the boys' and girls' '`,
 * so the fingerprint ends at the first position that may hold one
 */
export const fingerprintOf = (sql: string, isRefused = false): string => {
  const { tokens, isWhole } = firstTokens(sql)
  const isBroken = isRefused || hasWrongQuotes(sql, tokens)
  const parts: Part[] = []
  const outer: Group[] = []
  let group = groupAt(-1)
  let isCut = !isWhole
  /** The last row, while another one may follow. */
  let row: { readonly text: string; readonly end: number } | undefined
  for (const [at, token] of tokens.entries()) {
    const before = parts.at(-1)?.text ?? ''
    const written = sql.slice(token.start, token.end)
    follow(group, token, { written, before })
    const inValues = group.holdsValues || group.expectsValue
    const next = tokens[at + 1]
    const after = next === undefined ? '' : sql.slice(next.start, next.end)
    const around = { written, before, after, inValues }
    const isLast = isBroken && mayBeValue(token, around)
    const text = isLast || isValue(token, around) ? '?' : written
    if (text === '?' && isSign(parts)) parts.pop()
    if (token.type === 'lparen') {
      const isFirst = /^values$/i.test(before) || (before === '(' && /^in$/i.test(parts.at(-2)?.text ?? ''))
      const isInRow = group.isRow || group.isInRow
      const isRow = isFirst || (before === ',' && row?.end === parts.length - 1)
      const holdsValues = inValues || isRow || /^in$/i.test(before)
      outer.push(group)
      group = { ...groupAt(parts.length), isInRow, isRow: isRow && !isInRow, holdsValues }
    }
    if (text === '?' && continuesList(parts, group)) parts.pop()
    else parts.push({ text, isSpaced: isSpaced(parts.at(-1)?.text, token, tokens[at - 1]) })
    if (isLast) {
      isCut ||= next !== undefined
      break
    }
    if (token.type !== 'rparen') continue
    const closed = group
    group = outer.pop() ?? group
    if (!closed.isRow) continue
    const closedText = join(parts.slice(closed.at)).trimStart()
    if (row?.text === closedText && row.end === closed.at - 1) parts.length = row.end
    else row = { text: closedText, end: parts.length }
  }
  if (!isWhole) {
    // Long lists get one fingerprint, wherever in a row or value the cut falls.
    const open = [...outer, group].find(({ isRow }) => isRow)
    if (open !== undefined && row?.end === open.at - 1) parts.length = row.end
    if (isSign(parts)) parts.pop()
    if (parts.at(-1)?.text === ',') parts.pop()
  }
  const text = isCut ? `${join(parts)} ${CUT}`.trimStart() : join(parts)
  return text.length <= FINGERPRINT_MAX_CHARS ? text : `${wholeCharacters(text, FINGERPRINT_MAX_CHARS - 1)}${CUT}`
}

/** The tokens within {@link READ_MAX_CHARS}, without a last semicolon. */
const firstTokens = (sql: string): { readonly tokens: readonly Token[]; readonly isWhole: boolean } => {
  const tokens = significantTokens(sql.slice(0, READ_MAX_CHARS))
  // The cut may fall inside a literal. The start of a comment or of `1e+5` then looks like two tokens.
  if (sql.length > READ_MAX_CHARS)
    return { tokens: tokens.filter(({ end }) => end < READ_MAX_CHARS - 1), isWhole: false }
  return { tokens: tokens.at(-1)?.type === 'semicolon' ? tokens.slice(0, -1) : tokens, isWhole: true }
}

/** In `'it's Bob'`, a part of the value looks like SQL. */
const hasWrongQuotes = (sql: string, tokens: readonly Token[]): boolean =>
  tokens.some(({ type, start, end }, at) => {
    if (type !== 'word') return type === 'illegal'
    const before = tokens[at - 1]
    return (before?.type === 'string' && before.end === start) || WRONG_QUOTE.test(sql.slice(start, end))
  })

const groupAt = (at: number): Group => ({
  at,
  isInRow: false,
  isRow: false,
  holdsValues: false,
  expectsValue: false,
  isBetween: false,
})

/** A token and its neighbours, as text. */
interface Surroundings {
  readonly written: string
  readonly before: string
  readonly after: string
  readonly inValues: boolean
}

/** Notes in the group whether a token stands in a position for values. */
const follow = (group: Group, { type }: Token, { written, before }: Pick<Surroundings, 'written' | 'before'>): void => {
  if (BEGINS_VALUES.test(before)) group.expectsValue = true
  else if (type === 'comma' || type === 'semicolon') group.expectsValue = false
  else if (type === 'word' && !GOES_ON.test(before)) group.expectsValue = false
  if (type !== 'word') return
  if (/^between$/i.test(written)) group.isBetween = true
  else if (group.isBetween && /^and$/i.test(written)) Object.assign(group, { isBetween: false, expectsValue: true })
  else if (/^(?:select|with)$/i.test(written))
    Object.assign(group, { isRow: false, holdsValues: false, expectsValue: false })
}

const mayBeValue = ({ type }: Token, { written, before, after, inValues }: Surroundings): boolean => {
  if (type === 'word') return inValues || WRONG_QUOTE.test(written)
  return type === 'quoted' ? inValues || (before !== '.' && after !== '.') : LITERALS.has(type)
}

const isValue = ({ type }: Token, { written, before, after, inValues }: Surroundings): boolean => {
  if (type === 'word') return CONSTANT.test(written) && !/^(?:is|not|\.)$/i.test(before)
  if (type !== 'quoted') return LITERALS.has(type)
  // SQLite reads "alice" as a string if no column has that name. Without the schema, only its position can decide.
  const isName = !written.startsWith('"') || before === '.' || after === '.' || after === '('
  return !isName && (inValues || /^then$/i.test(after))
}

/** Whether the last part is the sign of a number, and not a subtraction or an addition. */
const isSign = (parts: readonly Part[]): boolean => {
  const [last, before = ''] = [parts.at(-1)?.text, parts.at(-2)?.text]
  return (last === '-' || last === '+') && (/^[-+*/%=<>|&(,]/.test(before) || BEFORE_VALUE.test(before))
}

/** Whether the parts end with `IN (?,`. */
const continuesList = (parts: readonly Part[], group: Group): boolean =>
  group.at === parts.length - 3 &&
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
