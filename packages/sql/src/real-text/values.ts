import { affinityOf } from '../affinity.js'
import { asciiLower } from '../identifier.js'
import { child, childrenOf, type Node, operandsOf, unwrapped } from '../syntax/node.js'
import { hasKeyword, isStar, type Position, positionsOf, sharesColumns, tablesOf } from '../syntax/queries.js'
import type { Tree } from '../syntax/tree.js'
import type { Catalog } from './catalog.js'
import { mayHaveTwoTexts } from './real-arguments.js'

/** What is known of an expression's values before the statement runs. */
export interface Value {
  /** https://sqlite.org/datatype3.html#affinity_of_expressions */
  readonly affinity: 'text' | 'other' | 'none'
  /** Whether it may be a REAL that has two texts. */
  readonly mayBeReal: boolean
  /** The collation of a column, which does not pass through a call. `any`: it may not be BINARY. */
  readonly collation?: 'binary' | 'any' | undefined
  readonly isOfVirtualTable?: boolean
}

/** Computed only on demand, because a recursive query has columns that depend on each other. */
type Column = readonly [name: string, value: () => Value]

const NO_REAL: Value = { affinity: 'none', mayBeReal: false }
const ANY: Value = { affinity: 'none', mayBeReal: true }

/** They live as long as their catalog. */
const OF_VIEWS = new WeakMap<Tree, Values>()

const NEVER_REAL =
  /^(?:char|concat(?:_ws)?|count|date(?:time)?|dense_rank|format|glob|group_concat|hex|instr|json(?!b?_extract)\w*|length|like|lower|[lr]?trim|ntile|octet_length|printf|quote|random(?:blob)?|rank|replace|row_number|sign|str(?:ftime|ing_agg)|substr(?:ing)?|time(?:diff)?|typeof|unhex|unicode|upper)$/
const GIVES_OPERAND =
  /^(?:coalesce|i?if|ifnull|lag|lead|likelihood|(?:un)?likely|max|min|nullif|(?:first|last|nth)_value)$/

/** Resolves the names of one query as SQLite does, and finds what its expressions may give. */
export class Values {
  readonly positionOf: (node: Node) => Position
  readonly #tree: Tree
  readonly #catalog: Catalog
  readonly #isReal: (parameter: Node) => boolean
  readonly #values = new Map<Node, Value>()
  readonly #columns = new Map<Node, readonly Column[]>()

  /** @param isReal whether an argument is a REAL with two texts */
  constructor(tree: Tree, catalog: Catalog, isReal: (parameter: Node) => boolean = () => false) {
    this.#tree = tree
    this.#catalog = catalog
    this.#isReal = isReal
    this.positionOf = positionsOf(tree)
  }

  of(node: Node): Value {
    let value = this.#values.get(node)
    if (value === undefined) {
      // A column of a recursive query may depend on itself.
      this.#values.set(node, ANY)
      value = this.#compute(node)
      this.#values.set(node, value)
    }
    return value
  }

  /** The fields of a row value, the columns of a subquery, or the expression itself. */
  fieldsOf(node: Node): readonly Value[] {
    const inner = unwrapped(node)
    if (inner.kind === 'list') return operandsOf(inner).map((field) => this.of(field))
    if (inner.kind !== 'subquery' || this.#tree.keyword(inner.from) === 'EXISTS') return [this.of(inner)]
    return this.#columnsOf(child(inner, 'query') as Node).map(([, value]) => ({ ...value(), collation: undefined }))
  }

  #compute(node: Node): Value {
    const tree = this.#tree
    const operands = operandsOf(node)
    const first = (): Value => this.of(operands[0] as Node)
    const oneOf = (nodes: readonly Node[]): Value => (nodes.some((one) => this.of(one).mayBeReal) ? ANY : NO_REAL)
    switch (node.kind) {
      case 'column':
        return this.#resolve(node)
      case 'parentheses':
        return first()
      case 'parameter':
        return this.#isReal(node) ? ANY : NO_REAL
      case 'literal':
        return tree.type(node.from) === 'number' && isLongLiteral(tree.text(node.from)) ? ANY : NO_REAL
      case 'subquery':
        return tree.keyword(node.from) === 'EXISTS' ? NO_REAL : (this.fieldsOf(node)[0] ?? NO_REAL)
      case 'case':
        return oneOf(operands.filter(({ from }) => /^(?:THEN|ELSE)$/.test(tree.keyword(from - 1))))
      case 'cast': {
        const type = child(node, 'type')
        const affinity = affinityOf(type ? tree.slice(type) : '')
        const { collation } = first()
        const mayBeReal = affinity === 'real' || affinity === 'numeric'
        return { affinity: affinity === 'text' ? 'text' : 'other', mayBeReal, collation }
      }
      case 'call':
        if (NEVER_REAL.test(tree.nameOf(node))) return NO_REAL
        return GIVES_OPERAND.test(tree.nameOf(node)) ? oneOf(operands) : ANY
      case 'operation': {
        const operator = tree.operatorOf(node)
        if (operator === 'COLLATE') return { ...first(), collation: undefined }
        if (operator === '+' && operands.length === 1) return { ...first(), affinity: 'none' }
        if (operator === '-' && operands.length === 1 && tree.type(node.from + 1) === 'number') return oneOf(operands)
        return /^(?:[-+*/%]|->>)$/.test(operator) ? ANY : NO_REAL
      }
      default:
        return NO_REAL
    }
  }

  /** The tables of the nearest SELECT come first, then its aliases, and then the SELECT around it. */
  #resolve(column: Node): Value {
    const tree = this.#tree
    const [name, qualifier] = [tree.nameOf(column), tree.qualifierOf(column)]
    let at: Position | undefined = this.positionOf(column)
    // A subquery in FROM does not see the tables beside it.
    for (let isSeen = true; at !== undefined; isSeen = at.query.role !== 'table', at = at.query.parent) {
      if (!isSeen || at.core === undefined) continue
      for (const core of at.clause === 'order' ? childrenOf(at.core.parent, 'select') : [at.core]) {
        const found = this.#columnsIn(core, qualifier).find(([one]) => one === name)
        if (found !== undefined) return found[1]()
        const results = qualifier === '' && at.clause !== 'result' ? childrenOf(core, 'result') : []
        const [aliased] = operandsOf(results.find((result) => tree.nameOf(child(result, 'alias')) === name))
        if (aliased !== undefined) return this.of(aliased)
      }
    }
    // It is a rowid, or a text in double quotes.
    return NO_REAL
  }

  /** The columns of a SELECT's tables. @param qualifier the alias of a table, or of a join in parentheses; empty for all */
  #columnsIn(core: Node, qualifier: string): readonly Column[] {
    const tree = this.#tree
    const isNamed = ({ alias, node }: { alias: string; node: Node }): boolean =>
      qualifier === '' || alias === qualifier || tree.nameOf(child(node.parent, 'alias')) === qualifier
    return tablesOf(tree, core).flatMap((table) => (isNamed(table) ? this.#columnsOf(table.node) : []))
  }

  /** The columns of a `table`, a `commonTable` or a `query`. */
  #columnsOf(node: Node): readonly Column[] {
    let columns = this.#columns.get(node)
    if (columns === undefined) {
      // SQLite does not check a common table that the query does not use, so it may read itself.
      this.#columns.set(node, [])
      columns = node.kind === 'query' ? this.#resultsOf(node) : this.#columnsOfTable(node)
      this.#columns.set(node, columns)
    }
    return columns
  }

  #columnsOfTable(table: Node): readonly Column[] {
    const tree = this.#tree
    const query = child(table, 'query')
    if (query !== undefined) {
      const names = childrenOf(child(table, 'names'), 'name')
      return this.#columnsOf(query).map(([name, value], at) => [tree.nameOf(names[at]) || name, value])
    }
    const common = tree.commonTableOf(table)
    if (common !== undefined) return this.#columnsOf(common)
    const view = this.#catalog.view(tree.nameOf(table))
    if (view !== undefined) {
      if (!OF_VIEWS.has(view)) OF_VIEWS.set(view, new Values(view, this.#catalog))
      return (OF_VIEWS.get(view) as Values).#columnsOf(view.root)
    }
    const { columns, isVirtual, collated } = this.#catalog.table(tree.nameOf(table))
    return columns.map(([name, type]) => {
      const isText = affinityOf(type) === 'text'
      const collation = collated.includes(name) ? 'any' : 'binary'
      return [
        name,
        () => ({ affinity: isText ? 'text' : 'other', mayBeReal: !isText, collation, isOfVirtualTable: isVirtual }),
      ]
    })
  }

  /** A query has the names of its first SELECT. Only the later ones can read the query itself. */
  #resultsOf(query: Node): readonly Column[] {
    const cores = childrenOf(query, 'select', 'values').flatMap((core) =>
      core.kind === 'values' ? core.children : core,
    )
    let all: readonly (readonly Column[])[] | undefined
    return this.#resultsOfCore(cores[0] as Node).map(([name], at) => [
      name,
      () => {
        all ??= cores.map((core) => this.#resultsOfCore(core))
        return merged(all.map((columns) => columns[at]?.[1]() ?? ANY))
      },
    ])
  }

  #resultsOfCore(core: Node): readonly Column[] {
    const tree = this.#tree
    const resultOf = (node: Node) => (): Value =>
      hasKeyword(tree, node, 'COLLATE') ? { ...this.of(node), collation: 'any' } : this.of(node)
    if (core.kind === 'row') return operandsOf(core).map((node, at) => [`column${at + 1}`, resultOf(node)])
    return childrenOf(core, 'result').flatMap((result): readonly Column[] => {
      if (isStar(result)) return this.#star(core, tree.nameOf(child(result, 'name')))
      const node = operandsOf(result)[0] as Node
      const named = child(result, 'alias') ?? (unwrapped(node).kind === 'column' ? unwrapped(node) : undefined)
      return [[named ? tree.nameOf(named) : asciiLower(tree.slice(node)), resultOf(node)]]
    })
  }

  /** USING and NATURAL make one column of two. */
  #star(core: Node, qualifier: string): readonly Column[] {
    const columns = this.#columnsIn(core, qualifier)
    const joins = child(core, 'from')?.children.flatMap((node) => [node, ...childrenOf(node, 'on')]) ?? []
    if (!joins.some((node) => sharesColumns(this.#tree, node))) return columns
    return columns.filter(([name], at) => columns.findIndex(([other]) => other === name) === at)
  }
}

/** A column of a query. SQLite leaves its affinity undefined if the SELECTs differ in it. */
const merged = (values: readonly Value[]): Value => ({
  affinity: (['other', 'text'] as const).find((one) => values.some(({ affinity }) => affinity === one)) ?? 'none',
  mayBeReal: values.some(({ mayBeReal }) => mayBeReal),
  collation: values.some(({ collation }) => collation === 'any') ? 'any' : 'binary',
  isOfVirtualTable: values.some(({ isOfVirtualTable }) => isOfVirtualTable),
})

/** An integer beyond 64 bits is a REAL. */
const isLongLiteral = (written: string): boolean => {
  const text = written.replaceAll('_', '')
  const isInteger = /^0x/i.test(text) || (/^\d+$/.test(text) && BigInt(text) < 2n ** 63n)
  return !isInteger && mayHaveTwoTexts(Number(text))
}
