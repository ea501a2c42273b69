import { type KnownSchema, significantTokens } from '@dbcluster/sql'

/** What the triggers and foreign keys of a schema add to its writes. Table names are in lower case. */
export interface Effects {
  readonly withTriggers: ReadonlySet<string>
  /** Tables that a foreign key refers to. */
  readonly parents: ReadonlySet<string>
  /** Tables that have a foreign key. */
  readonly children: ReadonlySet<string>
  /** Whether even a plain INSERT into one of `parents` may scan a child table. Deferred foreign keys and `ON CONFLICT REPLACE` can cause that. */
  readonly insertsSearch: boolean
  /** Whether some foreign key may be checked only when its transaction ends. */
  readonly hasDeferredKeys: boolean
}

export const effectsOf = ({ definitions = [] }: KnownSchema): Effects => {
  const tables = definitions.filter(({ type }) => type === 'table').map(({ sql }) => sql)
  return {
    withTriggers: new Set(definitions.flatMap(({ type, table }) => (type === 'trigger' ? [table.toLowerCase()] : []))),
    parents: new Set(tables.flatMap(parentsOf)),
    children: new Set(definitions.flatMap(({ name, sql }) => (/references/i.test(sql) ? [name.toLowerCase()] : []))),
    insertsSearch: tables.some((sql) => /\b(?:deferred|replace)\b/i.test(sql)),
    hasDeferredKeys: tables.some((sql) => /\binitially\b.*\bdeferred\b/is.test(sql)),
  }
}

const parentsOf = (table: string): readonly string[] => {
  if (!/references/i.test(table)) return []
  const words = significantTokens(table).map(({ start, end }) => table.slice(start, end).toLowerCase())
  return words.filter((_, at) => words[at - 1] === 'references').map(unquoted)
}

const unquoted = (name: string): string => {
  const quote = /^["'`[]/.exec(name)?.[0]
  if (quote === undefined) return name
  return quote === '[' ? name.slice(1, -1) : name.slice(1, -1).replaceAll(quote + quote, quote)
}
