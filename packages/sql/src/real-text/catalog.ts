import { asciiLower, quoteIdentifier } from '../identifier.js'
import { child } from '../syntax/node.js'
import { parse } from '../syntax/parse.js'
import type { Source } from '../syntax/source.js'
import { columnsOf } from '../syntax/table-definition.js'
import type { Tree } from '../syntax/tree.js'
import type { TokenRange } from '../token.js'

/** Runs a query on the connection of the read. @returns its only value, which is a text of JSON */
export type QueryCatalog = (sql: string, ...values: readonly string[]) => string

/** A table, also a virtual one. */
export interface CatalogTable {
  /** The name in lower case and the declared type of each column. */
  readonly columns: readonly (readonly [name: string, type: string])[]
  readonly isVirtual: boolean
  /** The columns with a COLLATE, in lower case. */
  readonly collated: readonly string[]
}

const TABLE = `SELECT json_array(
  (SELECT sql FROM sqlite_schema WHERE type = 'table' AND name = ?1 COLLATE NOCASE),
  (SELECT json_group_array(json_array(lower(name), type)) FROM pragma_table_xinfo(?1)))`
const DEFINITIONS = 'SELECT json_group_object(lower(name), sql) FROM sqlite_schema WHERE type = ?1 AND sql NOTNULL'

/** Most indexes have only columns, and need no parse. */
const MAY_COMPUTE = /\([^(]*\(|\|\||->|like|glob|regexp/i

/** The parts of one schema that reads need. Each is looked up once, at its first use. */
export class Catalog {
  readonly #query: QueryCatalog
  readonly #tables = new Map<string, CatalogTable>()
  #views: Map<string, string | Tree> | undefined
  #indexes: ReadonlySet<string> | undefined

  constructor(query: QueryCatalog) {
    this.#query = query
  }

  /** @param name in lower case */
  table(name: string): CatalogTable {
    let table = this.#tables.get(name)
    if (table === undefined) {
      const [sql, columns] = JSON.parse(this.#query(TABLE, name)) as [string | null, CatalogTable['columns']]
      table = { columns, isVirtual: /^CREATE VIRTUAL/i.test(sql ?? ''), collated: collatedIn(sql ?? '') }
      this.#tables.set(name, table)
    }
    return table
  }

  /** A query with the columns and rows of a view. @param name in lower case @returns undefined if it is no view */
  view(name: string): Tree | undefined {
    this.#views ??= new Map(Object.entries(this.#definitions('view')))
    const known = this.#views.get(name)
    if (typeof known !== 'string') return known
    const tree = parse(known)
    const [names, query] = [child(tree.root, 'names'), child(tree.root, 'query') as TokenRange]
    const table = quoteIdentifier(`_dbcluster_${name}`)
    const view = parse(
      `WITH ${table}${names ? tree.slice(names) : ''} AS (${tree.slice(query)}) SELECT * FROM ${table}`,
    )
    this.#views.set(name, view)
    return view
  }

  /** Whether the stored definition of an index has this expression. */
  isIndexed(source: Source, expression: TokenRange): boolean {
    this.#indexes ??= new Set(
      Object.values(this.#definitions('index'))
        .flatMap((sql) => (MAY_COMPUTE.test(sql) ? parse(sql) : []))
        .flatMap((index) => index.all('operation', 'call', 'cast').map((node) => wordsOf(index, node))),
    )
    return this.#indexes.size > 0 && this.#indexes.has(wordsOf(source, expression))
  }

  #definitions(type: 'index' | 'view'): Readonly<Record<string, string>> {
    return JSON.parse(this.#query(DEFINITIONS, type)) as Record<string, string>
  }
}

const collatedIn = (table: string): readonly string[] =>
  (/collate/i.test(table) ? columnsOf(parse(table)) : []).flatMap(({ name, node }) =>
    child(node, 'collation') ? asciiLower(name) : [],
  )

/** Tokens without what SQLite ignores when it compares expressions: parentheses, qualifiers, quotes and case. */
const wordsOf = (source: Source, { from, end }: TokenRange): string => {
  let words = ' '
  for (let at = from; at < end; at++) {
    const text = source.text(at)
    if (!/^[().]$/.test(text) && source.text(at + 1) !== '.') words += `${source.name(at) || asciiLower(text)} `
  }
  return words
}
