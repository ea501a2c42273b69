import { asciiLower } from '../identifier.js'
import type { Token } from '../token.js'
import { child, childrenOf, descendants, type Node, type NodeKind } from './node.js'
import { Source } from './source.js'

/** One statement with its syntax tree. */
export class Tree extends Source {
  /** The statement, without EXPLAIN. */
  readonly root: Node
  #nodes: readonly Node[] | undefined
  #calls: ReadonlyMap<number, Node> | undefined
  readonly #commonTables = new Map<Node, ReadonlyMap<string, Node>>()

  constructor(sql: string, tokens: readonly Token[], root: Node) {
    super(sql, tokens)
    this.root = root
  }

  /** All nodes in the order of the text, each before its children. */
  get nodes(): readonly Node[] {
    this.#nodes ??= descendants(this.root)
    return this.#nodes
  }

  /** All nodes of these kinds. */
  all(...kinds: readonly NodeKind[]): readonly Node[] {
    return this.nodes.filter(({ kind }) => kinds.includes(kind))
  }

  /**
   * The name of a function, a column, an alias or an object, without quotes and qualifiers. For a statement or a `table`, it is that of
   * its object. Empty if the node has none.
   */
  writtenName(node: Node | undefined): string {
    switch (node?.kind) {
      case undefined:
        return ''
      case 'call':
      case 'columnDefinition':
      case 'commonTable':
        return this.unquoted(node.from)
      case 'alias':
      case 'collation':
      case 'column':
      case 'name':
      case 'now':
      case 'objectName':
      case 'resolution':
      case 'tableOption':
        return this.unquoted(node.end - 1)
      default:
        return this.writtenName(child(node, 'objectName'))
    }
  }

  /** {@link writtenName} in lower case, as SQLite compares names. */
  nameOf(node: Node | undefined): string {
    return asciiLower(this.writtenName(node))
  }

  /** The table before a column, or the schema before an object, in lower case. Empty if there is none. */
  qualifierOf(node: Node | undefined): string {
    return this.nameOf(childrenOf(node, 'name').at(-2))
  }

  /** The operator of an `operation` in upper case, such as `NOT LIKE`. It is `IS` for all forms of that operator. */
  operatorOf({ kind, from, children: [first] }: Node): string {
    if (kind !== 'operation' || first === undefined) return ''
    const at = first.from === from ? first.end : from
    const operator = this.keyword(at) || this.text(at)
    return operator === 'NOT' && at !== from ? `NOT ${this.keyword(at + 1)}` : operator
  }

  /** The function that is called, in lower case, if this token is its name. */
  calledAt(at: number): string {
    this.#calls ??= new Map(this.all('call').map((call) => [call.from, call]))
    return this.nameOf(this.#calls.get(at))
  }

  /** The common table that a `table` stands for, if there is one of its name around it. */
  commonTableOf(table: Node): Node | undefined {
    if (this.qualifierOf(child(table, 'objectName')) !== '') return undefined
    const name = this.nameOf(table)
    for (let outer = table.parent; outer !== undefined; outer = outer.parent) {
      const [first] = outer.children
      const found = first?.kind === 'with' ? this.#commonTablesIn(first).get(name) : undefined
      if (found !== undefined) return found
    }
    return undefined
  }

  #commonTablesIn(clause: Node): ReadonlyMap<string, Node> {
    const known = this.#commonTables.get(clause) ?? new Map(clause.children.map((one) => [this.nameOf(one), one]))
    this.#commonTables.set(clause, known)
    return known
  }
}
