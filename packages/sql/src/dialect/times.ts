import { quoteString } from '../identifier.js'
import { joined, sql, type Template } from '../syntax/rewrites.js'
import type { Tree } from '../syntax/tree.js'
import { failure } from './errors.js'
import type { Expression } from './expressions.js'
import type { Statement } from './statement.js'

/** The date and time functions (https://sqlite.org/lang_datefunc.html). */
export const TIME_FUNCTION = /^(?:date|time|datetime|julianday|unixepoch|strftime|timediff)$/

/** Rewrites the time value, the modifiers and the format of a call, where an older SQLite gives another result. */
export const rewriteTime = (statement: Statement, call: Expression): void => {
  const { name, operands } = call
  const values = name === 'strftime' ? operands.slice(1) : operands
  if (statement.isBefore('3.50.4')) {
    for (const value of values.slice(0, name === 'timediff' ? 2 : 1)) keepSecond(statement, value)
  }
  if (name === 'timediff') return
  for (let at = 1; at < values.length; at++) rewriteModifier(statement, values, at)
  const [format] = operands
  if (name === 'strftime' && format !== undefined && statement.isBefore('3.46.0'))
    rewriteFormat(statement, call, format)
}

/** The node replaces the time values that mean now, and must still recognize them. */
const isComputedTime = (tree: Tree, at: number): boolean =>
  /^(?:["'](?:now|subsec|subsecond)["']|current_(?:date|time|timestamp))$/i.test(tree.text(at)) ||
  TIME_FUNCTION.test(tree.calledAt(at))

/** An older SQLite rounds `23:59:59.9999` up to the next day. A zero behind the third digit prevents that. */
const keepSecond = (statement: Statement, value: Expression): void => {
  const kept = sql`replace(${value},'.999','.9990')`
  if (statement.isKnown(value)) {
    if (statement.text(value, /:\d\d\.999\d/) !== undefined) statement.replace(value, sql`(${kept})`)
    return
  }
  const isNumber = value.kind === 'operation' && /^[-+*/%]$/.test(value.name)
  if (isNumber || statement.isRandom(value) || statement.count(value, isComputedTime) > 0) return
  statement.replace(value, sql`(iif(${value} GLOB '*:??.999*',${kept},${value}))`)
}

const NO_SHIFT = `'+0 days'`

const rewriteModifier = (statement: Statement, values: readonly Expression[], at: number): void => {
  const modifier = values[at]
  if (modifier === undefined) return
  const text = statement.text(modifier, /^(?:floor$|ceiling$|end of |weekday -)/i)?.toLowerCase()
  if (text !== undefined && text !== 'floor' && text !== 'ceiling') {
    // rqlited may have SQLite 3.54, which knows them. Reads give NULL.
    const instead = "write 'start of month', '+1 month', '-1 day', or '-6 days', 'weekday N'"
    throw statement.refusal(modifier.from, "the modifiers 'end of …' and 'weekday -N'", instead)
  }
  if (!statement.isBefore('3.46.0')) return
  if (text !== undefined)
    statement.replace(modifier, text === 'floor' ? floor(statement, values.slice(0, at)) : [NO_SHIFT])
  else if (!statement.isKnown(modifier) && !isOtherModifier(statement, modifier)) {
    const refused = failure('a modifier floor that comes from a column')
    const cases = `WHEN 'floor' THEN ${refused} WHEN 'ceiling' THEN ${NO_SHIFT}`
    statement.replace(modifier, sql`(CASE lower(${modifier}) ${cases} ELSE ${modifier} END)`)
  }
}

const isPartOfShift = (tree: Tree, at: number): boolean => /^["'].*[-+ \d]/.test(tree.text(at).slice(0, 20))

/** `n || ' days'` and the like. */
const isOtherModifier = (statement: Statement, modifier: Expression): boolean =>
  (/^(?:\|\||printf|format|concat)$/.test(modifier.name) || statement.doubleQuoted(modifier) !== undefined) &&
  statement.count(modifier, isPartOfShift) > 0

/**
 * The modifier that does what `floor` does behind these arguments. If a shift by months or years leads from one of the last days of
 * a month to one of the first, it goes back by that many days.
 */
const floor = (statement: Statement, before: readonly Expression[]): Template => {
  const shift = before.length > 1 ? before.at(-1) : undefined
  const start = sql`strftime('%d',${joined(shift === undefined ? before : before.slice(0, -1))},'start of day'`
  const day = sql`${start},${shift ?? NO_SHIFT})`
  const back = sql`(iif(${start})>'28' AND ${day}<'04','-'||${day},'+0')||' days')`
  if (shift === undefined) return back
  if (shift.kind !== 'literal') {
    const unit = sql`rtrim(lower(ltrim(${shift},'+-0123456789 ')),'s')`
    const refused = failure('the modifier floor behind anything but a whole number of months or years')
    const other = sql`WHEN ifnull(${unit},'day') IN ('day','hour','minute','second') THEN ${NO_SHIFT}`
    return sql`(CASE WHEN ${unit} IN ('month','year') THEN ${back} ${other} ELSE ${refused} END)`
  }
  if (statement.text(shift, /^[-+]?\d+ +(?:month|year)s?$/i) !== undefined) return back
  if (statement.text(shift, /^[-+]?[\d.]+ +(?:day|hour|minute|second)s?$/i) !== undefined) return [NO_SHIFT]
  const instead = "write 'floor' right behind a modifier such as '+1 month'"
  throw statement.refusal(
    shift.from,
    'the modifier floor behind anything but a whole number of months or years',
    instead,
    '3.46',
  )
}

const WEEKS = /^(?:[^%]|%[^GgUV])*%[GgUV]/s

/** Computes the week numbers `%U` and `%V`, and the years `%G` and `%g`, from other specifiers. */
const rewriteFormat = (statement: Statement, call: Expression, format: Expression): void => {
  const quoted = statement.doubleQuoted(format)
  if (!statement.isKnown(format) && quoted?.includes('%') !== true) {
    const refused = failure('%G, %g, %U or %V in a format that comes from a column')
    statement.replace(format, sql`(iif(replace(${format},'%%','') GLOB '*%[GgUV]*',${refused},${format}))`)
    return
  }
  const text = quoted ?? statement.text(format, /%[GgUV]/)
  if (text === undefined || !WEEKS.test(text)) return
  const time = call.operands.length > 1 ? joined(call.operands.slice(1)) : [`'now'`]
  const of = (part: string): Template => sql`strftime(${quoteString(part)},${time})`
  const ofThursday = (part: string): Template => sql`strftime('${part}',${time},'-3 days','weekday 4')`
  const computed: Readonly<Record<string, Template>> = {
    '%G': ofThursday('%Y'),
    '%g': sql`substr(${ofThursday('%Y')},-2)`,
    '%V': sql`substr(100+(${ofThursday('%j')}+6)/7,2)`,
    '%U': sql`substr(100+(${of('%j')}+6-${of('%w')})/7,2)`,
  }
  const parts = text.match(/%[GgUV]|(?:[^%]|%[^GgUV]|%$)+/gs) ?? []
  const pieces = parts.map((part) => (part.startsWith('%') && computed[part]) || of(part))
  statement.replace(call, sql`(${joined(pieces, '||')})`)
}
