import type { SchemaChange } from '@dbcluster/protocol'
import { significantTokens, type Token } from '@dbcluster/sql'

/** One row of `sqlite_schema`. */
export interface Definition extends Pick<SchemaChange, 'type' | 'name'> {
  readonly sql: string
}

/** A part of a definition: as it is shown, and as it is compared. */
interface Line {
  readonly text: string
  readonly key: string
}

const TYPES: readonly Definition['type'][] = ['table', 'index', 'view', 'trigger']

/** The changes that lead from one schema to another. The time is linear in their size, apart from the sorting. */
export const compareSchemas = (
  before: readonly Definition[],
  after: readonly Definition[],
): readonly SchemaChange[] => {
  const [olds, news] = [byName(before), byName(after)]
  const changes: SchemaChange[] = []
  for (const [id, { type, name }] of new Map([...olds, ...news])) {
    const [old, present] = [olds.get(id), news.get(id)]
    if (old?.sql === present?.sql) continue
    const lines = compareLines(linesOf(old), linesOf(present))
    if (lines.every((line) => line.startsWith(' '))) continue
    changes.push({ type, name, change: old === undefined ? 'added' : present ? 'changed' : 'removed', lines })
  }
  return changes.sort((a, b) => TYPES.indexOf(a.type) - TYPES.indexOf(b.type) || (a.name < b.name ? -1 : 1))
}

/** SQLite ignores the case of ASCII letters only. */
const folded = (name: string): string => name.replace(/[A-Z]+/g, (letters) => letters.toLowerCase())

const byName = (definitions: readonly Definition[]): ReadonlyMap<string, Definition> =>
  new Map(definitions.map((one) => [`${one.type} ${folded(one.name)}`, one]))

/** A table gets a line for each column and constraint, and a trigger one for each statement. */
const linesOf = (definition: Definition | undefined): readonly Line[] => {
  if (definition === undefined) return []
  const { sql, type } = definition
  const lines: Line[] = []
  let tokens: Token[] = []
  let depth = 0
  const endLine = (indent: string): void => {
    if (tokens.length > 0) lines.push(lineOf(sql, tokens, indent))
    tokens = []
  }
  for (const token of significantTokens(sql)) {
    if (token.type === 'rparen') depth -= 1
    const isInList = type === 'table' && depth === 1
    if (type === 'table' && depth === 0 && token.type === 'rparen') endLine('  ')
    // Without its comma, the last column stays the same when another one follows it.
    if (isInList && token.type === 'comma') endLine('  ')
    else tokens.push(token)
    if (token.type === 'semicolon' || (type === 'table' && depth === 0 && token.type === 'lparen')) endLine('')
    if (token.type === 'lparen') depth += 1
  }
  endLine('')
  return lines
}

const lineOf = (sql: string, tokens: readonly Token[], indent: string): Line => {
  const spaced = tokens.map(
    ({ start, end }, at) => `${start > (tokens[at - 1]?.end ?? start) ? ' ' : ''}${sql.slice(start, end)}`,
  )
  // SQLite takes `DEFAULT "Text"` for a string.
  const keys = spaced.map((text, at) =>
    /^ ?default$/i.test(spaced[at - 1] ?? '') && text.endsWith('"') ? text.trim() : keyOf(text.trim(), tokens[at]),
  )
  return { text: indent + spaced.join(''), key: JSON.stringify(keys) }
}

const keyOf = (text: string, token: Token | undefined): string => {
  if (token?.type === 'string') return text
  return folded(token?.type === 'quoted' ? text.slice(1, -1) : text)
}

/** A line that has moved is removed in one place and added in another. */
const compareLines = (olds: readonly Line[], news: readonly Line[]): readonly string[] => {
  const places = new Map<string, number[]>()
  for (const [at, { key }] of [...news.entries()].reverse()) {
    if (places.get(key)?.push(at) === undefined) places.set(key, [at])
  }
  const lines: string[] = []
  let next = 0
  const addUpTo = (end: number): void => {
    for (const { text } of news.slice(next, end)) lines.push(`+${text}`)
  }
  for (const { key, text } of olds) {
    let at = places.get(key)?.pop()
    while (at !== undefined && at < next) at = places.get(key)?.pop()
    if (at === undefined) lines.push(`-${text}`)
    else {
      addUpTo(at)
      lines.push(` ${news[at]?.text}`)
      next = at + 1
    }
  }
  addUpTo(news.length)
  return lines
}
