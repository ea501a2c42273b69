import { isWhole, isWholeReal, LIMITS, type SqlArgument } from '@dbcluster/protocol'
import { quoteIdentifier, quoteString } from '../identifier.js'
import { significantTokens } from '../lexer.js'
import { numberParameters } from '../parameters.js'
import type { StatementPlan } from '../plan.js'
import { applyEdits, type Edit, insertion } from '../syntax/edits.js'
import { child, type Node, operandsOf, unwrapped } from '../syntax/node.js'
import { tryParse } from '../syntax/parse.js'
import type { Span } from '../syntax/source.js'
import type { Tree } from '../syntax/tree.js'
import { comparisonsOf, isInRigidOrder, TextTests } from './compared-values.js'
import { mayHaveOtherText, writtenText } from './written-text.js'

/*
 * A TEXT column turns a REAL into a text, when it stores one and when it is compared with one. The SQLite of reads would write another
 * text than rqlited. So a read compares such a column with rqlited's text of the argument or literal.
 */

/** A read with its arguments, by the number of the parameter less one. */
export interface BoundRead {
  readonly plan: StatementPlan
  readonly values: readonly SqlArgument[]
}

/** An argument or a literal, with its sign. */
interface Constant {
  readonly sql: string
  /** Its value, if that is a REAL with another text in a write. @default it never is */
  readonly realIn?: (values: readonly SqlArgument[]) => number | undefined
}

/** One constant that is compared with a column, or the whole list of an IN. */
interface Lookup extends Span {
  readonly constants: readonly Constant[]
  readonly isList: boolean
  /** Whether the column is a TEXT, as SQL. */
  readonly isText: string
}

interface Lookups {
  /** The read with numbered placeholders, and with aliases that keep the names of its columns. */
  readonly sql: string
  readonly all: readonly Lookup[]
  /** Most calls of a read need the same form. */
  last?: StatementPlan
}

/** They live as long as the planner keeps the text. `unknown`: only an argument can make the read worth parsing. */
const LOOKUPS = new WeakMap<StatementPlan, Lookups | 'unknown'>()

/** Makes a read compare a TEXT column with a REAL argument or literal as a write does. The same object if the read needs no change. */
export const withRealLookups = (read: BoundRead): BoundRead => {
  const { plan, values } = read
  const known = LOOKUPS.get(plan)
  const isDue = (): boolean =>
    values.some((value) => realOf(value) !== undefined) || (known === undefined && hasLongLiteral(plan.sql))
  const lookups = typeof known === 'object' ? known : isDue() ? lookupsOf(plan) : 'unknown'
  if (lookups !== known) LOOKUPS.set(plan, lookups)
  if (lookups === 'unknown' || lookups.all.length === 0) return read
  const extended = [...values]
  // As arguments, the texts leave the statement the same for all values.
  const sqlOf = (text: string): string =>
    extended.length < LIMITS.parameters ? `?${extended.push(text)}` : quoteString(text)
  const edits = lookups.all.flatMap(({ start, end, constants, isList, isText }): readonly Edit[] => {
    const reals = constants.map(({ realIn }) => realIn?.(values))
    if (reals.every((real) => real === undefined)) return []
    const pairs = constants.map(({ sql }, at) => {
      const real = reals[at]
      return `${real === undefined ? sql : sqlOf(writtenText(real))},${sql}`
    })
    const choice = isList ? `column1,column2)FROM(VALUES(${pairs.join('),(')})` : pairs.join()
    return [{ start, end, text: `(SELECT iif(${isText},${choice}))` }]
  })
  if (edits.length === 0) return read
  const sql = applyEdits(lookups.sql, edits)
  if (lookups.last?.sql !== sql)
    lookups.last = { ...plan, sql, parameters: numberParameters(sql, significantTokens(sql), LIMITS.parameters) }
  return { plan: lookups.last, values: extended }
}

const realOf = (value: SqlArgument | undefined): number | undefined => {
  const real = isWholeReal(value) ? value.$real : isWhole(value) ? undefined : value
  return typeof real === 'number' && mayHaveOtherText(real) ? real : undefined
}

const DECIMAL = /(?<![\w.])(?:(?:\d[\d_]*\.|\.\d)[\d_]*(?:e[-+]?\d+)?|\d[\d_]*e[-+]?\d+|\d[\d_]{18,})(?!\w)/gi

/** The value of a number, if that is a REAL with another text in a write. An integer beyond 64 bits is a REAL. */
const literalOf = (written: string): number | undefined => {
  const text = written.replaceAll('_', '')
  const isInteger = /^0x/i.test(text) || (/^\d+$/.test(text) && BigInt(text) <= 2n ** 63n)
  return !isInteger && mayHaveOtherText(Number(text)) ? Number(text) : undefined
}

/** It also looks into strings and comments, which costs only time. */
const hasLongLiteral = (sql: string): boolean =>
  sql.match(DECIMAL)?.some((text) => literalOf(text) !== undefined) === true

const NONE: Lookups = { sql: '', all: [] }

/** EXPLAIN shows the plan without the tests, which do not change it. */
const lookupsOf = (plan: StatementPlan): Lookups => {
  const given = plan.explain ? undefined : tryParse(plan.sql)
  const tree = given && tryParse(withFixedNames(given, plan))
  if (tree === undefined) return NONE
  const places = new Map<Node, Set<Node>>()
  const lists = new Set(tree.all('list').filter((list) => isConstantList(tree, list)))
  for (const { value, other } of comparisonsOf(tree)) {
    if (constantOf(tree, value)?.realIn === undefined) continue
    if (isInRigidOrder(value)) return NONE
    let outer = value.parent as Node
    while (outer.kind === 'parentheses') outer = outer.parent as Node
    const place = lists.has(outer) ? outer : value
    places.set(place, (places.get(place) ?? new Set()).add(other))
  }
  const tests = new TextTests(tree)
  const all = [...places].flatMap(([place, others]): readonly Lookup[] => {
    const isList = lists.has(place)
    const constants = (isList ? operandsOf(place) : [place]).flatMap((one) => constantOf(tree, one) ?? [])
    const each = [...others].map((other) => tests.of(other))
    return each.includes(undefined) ? [] : [{ ...tree.span(place), constants, isList, isText: each.join(' AND ') }]
  })
  return { sql: tree.sql, all }
}

/** A text whose parts can be copied and replaced. SQLite names a result column without an alias by its text. */
const withFixedNames = (tree: Tree, { parameters }: StatementPlan): string => {
  const named = new Set<Node>()
  for (const node of tree.all('parameter', 'literal')) {
    if (constantOf(tree, node)?.realIn === undefined) continue
    for (let outer = node.parent; outer !== undefined && !named.has(outer); outer = outer.parent) named.add(outer)
  }
  const aliases = [...named]
    .filter((node) => node.kind === 'result' && child(node, 'alias') === undefined)
    .map((result) => insertion(tree.span(result).end, ` AS ${quoteIdentifier(tree.slice(result))}`))
  const numbered = parameters.uses.map(({ start, end, parameter }) => ({ start, end, text: `?${parameter} ` }))
  return applyEdits(tree.sql, [...aliases, ...numbered])
}

/** One test serves a whole list of constants, and SQLite still builds that list only once. */
const isConstantList = (tree: Tree, list: Node): boolean =>
  list.parent?.children[0] !== list &&
  /IN$/.test(tree.operatorOf(list.parent ?? list)) &&
  operandsOf(list).every((item) => constantOf(tree, item) !== undefined)

const constantOf = (tree: Tree, node: Node): Constant | undefined => {
  let [inner, sign] = [unwrapped(node), 1]
  while (inner.children.length === 1 && /^[-+]$/.test(tree.operatorOf(inner))) {
    if (tree.operatorOf(inner) === '-') sign = -sign
    inner = unwrapped(inner.children[0] as Node)
  }
  const [sql, text] = [tree.slice(node), tree.text(inner.from)]
  if (inner.kind === 'parameter') {
    const at = Number(text.slice(1)) - 1
    return { sql, realIn: (values) => sign * (realOf(values[at]) ?? 0) || undefined }
  }
  if (inner.kind !== 'literal') return undefined
  const real = tree.type(inner.from) === 'number' ? literalOf(text) : undefined
  return real === undefined ? { sql } : { sql, realIn: () => sign * real }
}
