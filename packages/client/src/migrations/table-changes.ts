import type { FileStatement } from './up-statements.js'

/** A foreign key. Names of tables are {@link folded}. */
export interface Reference {
  readonly child: string
  readonly parent: string
  /** Whether deleting a parent deletes or changes its children. */
  readonly cascades: boolean
}

/** What a statement does to a table. `empty` is a `DELETE` without a condition. */
export type TableChange = { readonly table: string; readonly line: number } & (
  | { readonly kind: 'drop' | 'empty' | 'delete' | 'insert' | 'update' }
  | { readonly kind: 'rename'; readonly to: string }
  | { readonly kind: 'define'; readonly references: readonly Reference[] }
)

/** What a `CREATE INDEX` says. */
export interface IndexKey {
  readonly isUnique: boolean
  /** Null for an expression. */
  readonly columns: readonly (string | null)[]
  readonly isPartial: boolean
  /** Whether it has the form in which Drizzle or Prisma write their own indexes. */
  readonly isGenerated: boolean
}

/**
 * What a statement does to the tables and views that exist, and to their parts. A part is a trigger or an index, and is named as
 * `trigger NAME` or `index NAME`. `table` may name a view. `words` has all that may name a column which the table has or gets values from.
 */
export type Definition =
  | { readonly kind: 'drop'; readonly table: string; readonly line: number }
  | {
      readonly kind: 'define' | 'copy'
      readonly table: string
      readonly line: number
      readonly words: ReadonlySet<string>
    }
  | Extract<TableChange, { readonly kind: 'rename' }>
  | {
      readonly kind: 'createPart'
      readonly part: string
      readonly table: string
      readonly ifMissing: boolean
      readonly key?: IndexKey
    }
  | { readonly kind: 'dropPart'; readonly part: string }

/** The words before the name of a view, trigger or index. */
const OTHER_HEAD = /^(?:create|drop) (?:view|trigger|(?:unique )?index)(?: if(?: not)? exists)?(?= )/
/** The words before the name of the table. */
const HEAD =
  /^(?:drop table(?: if exists)?|create table(?: if not exists)?|alter table|delete from|(?:insert(?: or \w+)?|replace) into|update(?: or \w+)?)(?= )/

/** SQLite compares names without the case of ASCII letters. */
export const folded = (name: string): string => name.replace(/[A-Z]+/g, (letters) => letters.toLowerCase())

/** A name as SQL takes it. */
export const quoted = (name: string): string => `"${name.replaceAll('"', '""')}"`

/** Undefined for a statement that changes no table. What its triggers do is not known. */
export const changeOf = ({ tokens: all, line }: FileStatement): TableChange | undefined => {
  const tokens = withoutWith(all)
  const head = HEAD.exec(folded(tokens.slice(0, 6).join(' ')))?.[0].split(' ')
  if (head === undefined) return undefined
  const at = head.length + (tokens[head.length + 1] === '.' ? 2 : 0)
  const table = nameIn(tokens[at])
  const [verb] = head
  if (verb === 'drop' || verb === 'update') return { kind: verb, table, line }
  if (verb === 'insert' || verb === 'replace') return { kind: 'insert', table, line }
  const rest = tokens.slice(at + 1).map(folded)
  if (verb === 'delete') return { kind: rest.includes('where') ? 'delete' : 'empty', table, line }
  if (rest[0] === 'rename' && rest[1] === 'to') return { kind: 'rename', to: nameIn(rest[2]), table, line }
  return { kind: 'define', references: referencesIn(table, rest), table, line }
}

/** Undefined for a statement that creates, renames, drops and copies none of them. */
export const definitionOf = (statement: FileStatement): Definition | undefined => {
  const { tokens, line } = statement
  const head = OTHER_HEAD.exec(folded(tokens.slice(0, 7).join(' ')))?.[0].split(' ')
  if (head === undefined) {
    const change = changeOf(statement)
    if (change?.kind === 'rename') return change
    if (change?.kind === 'drop') return { kind: 'drop', table: change.table, line }
    const isCopy = change?.kind === 'insert' && tokens.some((token) => /^select$/i.test(token))
    if (change === undefined || (change.kind !== 'define' && !isCopy)) return undefined
    return { kind: isCopy ? 'copy' : 'define', table: change.table, line, words: new Set(tokens.map(nameIn)) }
  }
  const nameAt = (at: number): string => nameIn(tokens[tokens[at + 1] === '.' ? at + 2 : at])
  const [name, isDrop] = [nameAt(head.length), head[0] === 'drop']
  if (head[1] === 'view')
    return isDrop ? { kind: 'drop', table: name, line } : { kind: 'define', table: name, line, words: new Set() }
  const isIndex = head.includes('index')
  const part = `${isIndex ? 'index' : 'trigger'} ${name}`
  if (isDrop) return { kind: 'dropPart', part }
  const on = tokens.findIndex((token) => /^on$/i.test(token))
  const key = isIndex && { key: keyOf(tokens.slice(on - 1), head.includes('unique')) }
  return { kind: 'createPart', part, table: nameAt(on + 1), ifMissing: head.includes('if'), ...key }
}

/** @param tokens `NAME ON TABLE ( …` */
const keyOf = ([name = '', , table = '', , ...rest]: readonly string[], isUnique: boolean): IndexKey => {
  const terms: string[][] = [[]]
  let [at, depth] = [0, 1]
  for (; at < rest.length; at++) {
    const token = rest[at] ?? ''
    depth += Number(token === '(') - Number(token === ')')
    if (depth === 0) break
    if (token === ',' && depth === 1) terms.push([])
    else terms.at(-1)?.push(token)
  }
  const isPartial = at < rest.length - 1
  const columns = terms.map(([first, next = 'asc']) => (/^(?:asc|desc|collate)$/i.test(next) ? nameIn(first) : null))
  const allIn = (quote: string): boolean => [name, table].every((token) => token.startsWith(quote))
  // Prisma has no partial indexes, and none with expressions or collations.
  const isPlain = !isPartial && terms.flat().every((token) => /^(?:"|asc$|desc$)/i.test(token))
  const isGenerated = allIn('`') || (allIn('"') && isPlain && /_(?:key|unique)"$/.test(name))
  return { isUnique, columns, isPartial, isGenerated }
}

const withoutWith = (tokens: readonly string[]): readonly string[] => {
  if (!/^with$/i.test(tokens[0] ?? '')) return tokens
  const at = tokens.findIndex(
    (token, at) => tokens[at - 1] === ')' && /^(?:insert|replace|update|delete)$/i.test(token),
  )
  return at < 0 ? [] : tokens.slice(at)
}

const nameIn = (token = ''): string => {
  const quote = token.charAt(0)
  if (quote === '[') return folded(token.slice(1, -1))
  return folded(/['"`]/.test(quote) ? token.slice(1, -1).replaceAll(quote + quote, quote) : token)
}

const referencesIn = (child: string, words: readonly string[]): readonly Reference[] => {
  const starts = words.flatMap((word, at) => (word === 'references' ? at : []))
  return starts.map((start, at) => ({
    child,
    parent: nameIn(words[start + 1]),
    cascades: / on delete (?:cascade|set)\b/.test(words.slice(start, starts[at + 1]).join(' ')),
  }))
}
