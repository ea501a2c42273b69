import { applyEdits } from '../syntax/edits.js'
import { child, childrenOf, descendants, type Node, operandsOf, unwrapped } from '../syntax/node.js'
import type { Tree } from '../syntax/tree.js'

/** Two expressions that SQLite compares. It gives `value` the affinity of `other` first (https://sqlite.org/datatype3.html#comparison_expressions). */
export interface Comparison {
  readonly value: Node
  /** A column or a subquery. */
  readonly other: Node
}

const COMPARES = /^(?:==?|<>|!=|[<>]=?|IS|(?:NOT )?BETWEEN)$/

/** The comparisons of a statement with columns and subqueries. */
export const comparisonsOf = (tree: Tree): readonly Comparison[] =>
  tree.all('operation', 'case').flatMap((node) => {
    const [first, ...others] = operandsOf(node)
    if (first === undefined) return []
    const both = (second: Node): readonly Comparison[] => [...pairs(tree, first, second), ...pairs(tree, second, first)]
    if (node.kind === 'case') {
      const isChoice = ({ from }: Node): boolean => tree.keyword(from - 1) === 'WHEN'
      return isChoice(first) ? [] : others.filter(isChoice).flatMap(both)
    }
    const operator = tree.operatorOf(node)
    if (COMPARES.test(operator)) return others.flatMap(both)
    const [right] = others
    if (!operator.endsWith('IN') || right === undefined) return []
    const rows = childrenOf(child(child(right, 'query'), 'values'), 'row')
    if (right.kind === 'subquery' && rows.length === 0) return pairs(tree, first, right)
    return (right.kind === 'list' ? operandsOf(right) : rows).flatMap((item) => pairs(tree, item, first))
  })

const pairs = (tree: Tree, value: Node, other: Node): readonly Comparison[] => {
  const [values, others] = [fieldsOf(tree, value), fieldsOf(tree, other)]
  if (values.length !== others.length) return []
  return others.flatMap((one, at) =>
    one.kind === 'column' || one.kind === 'subquery' ? { value: values[at] as Node, other: one } : [],
  )
}

/** The fields of a row value, or the expression itself. */
const fieldsOf = (tree: Tree, node: Node): readonly Node[] => {
  const whole = unwrapped(node)
  return (whole.kind === 'list' || whole.kind === 'row' ? operandsOf(whole) : [whole]).map((field) => {
    let inner = unwrapped(field)
    while (tree.operatorOf(inner) === 'COLLATE') inner = unwrapped(inner.children[0] as Node)
    return inner
  })
}

/** The tests of one statement copy at most so many of its characters. Further ones are correlated subqueries, so they use no index. */
const COPIED_MAX_CHARS = 512 * 1024

/** Writes expressions that tell whether a column or a subquery has the affinity TEXT. SQLite resolves the names, so no schema is needed. */
export class TextTests {
  readonly #tree: Tree
  #charsLeft = COPIED_MAX_CHARS

  /** @param tree its placeholders must have numbers */
  constructor(tree: Tree) {
    this.#tree = tree
  }

  /**
   * A subquery has the value of its first row, and the affinity of its last SELECT, which never runs. Only TEXT makes `''` less than 0.
   * With its own copy of FROM, the test is a constant, so an index can serve the comparison.
   * @returns undefined for a subquery beyond the limit of copies
   */
  of(operand: Node): string | undefined {
    const tree = this.#tree
    const test = (from: string): string => `SELECT '' UNION ALL SELECT ${tree.slice(operand)} ${from} WHERE 0`
    if (this.#charsLeft < 0) return operand.kind === 'column' ? `(${test('')})<0` : undefined
    const outer = ancestorsOf(operand)
    // A second use of a common table would make SQLite materialize it, and is an error within its own recursion.
    const query = outer
      .flatMap((node) => child(node, 'with') ?? [])
      .reduce((inner, clause) => `${tree.slice(clause)} SELECT(${inner})`, test(this.#fromOf(outer)))
    this.#charsLeft -= query.length
    return `(${query})<0`
  }

  /** The tables whose columns an expression sees first. */
  #fromOf(outer: readonly Node[]): string {
    const tree = this.#tree
    const isNestedJoin = ({ kind }: Node, at: number): boolean => kind === 'table' && outer[at - 1]?.kind === 'table'
    const scope = outer.find((node, at) => /^(?:query|select|values)$/.test(node.kind) || isNestedJoin(node, at))
    const tables = childrenOf(child(child(scope, 'select') ?? scope, 'from') ?? scope, 'table')
    const [first, last] = [tables[0], tables.at(-1)]
    if (first === undefined || last === undefined) return ''
    // Without the statement's WHERE, a partial index could not be used.
    const hints = tables.flatMap(descendants).filter(({ kind }) => kind === 'indexedBy')
    const edits = hints.map((hint) => ({ ...tree.span(hint), text: '' }))
    return `FROM ${applyEdits(tree.sql, edits, tree.span({ from: first.from, end: last.end }))}`
  }
}

/** From the parent to the root. */
const ancestorsOf = (node: Node): readonly Node[] => {
  const outer: Node[] = []
  for (let one = node.parent; one !== undefined; one = one.parent) outer.push(one)
  return outer
}

/** Whether an expression stands in an ORDER BY that allows no such test: that of a compound query, or one that may name a window's result. */
export const isInRigidOrder = (node: Node): boolean => {
  const query = ancestorsOf(node).find(({ kind, parent }) => kind === 'order' && parent?.kind === 'query')?.parent
  const results = childrenOf(child(query, 'select'), 'result').flatMap(descendants)
  return child(query, 'compound') !== undefined || results.some(({ kind }) => kind === 'over')
}
