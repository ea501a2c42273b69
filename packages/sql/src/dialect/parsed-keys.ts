import { asciiLower } from '../identifier.js'
import { child, childrenOf, type Node, operandsOf, unwrapped } from '../syntax/node.js'
import { tryParse } from '../syntax/parse.js'
import { sql } from '../syntax/rewrites.js'
import { columnsOf, tableUnder } from '../syntax/table-definition.js'
import type { Tree } from '../syntax/tree.js'
import { GIVES_TEXT } from './operators.js'
import { isIndexed, type Position } from './positions.js'
import type { ColumnTypes } from './real-digits.js'
import type { Statement } from './statement.js'

/*
 * SQLite before 3.47 reads about one decimal in 4,000 as the neighbouring REAL, such as `15.927454`. A read would not find such a key in an
 * index, and no SQL corrects the value. So the key gets a form that matches no query.
 */

/** The affinities that leave no fraction (https://sqlite.org/datatype3.html#determination_of_column_affinity). */
const NO_REAL_TYPE = /int|char|clob|text/i
const TEXT_TYPE = /char|clob|text/i

/** Keeps queries from using the keys of an index that rqlited may compute from a decimal text. */
export const hideParsedKeys = (statement: Statement, position: Position, typeAt: ColumnTypes): void => {
  if (!isIndexed(position) || !statement.isBefore('3.47.0')) return
  const { tree } = statement
  // A unique index on a column may be the parent of a foreign key, so it must name that column.
  const computed = position.kind === 'index' ? parsedColumns(statement) : new Set<string>()
  for (const term of childrenOf(position.node, 'sortTerm')) {
    const key = withoutCollation(tree, operandsOf(term)[0] ?? term)
    const cause = causeOf(tree, key, { computed, typeAt })
    if (cause === undefined) continue
    // The type is the same on all versions, so the entries outlast an upgrade. A unique index needs the value. So does one with mere
    // arithmetic, because an export does not compute its entries again.
    statement.replace(
      key,
      position.kind === 'index' && cause === 'call' ? sql`typeof(${key})` : sql`coalesce(${key},NULL)`,
    )
  }
}

interface Columns {
  /** The virtual columns that may have such a REAL, in lower case. */
  readonly computed: ReadonlySet<string>
  readonly typeAt: ColumnTypes
}

/** What may make the value of an expression a REAL that was read from a text. `round()` goes through a text too. */
const causeOf = (tree: Tree, value: Node, { computed, typeAt }: Columns): 'call' | 'arithmetic' | undefined => {
  if (!mayBeReal(tree, value)) return undefined
  const tokens = Array.from({ length: value.end - value.from }, (_, at) => value.from + at)
  const parses = (at: number): boolean =>
    /^(?:->>|cast)$/i.test(tree.text(at)) ||
    /^(?:jsonb?_extract|round)$/.test(tree.calledAt(at)) ||
    computed.has(tree.name(at))
  if (tokens.some(parses)) return 'call'
  const isOperator = (at: number): boolean => /^[-+*/]$/.test(tree.text(at))
  const isTextOperand = (at: number): boolean => TEXT_TYPE.test(typeAt(at) ?? '') && [at - 1, at + 1].some(isOperator)
  return tokens.some(isTextOperand) ? 'arithmetic' : undefined
}

const mayBeReal = (tree: Tree, value: Node): boolean => {
  if (value.kind === 'cast') return !NO_REAL_TYPE.test(tree.slice(child(value, 'type') ?? { from: 0, end: 0 }))
  return value.kind === 'call' ? !GIVES_TEXT.test(tree.nameOf(value)) : !/^(?:\|\||->)$/.test(tree.operatorOf(value))
}

const withoutCollation = (tree: Tree, term: Node): Node => {
  let key = unwrapped(term)
  while (tree.operatorOf(key) === 'COLLATE') key = unwrapped(operandsOf(key)[0] as Node)
  return key
}

/** The virtual columns of an index's table that may have such a REAL. A read computes them itself, and the index has rqlited's value. */
const parsedColumns = ({ tree: index, schema }: Statement): ReadonlySet<string> => {
  const table = index.nameOf(tableUnder(index))
  const definition = schema?.definitions?.find(({ type, name }) => type === 'table' && asciiLower(name) === table)
  const computed = new Set<string>()
  const tree = /\bas\b/i.test(definition?.sql ?? '') ? tryParse(definition?.sql ?? '') : undefined
  if (tree === undefined) return computed
  const typeAt: ColumnTypes = (at) => schema?.get(table)?.types?.get(tree.name(at))
  const columns = columnsOf(tree)
  // A column may use a later one.
  for (const { node, name, type } of [...columns, ...[...columns].reverse()]) {
    const clause = child(node, 'generated')
    const [value] = operandsOf(clause)
    const isVirtual = value !== undefined && tree.name((clause?.end ?? 0) - 1) !== 'stored'
    if (isVirtual && !NO_REAL_TYPE.test(type) && causeOf(tree, unwrapped(value), { computed, typeAt }) !== undefined)
      computed.add(asciiLower(name))
  }
  return computed
}
