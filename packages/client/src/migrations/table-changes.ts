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

/** What a statement does to the tables, views and triggers that exist. `table` may name a view. */
export type Definition =
  | { readonly kind: 'define' | 'drop'; readonly table: string; readonly line: number }
  | Extract<TableChange, { readonly kind: 'rename' }>
  | { readonly kind: 'createTrigger'; readonly name: string; readonly table: string }
  | { readonly kind: 'dropTrigger'; readonly name: string }

/** The words before the name of a view or trigger. */
const OTHER_HEAD = /^(?:create|drop) (?:view|trigger)(?: if(?: not)? exists)?(?= )/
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

/** Undefined for a statement that creates, renames and drops none of them. */
export const definitionOf = (statement: FileStatement): Definition | undefined => {
  const { tokens, line } = statement
  const head = OTHER_HEAD.exec(folded(tokens.slice(0, 6).join(' ')))?.[0].split(' ')
  if (head === undefined) {
    const change = changeOf(statement)
    if (change?.kind === 'rename') return change
    return change?.kind === 'define' || change?.kind === 'drop'
      ? { kind: change.kind, table: change.table, line }
      : undefined
  }
  const nameAt = (at: number): string => nameIn(tokens[tokens[at + 1] === '.' ? at + 2 : at])
  const [name, isDrop] = [nameAt(head.length), head[0] === 'drop']
  if (head[1] === 'view') return { kind: isDrop ? 'drop' : 'define', table: name, line }
  if (isDrop) return { kind: 'dropTrigger', name }
  return { kind: 'createTrigger', name, table: nameAt(tokens.findIndex((token) => /^on$/i.test(token)) + 1) }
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
