import { chained } from '../chained.js'
import { quoteString } from '../identifier.js'
import { applyEdits, type Edit, insertion } from '../syntax/edits.js'
import { child, childrenOf, contains, type Node, operandsOf } from '../syntax/node.js'
import { parse } from '../syntax/parse.js'
import type { Tree } from '../syntax/tree.js'
import type { TokenRange } from '../token.js'
import { CLOCK_QUERY } from './clock.js'
import { added } from './guards.js'
import { type KnownSchema, keyOf } from './known-schema.js'
import { markerSql } from './marker.js'
import { POOL_VALUE_MAX_BYTES, poolDigits } from './pool.js'
import { DRAWN_TABLE, POOL_TABLE } from './pool-tables.js'
import { asValue, formOf, keptNames, type RandomForm, randomCalls } from './random-calls.js'
import { type Numbering, RowNumbers } from './row-numbers.js'
import { Scopes } from './scopes.js'
import { refuse } from './volatile.js'
import { MAY_BE_RANDOM } from './volatile-names.js'

/*
 * Before a statement of a trigger, each of its random calls moves one value for each row from the pool to a second table. The call
 * then reads its value there. A counter within the statement would not do: SQLite evaluates it once for all rows.
 */

/** Each call may repeat the statement's query. */
const CALLS_MAX = 100
const WHERE_THEY_WORK =
  'in a trigger, random values work in VALUES, in SET, in the result columns of INSERT … SELECT, and in defaults'

/** A random call of a trigger. */
interface Site extends RandomForm {
  /** A literal that no other call of the database has. Triggers fire within each other, but none within itself. */
  readonly id: string
  readonly call: Node
  /** Undefined if the call runs once. */
  readonly rows: Numbering | undefined
}

/**
 * A trigger whose random calls take their values from the pool.
 * @throws DbClusterError `NONDETERMINISTIC_SQL` for a call whose rows cannot be told apart beforehand
 */
export const withPoolValues = (sql: string, schema: KnownSchema): string => {
  const tree = MAY_BE_RANDOM.test(sql) ? parse(sql) : undefined
  const calls = tree === undefined ? [] : randomCalls(tree)
  if (tree === undefined || calls.length === 0) return sql
  if (calls.length > CALLS_MAX)
    refuse(`a trigger has more than ${CALLS_MAX} random calls`, 'take several values from one randomblob()')
  const scopes = new Scopes(tree, schema)
  const edits = tree.root.children.flatMap((statement) => {
    const own = calls.filter((call) => contains(statement, call))
    if (own.length === 0) return []
    checkStatement(tree, statement)
    const numbers = new RowNumbers(scopes, own, statement)
    const sites = own.map((call) => siteOf(tree, call, { at: calls.indexOf(call), numberings: numbers.around(call) }))
    return editsOf(scopes, statement, sites)
  })
  const names = keptNames(scopes, calls).map((edit) => ({ ...edit, text: added(edit.text) }))
  return applyEdits(sql, [...edits, ...names])
}

const checkStatement = (tree: Tree, statement: Node): void => {
  const { start } = tree.span(statement)
  if (statement.kind === 'where')
    refuse('a random value is not allowed in the WHEN of a trigger', WHERE_THEY_WORK, start)
  // The statements that take the values come first, and change the count.
  if (tree.all('call').some((call) => contains(statement, call) && tree.nameOf(call) === 'changes'))
    refuse('changes() is not allowed beside a random value in a trigger', 'store it in an earlier statement', start)
}

const siteOf = (
  tree: Tree,
  call: Node,
  { at, numberings }: { readonly at: number; readonly numberings: readonly Numbering[] },
): Site => {
  const [rows, outer] = numberings
  const { start } = tree.span(call)
  const isKnown = rows === undefined || rows.way === 'window' || (rows.way === 'key' && rows.core.kind === 'update')
  if (!isKnown || outer !== undefined)
    refuse('a random value for each row is not possible at this place of a trigger', WHERE_THEY_WORK, start)
  const form = formOf(tree, call, () => new Map())
  if (form.size > POOL_VALUE_MAX_BYTES)
    refuse(
      `the trigger ${tree.writtenName(tree.root)} needs a randomblob() that is too large`,
      `a trigger can get ${POOL_VALUE_MAX_BYTES} random bytes in one call`,
      start,
    )
  return { id: quoteString(`${tree.nameOf(tree.root)} ${at}`), call, rows, ...form }
}

const editsOf = (scopes: Scopes, statement: Node, sites: readonly Site[]): readonly Edit[] => {
  const { tree } = scopes
  const values = new Map(sites.map((site) => [site.call, rowValue(scopes, site)]))
  // The rows of a query may depend on the values of its subqueries and common tables, which end before it.
  const endOf = ({ rows, call }: Site): number => (rows === undefined ? call.end - 1 : rows.core.end)
  const draws = sites
    .toSorted((one, other) => endOf(one) - endOf(other))
    .map((site) => {
      const own = sites.filter(({ rows }) => rows?.core === site.rows?.core)
      const texts = new Map([...values, ...own.map(({ call }) => [call, 'NULL'] as const)])
      return draw(site, site.rows && keysOf(scopes, site.rows.core, texts))
    })
  return [
    insertion(tree.span(statement).start, added(draws.join(''))),
    ...[...values].map(([call, value]) => ({ ...tree.span(call), text: added(value, tree.slice(call)) })),
  ]
}

/** The value of the current row. The key makes the subquery run for each row. Its plus removes the affinity, which would prevent the use of the index. */
const rowValue = (scopes: Scopes, site: Site): string => {
  const { id, rows, size } = site
  const key = rows?.way === 'key' ? `+${rowKey(scopes, rows.core)}` : '0'
  const offset = rows?.way === 'window' ? `1+${size}*(row_number()OVER()-1)` : '1'
  const piece = `substr((SELECT value FROM ${DRAWN_TABLE} WHERE site=${id} AND key=${key}),${offset},${size})`
  return asValue(site, `coalesce(nullif(${piece},x''),${markerSql('unnumbered')})`)
}

const rowKey = (scopes: Scopes, update: Node): string => {
  const [table] = scopes.tablesOf(update)
  const columns = keyOf(scopes.schema, table ?? { name: '', alias: '' })
  if (scopes.schema.get(table?.name ?? '')?.key === undefined) return columns.join()
  // A text may hold U+0000, where quote() would cut it. Its prefix tells its digits from a number.
  const texts = columns.map((column) => `iif(typeof(${column})='text','t'||hex(${column}),quote(${column}))`)
  return `(${chained(texts, "||' '||")})`
}

/**
 * A query with a row for each value that a core needs. Its column `k` is the key of an updated row, or 0.
 * @param texts what stands for each random call
 */
const keysOf = (scopes: Scopes, core: Node, texts: ReadonlyMap<Node, string>): string => {
  const { tree } = scopes
  const copy = (range: TokenRange): string => copyOf(tree, range, texts)
  if (core.kind === 'update') {
    const [from, where] = [child(core, 'from'), operandsOf(child(core, 'where'))[0]]
    const tables = [scopes.tablesOf(core)[0]?.text(), from && copy({ from: from.from + 1, end: from.end })]
    return `SELECT ${rowKey(scopes, core)} AS k FROM ${tables.filter(Boolean)} WHERE ${where ? copy(where) : 1}`
  }
  // The window function numbers the rows before DISTINCT.
  const results = childrenOf(core, 'result')[0] as Node
  let query = `SELECT ${copy({ from: results.from, end: core.end })}`
  for (let outer = core.parent; outer !== undefined; outer = outer.parent) {
    const common = child(outer, 'with')
    if (common !== undefined) query = `${copy(common)} SELECT 0 FROM(${query})`
  }
  return `SELECT 0 AS k FROM(${query})`
}

/** Without comments, because those may be marks of the stored form. */
const copyOf = (tree: Tree, { from, end }: TokenRange, texts: ReadonlyMap<Node, string>): string => {
  const calls = new Map([...texts.keys()].map((call) => [call.from, call]))
  const words: string[] = []
  for (let at = from; at < end; at = calls.get(at)?.end ?? at + 1) {
    const call = calls.get(at)
    words.push(call === undefined ? tree.text(at) : (texts.get(call) as string))
  }
  return words.join(' ')
}

/** These statements never conflict, because an outer OR IGNORE would override their conflict clause. */
const draw = (site: Site, keys: string | undefined): string => {
  const { id, type, size } = site
  const digits = poolDigits(type === 'blob' ? size : type === 'integer' ? 8 : 16)
  const asBytes = (text: string): string => (type === 'blob' ? `unhex(${text})` : `CAST(${text}AS BLOB)`)
  const text = textOf(site, digits)
  const taken =
    keys === undefined
      ? `0,min(n),${asBytes(text)}FROM ${POOL_TABLE}`
      : `k,max(n),${asBytes(`group_concat(${text},''ORDER BY n)`)}FROM(SELECT k,row_number()OVER(ORDER BY k)AS i FROM(${keys}))LEFT JOIN ${POOL_TABLE} ON n=i-1+(SELECT min(n)FROM ${POOL_TABLE})GROUP BY k`
  return [
    `DELETE FROM ${DRAWN_TABLE} WHERE site=${id};`,
    `INSERT INTO ${DRAWN_TABLE} SELECT ${id},${taken};`,
    `DELETE FROM ${POOL_TABLE} WHERE n<=(SELECT max(n)FROM ${DRAWN_TABLE} WHERE site=${id});`,
  ].join('')
}

/** A value as a text of fixed length. @param checked the column `hex`, with its check */
const textOf = ({ type, size }: RandomForm, checked: string): string => {
  const part = (from: number, length: number): string => `substr(${from === 1 ? checked : 'hex'},${from},${length})`
  const number = (from: number, length: number): string => `json_extract('0x'||${part(from, length)},'$')`
  if (type === 'blob') return part(1, 2 * size)
  if (type === 'integer') return `printf('%${size}d',${number(1, 8)}<<32|${number(9, 8)})`
  const last = `${part(1, 3)},8+${number(4, 1)}%4,${part(5, 3)},${part(8, 12)}`
  return type === 'uuid'
    ? `lower(printf('%s-%s-4%s-%x%s-%s',${part(20, 8)},${part(28, 4)},${last}))`
    : `lower(printf('%08x-%04x-7%s-%x%s-%s',(${CLOCK_QUERY})>>16,(${CLOCK_QUERY})&65535,${last}))`
}
