import type { SchemaChange } from '@dbcluster/protocol'
import { significantTokens, type Token } from '@dbcluster/sql'

/**
 * Reads the schema without the internal tables of SQLite and the nodes, such as the shadow tables of a full-text index. SQLite also reports
 * an app's own `NAME_content` as a shadow table. The query tells them apart by the single quotes that full-text modules put around the name.
 */
export const DEFINITIONS = `SELECT type, name, sql FROM sqlite_schema
  WHERE sql IS NOT NULL AND name NOT LIKE 'sqlite\\_%' ESCAPE '\\' AND tbl_name NOT GLOB '_dbcluster_*'
  AND name NOT GLOB '_dbcluster_*'
  AND NOT (type = 'table' AND name IN (SELECT name FROM pragma_table_list WHERE type = 'shadow')
    AND (name NOT LIKE '%\\_content' ESCAPE '\\' OR sql GLOB 'CREATE TABLE ''*'))`

/** One row of `sqlite_schema`. */
export interface Definition extends Pick<SchemaChange, 'type' | 'name'> {
  readonly sql: string
}

/** One line of a CREATE statement. `text` is shown to the user, and `key` is the normalized form that is compared. */
interface Line {
  readonly text: string
  readonly key: string
}

const TYPES: readonly Definition['type'][] = ['table', 'index', 'view', 'trigger']

/** Lists the differences between two schemas. Apart from the sorting, the running time is linear in the size of the schemas. */
export const compareSchemas = (
  before: readonly Definition[],
  after: readonly Definition[],
): readonly SchemaChange[] => {
  const [olds, news] = [byName(before), byName(after)]
  const names = new Set([...before, ...after].flatMap(namesIn))
  const changes: SchemaChange[] = []
  for (const [id, { type, name }] of new Map([...olds, ...news])) {
    const [old, present] = [olds.get(id), news.get(id)]
    if (old?.sql === present?.sql) continue
    const lines = compareLines(linesOf(old, names), linesOf(present, names))
    if (lines.every((line) => line.startsWith(' '))) continue
    changes.push({ type, name, change: old === undefined ? 'added' : present ? 'changed' : 'removed', lines })
  }
  return changes.sort((a, b) => TYPES.indexOf(a.type) - TYPES.indexOf(b.type) || (a.name < b.name ? -1 : 1))
}

/** A schema as a sorted list, which is equal for two schemas in which {@link compareSchemas} finds no difference. */
export const normalizedSchema = (definitions: readonly Definition[]): readonly string[] => {
  const names = new Set(definitions.flatMap(namesIn))
  return definitions
    .map((one) =>
      linesOf(one, names)
        .map(({ key }) => key)
        .join(),
    )
    .sort()
}

/** Converts only ASCII letters to lower case, because SQLite ignores the case of only those letters. */
const folded = (name: string): string => name.replace(/[A-Z]+/g, (letters) => letters.toLowerCase())

const byName = (definitions: readonly Definition[]): ReadonlyMap<string, Definition> =>
  new Map(definitions.map((one) => [`${one.type} ${folded(one.name)}`, one]))

/** The tokens of one line of a CREATE statement, as {@link partsOf} splits it. */
interface Part {
  readonly tokens: readonly Token[]
  /** Whether the line defines a column or a constraint of a table. */
  readonly isInList: boolean
}

/** Splits a CREATE statement into lines: one for each column or constraint of a table, and one for each statement of a trigger. */
const partsOf = ({ sql, type }: Definition): readonly Part[] => {
  const parts: Part[] = []
  let tokens: Token[] = []
  let depth = 0
  const endLine = (isInList: boolean): void => {
    if (tokens.length > 0) parts.push({ tokens, isInList })
    tokens = []
  }
  for (const token of significantTokens(sql)) {
    if (token.type === 'rparen') depth -= 1
    const isInList = type === 'table' && depth === 1
    if (type === 'table' && depth === 0 && token.type === 'rparen') endLine(true)
    // Drop the comma, so that adding a column does not make the previous line differ.
    if (isInList && token.type === 'comma') endLine(true)
    else tokens.push(token)
    if (token.type === 'semicolon' || (type === 'table' && depth === 0 && token.type === 'lparen')) endLine(false)
    if (token.type === 'lparen') depth += 1
  }
  endLine(false)
  return parts
}

/** The names of a schema object and of its columns, in lower case. */
const namesIn = (definition: Definition): readonly string[] => {
  const firsts = partsOf(definition).flatMap(({ tokens, isInList }) => (isInList ? tokens.slice(0, 1) : []))
  return [definition.name, ...firsts.map((token) => unquoted(definition.sql, token))].map(folded)
}

const unquoted = (sql: string, { type, start, end }: Token): string =>
  type === 'quoted' ? sql.slice(start + 1, end - 1) : sql.slice(start, end)

const linesOf = (definition: Definition | undefined, names: ReadonlySet<string>): readonly Line[] => {
  if (definition === undefined) return []
  const { sql } = definition
  return partsOf(definition).map(({ tokens, isInList }) => {
    const spaced = tokens.map(
      ({ start, end }, at) => `${start > (tokens[at - 1]?.end ?? start) ? ' ' : ''}${sql.slice(start, end)}`,
    )
    return { text: (isInList ? '  ' : '') + spaced.join(''), key: JSON.stringify(keysOf(sql, tokens, names)) }
  })
}

const DEFAULT_KEYWORD = /^(?:null|true|false|current_(?:date|time|timestamp))$/
const BEFORE_NAME = /^(?:constraint|collate|references|as|\.)$/

/**
 * Normalizes tokens for the comparison: names become lower case, and strings stay unchanged.
 * As in SQLite, two more things count as strings: a bare word after DEFAULT, and double-quoted text that is not a known name.
 */
const keysOf = (sql: string, tokens: readonly Token[], names: ReadonlySet<string>): readonly string[] => {
  const words = tokens.map(({ start, end }) => folded(sql.slice(start, end)))
  return tokens.map((token, at) => {
    const text = unquoted(sql, token)
    const [word = '', last = ''] = [words[at], words[at - 1]]
    if (token.type !== 'word' && token.type !== 'quoted') return token.type === 'string' ? text : word
    const isDefault = last === 'default' && words[at - 2] !== 'set' && !DEFAULT_KEYWORD.test(word)
    const isName = !word.startsWith('"') || names.has(folded(text)) || BEFORE_NAME.test(last) || words[at + 1] === '.'
    return isName && !isDefault ? folded(text) : `'${text}'`
  })
}

/** Compares two lists of lines. A moved line appears once as removed and once as added. */
const compareLines = (olds: readonly Line[], news: readonly Line[]): readonly string[] => {
  const positions = new Map<string, number[]>()
  for (const [at, { key }] of [...news.entries()].reverse()) {
    if (positions.get(key)?.push(at) === undefined) positions.set(key, [at])
  }
  const lines: string[] = []
  let next = 0
  const addUpTo = (end: number): void => {
    for (const { text } of news.slice(next, end)) lines.push(`+${text}`)
  }
  for (const { key, text } of olds) {
    let at = positions.get(key)?.pop()
    while (at !== undefined && at < next) at = positions.get(key)?.pop()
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
