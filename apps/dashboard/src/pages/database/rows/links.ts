import type { SqlValue } from '@dbcluster/client'
import { fromTyped, type Typed, toTyped } from '../values.js'

/** A foreign key, seen from one of its two tables. */
export interface Link {
  /** The table at the other end. */
  readonly table: string
  /** Each column here, and its counterpart there. */
  readonly pairs: readonly (readonly [own: string, other: string])[]
  /** Whether the key belongs to this table. Otherwise rows of the other one refer to this one. */
  readonly isOutgoing: boolean
}

/** A column, and the value that it must have. */
export interface Match extends Typed {
  readonly column: string
}

/** A foreign key may name its parent in any case, and may leave out the columns of the primary key. */
export const FOREIGN_KEYS = `SELECT c.name, f.id, p.name, f."from",
  (SELECT name FROM pragma_table_xinfo(p.name) WHERE iif(f."to" IS NULL, pk = f.seq + 1, name = f."to" COLLATE NOCASE))
  FROM sqlite_schema AS c, pragma_foreign_key_list(c.name) AS f, sqlite_schema AS p
  WHERE c.type = 'table' AND p.type = 'table' AND p.name = f."table" COLLATE NOCASE AND ? IN (c.name, p.name)
  ORDER BY c.name, f.id, f.seq`

/** The links of a table, from the rows of {@link FOREIGN_KEYS}. A key whose parent lacks a column leads nowhere. */
export const linksOf = (name: string, rows: readonly (readonly SqlValue[])[]): readonly Link[] =>
  rows
    .filter(([child, id], at) => child !== rows[at - 1]?.[0] || id !== rows[at - 1]?.[1])
    .flatMap(([child, id, parent]) => {
      const parts = rows.filter((row) => row[0] === child && row[1] === id)
      if (parts.some(([, , , , to]) => to === null)) return []
      const pairs = parts.map(([, , , from, to]) => [String(from), String(to)] as const)
      const outgoing = { table: String(parent), pairs, isOutgoing: true }
      const incoming = { table: String(child), pairs: pairs.map(([a, b]) => [b, a] as const), isOutgoing: false }
      return [...(child === name ? [outgoing] : []), ...(parent === name ? [incoming] : [])]
    })

/**
 * The field `where` of the address that a link leads to. It keeps the type of each value.
 * @param valueIn undefined for a value that is not known whole
 * @returns undefined if the row refers to nothing
 */
export const whereOfLink = ({ pairs }: Link, valueIn: (column: string) => SqlValue | undefined): string | undefined => {
  const values = pairs.map(([own]) => valueIn(own) ?? null)
  if (values.includes(null)) return undefined
  const typed = values.map(toTyped)
  return JSON.stringify(pairs.map(([, other], at) => [other, typed[at]?.kind, typed[at]?.text]))
}

/** Reads that field. @returns undefined if it is malformed, or names a column that the table lacks */
export const matchesIn = (where: string | null, columns: readonly string[]): readonly Match[] | undefined => {
  try {
    const given: readonly (readonly [string, Typed['kind'], string])[] = JSON.parse(where ?? '[]')
    const matches = given.map(([column, kind, text]) => ({ column, kind, text: String(text) }))
    for (const match of matches) fromTyped(match, match.column)
    const isKnown = ({ column, kind }: Match): boolean =>
      columns.includes(column) && ['text', 'number', 'blob'].includes(kind)
    return matches.every(isKnown) ? matches : undefined
  } catch {
    return undefined
  }
}
