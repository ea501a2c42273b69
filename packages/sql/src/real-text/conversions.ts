import { affinityOf } from '../affinity.js'
import { child, type Node, operandsOf, unwrapped } from '../syntax/node.js'
import type { Tree } from '../syntax/tree.js'
import type { Catalog } from './catalog.js'
import { mayMatchReal } from './real-arguments.js'
import type { Value, Values } from './values.js'

/** How SQLite writes a REAL: as a plain text, as a number in JSON, as a number that `json_set` stores, or as `quote()` does. */
export type TextForm = 'text' | 'json' | 'setJson' | 'quote'

/** A place where SQLite may turn a REAL into a text. */
export type Conversion =
  | { readonly kind: TextForm; readonly node: Node }
  /** A number in JSON under DISTINCT, which takes 1.0 for 1 and not for '1.0'. */
  | { readonly kind: 'distinctJson'; readonly node: Node }
  /** An argument of `printf`, whose format is not known yet. The first value has the position 0. */
  | { readonly kind: 'printed'; readonly node: Node; readonly format: Node; readonly position: number }
  /** Those columns of a subquery that are compared with texts. */
  | { readonly kind: 'columns'; readonly node: Node; readonly columns: readonly boolean[] }

/** One query, and what is known of it. */
export interface Query {
  readonly tree: Tree
  readonly values: Values
  readonly catalog: Catalog
  /** Whether an argument may be a pattern that matches the text of a REAL. */
  readonly hasPattern: boolean
}

/** The places of a query where the text of a REAL may depend on the version of SQLite. */
export const conversionsOf = (query: Query): readonly Conversion[] => {
  const { tree, values, catalog } = query
  return tree.all('operation', 'call', 'cast', 'case', 'table').flatMap((node) => {
    const operands = operandsTakenAsText(query, node).filter((one) => values.of(one.node).mayBeReal)
    // An index has the texts of rqlited already, and serves only its own expression.
    const kept = operands.length === 0 || catalog.isIndexed(tree, node) ? [] : operands
    return [...kept, ...comparedWithText(query, node)]
  })
}

const COMPARES = /^(?:==?|<>|!=|[<>]=?|IS|(?:NOT )?BETWEEN)$/
const TAKES_TEXTS =
  /^(?:\|\||->>?|concat(?:_ws)?|group_concat|hex|instr|length|lower|[lr]?trim|octet_length|replace|soundex|string_agg|unhex|unicode|unistr|upper|(?:NOT )?REGEXP|regexp)$/

const operandsTakenAsText = (query: Query, node: Node): readonly Conversion[] => {
  const { tree, values } = query
  const operands = operandsOf(node.kind === 'table' ? child(node, 'list') : node)
  const [first, second] = operands
  if (first === undefined) return []
  const name = tree.operatorOf(node) || tree.nameOf(node)
  const as = (formAt: (at: number) => TextForm | undefined): readonly Conversion[] =>
    operands.flatMap((operand, at) => {
      const kind = formAt(at)
      return kind === undefined ? [] : { kind, node: operand }
    })
  const only = (one: Node | undefined): readonly Conversion[] => (one ? [{ kind: 'text', node: one }] : [])
  if (node.kind === 'cast') {
    const type = child(node, 'type')
    return type && /^(?:text|blob)$/.test(affinityOf(tree.slice(type))) && !needsCollation(query, node)
      ? only(first)
      : []
  }
  if (tree.keyword(first.from - 1) === 'DISTINCT' && node.kind === 'call') {
    if (values.of(first).collation === 'any') return []
    if (/^jsonb?_group_array$/.test(name)) return [{ kind: 'distinctJson', node: first }]
  }
  // A number has no parts, whatever its digits are.
  if (/^(?:->>?|jsonb?_extract)$/.test(name) && operands.slice(1).every((path) => isPathOfPart(tree, path))) return []
  if (TAKES_TEXTS.test(name)) return as(() => 'text')
  if (/^substr(?:ing)?$/.test(name)) return only(first)
  if (/^(?:NOT )?MATCH$/.test(name)) return only(second)
  if (/^(?:unistr_)?quote$/.test(name)) return as(() => 'quote')
  if (/^jsonb?_(?:array|group_array|quote)$/.test(name)) return as(() => 'json')
  if (/^jsonb?_(?:group_)?object$/.test(name)) return as((at) => (at % 2 === 1 ? 'json' : 'text'))
  if (/^jsonb?_(?:set|replace|(?:array_)?insert)$/.test(name))
    return as((at) => (at > 0 && at % 2 === 0 ? 'setJson' : 'text'))
  if (/^jsonb?(?:_|$)/.test(name)) return as(() => 'text')
  if (/^(?:printf|format)$/.test(name)) return [...only(first), ...printed(tree, operands)]
  if (!/^(?:NOT )?(?:LIKE|GLOB)$/i.test(name) || second === undefined) return []
  const [text, pattern] = node.kind === 'call' ? [second, first] : [first, second]
  // An index can serve a pattern only on the column itself.
  const mayMatch = (operands.length > 2 || isRealPattern(query, pattern)) && !values.of(text).isOfVirtualTable
  return [...(mayMatch ? only(text) : []), ...only(pattern)]
}

/** A CAST passes the collation of its column on, which a call around that column would end. Even BINARY overrides the other side's. */
const needsCollation = ({ tree, values }: Query, cast: Node): boolean => {
  const { collation } = values.of(cast)
  if (collation !== 'binary') return collation === 'any'
  let outer = cast.parent
  while (outer?.kind === 'parentheses') outer = outer.parent
  if (outer === undefined || !COMPARES.test(tree.operatorOf(outer))) return false
  return operandsOf(outer).some((side) => values.of(side).collation === 'any')
}

const isPathOfPart = (tree: Tree, { kind, from }: Node): boolean =>
  kind === 'literal' && (tree.type(from) === 'string' ? tree.unquoted(from) !== '$' : /^\d+$/.test(tree.text(from)))

const isRealPattern = ({ tree, values, hasPattern }: Query, pattern: Node): boolean => {
  const { kind, from } = unwrapped(pattern)
  if (kind === 'parameter') return hasPattern || values.of(pattern).mayBeReal
  return kind !== 'literal' || tree.type(from) !== 'string' || mayMatchReal(tree.unquoted(from))
}

const printed = (tree: Tree, [format, ...others]: readonly Node[]): readonly Conversion[] => {
  const texts = format?.kind === 'literal' ? printedAsText(tree.unquoted(format.from)) : undefined
  return others.flatMap((node, position): readonly Conversion[] => {
    if (texts === undefined) return [{ kind: 'printed', node, format: format as Node, position }]
    return texts[position] === true ? [{ kind: 'text', node }] : []
  })
}

/** For each value that a format of `printf` takes, whether it takes it as a text (https://sqlite.org/printf.html). */
export const printedAsText = (format: string): readonly boolean[] =>
  [...format.matchAll(/%([-+ #!,\d.*l]*)(.?)/gs)].flatMap(([, flags = '', letter = '']) => [
    ...[...flags.matchAll(/\*/g)].map(() => false),
    ...(letter === '%' || letter === 'n' ? [] : [/[cqQswz]/.test(letter)]),
  ])

/** A value without affinity becomes a text where it meets a TEXT column (https://sqlite.org/datatype3.html#comparison_expressions). */
const comparedWithText = ({ tree, values }: Query, node: Node): readonly Conversion[] => {
  const [first, ...others] = operandsOf(node)
  if (first === undefined) return []
  const operator = tree.operatorOf(node)
  const isChoice = ({ from }: Node): boolean => tree.keyword(from - 1) === 'WHEN'
  /** The fields of `value` that become texts in all its comparisons. */
  const against = (value: Node, all: readonly Node[], isItem = false): readonly Conversion[] => {
    if (all.length === 0 || !all.some((other) => mayHaveAffinity(tree, other))) return []
    const fields = values.fieldsOf(value)
    const columns = fields.map((field, at) => {
      const own = isItem && fields.length === 1 ? { affinity: 'none' as const, mayBeReal: field.mayBeReal } : field
      return (
        own.mayBeReal && own.affinity === 'none' && all.every((other) => takesText(own, values.fieldsOf(other)[at]))
      )
    })
    const inner = unwrapped(value)
    const isTable =
      inner.kind === 'subquery' && (columns.length > 1 || (operator.endsWith('IN') && value === others[0]))
    if (isTable) return columns.includes(true) ? [{ kind: 'columns', node: inner, columns }] : []
    const nodes = inner.kind === 'list' ? operandsOf(inner) : [value]
    return nodes.flatMap((field, at) => (columns[at] ? { kind: 'text', node: field } : []))
  }
  const both = (seconds: readonly Node[]): readonly Conversion[] => [
    ...against(first, seconds),
    ...seconds.flatMap((second) => against(second, [first])),
  ]
  if (node.kind === 'case') return isChoice(first) ? [] : both(others.filter(isChoice))
  if (COMPARES.test(operator)) return both(others)
  const [right] = others
  if (!operator.endsWith('IN') || right === undefined) return []
  return right.kind === 'list' ? operandsOf(right).flatMap((item) => against(item, [first], true)) : both(others)
}

/** A quick test, which saves looking up a table for `column = ?`. */
const mayHaveAffinity = (tree: Tree, node: Node): boolean => {
  const inner = unwrapped(node)
  return /^(?:column|cast|subquery|list)$/.test(inner.kind) || tree.operatorOf(inner) === 'COLLATE'
}

/** A call around a column takes its collation away, so the other side must not have another one. */
const takesText = ({ collation }: Value, other: Value | undefined): boolean =>
  other?.affinity === 'text' && (collation === undefined || (collation === 'binary' && other.collation !== 'any'))
