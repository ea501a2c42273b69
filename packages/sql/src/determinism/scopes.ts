import { child, childrenOf, descendants, type Node } from '../syntax/node.js'
import { tryParse } from '../syntax/parse.js'
import { type Position, positionsOf, type Query, type TableUse, tablesOf } from '../syntax/queries.js'
import { Source } from '../syntax/source.js'
import type { Tree } from '../syntax/tree.js'
import type { TokenRange } from '../token.js'
import { isView, type KnownSchema, viewText } from './known-schema.js'

const JSON_COLUMNS = ['key', 'value', 'type', 'atom', 'id', 'parent', 'fullkey', 'path']
/** Stands for the columns of a table that are not known. */
const ANY_NAME = '*'

/** Which tables the parts of one statement read, and what its names refer to. */
export class Scopes {
  readonly tree: Tree
  readonly schema: KnownSchema
  readonly positionOf: (node: Node) => Position
  /** The common tables, by name. */
  readonly #common: ReadonlyMap<string, Node>
  readonly #tables = new Map<Node, readonly TableUse[]>()
  readonly #columns = new Map<Node, ReadonlySet<string>>()
  readonly #aliases = new Map<Node, ReadonlySet<string>>()
  readonly #correlated = new Map<Query, boolean>()

  constructor(tree: Tree, schema: KnownSchema) {
    this.tree = tree
    this.schema = schema
    this.positionOf = positionsOf(tree)
    this.#common = new Map(tree.all('commonTable').map((table) => [tree.nameOf(table), table]))
  }

  /** The tables of a core. The table that it writes comes first. */
  tablesOf(core: Node): readonly TableUse[] {
    return remembered(this.#tables, core, () => tablesOf(this.tree, core))
  }

  /** Whether the rows of a table come from a query, and so have no key. */
  isQuery({ name, node }: TableUse): boolean {
    const isCommon = node.kind === 'table' && this.tree.commonTableOf(node) !== undefined
    return name === '' || isCommon || isView(this.schema, name)
  }

  /** Whether a subquery, common table or view may have a column with this name in lower case. */
  mayReturn({ name, node }: TableUse, column: string): boolean {
    const common = this.tree.commonTableOf(node)
    const view = common === undefined && name !== '' ? tryParse(viewText(this.schema, name) ?? '') : undefined
    const [tree, owner] = view === undefined ? [this.tree, common ?? node] : [view, view.root]
    const results = childrenOf(child(child(owner, 'query'), 'select'), 'result').map(({ children }) => children.at(-1))
    return (child(owner, 'names')?.children ?? results).some((one) => tree.nameOf(one) === column)
  }

  /** The aliases of a core's result columns, in lower case. */
  aliasesOf(core: Node): ReadonlySet<string> {
    const aliases = (): readonly Node[] => childrenOf(core, 'result').flatMap((result) => child(result, 'alias') ?? [])
    return remembered(this.#aliases, core, () => new Set(aliases().map((alias) => this.tree.nameOf(alias))))
  }

  /** Whether a subquery uses a column of a query around it. SQLite then evaluates it for each row, and otherwise once. */
  isCorrelated(query: Query): boolean {
    const isOuter = (node: Node): boolean => node.kind === 'column' && (this.ownerOf(node) ?? query).depth < query.depth
    return remembered(this.#correlated, query, () => descendants(query.node).some(isOuter))
  }

  /** The innermost query that has a column, or the table that qualifies it. */
  ownerOf(column: Node): Query | undefined {
    const { tree } = this
    const [name, qualifier] = [tree.nameOf(column), tree.qualifierOf(column)]
    if (/^(?:TRUE|FALSE)$/.test(tree.keyword(column.from))) return undefined
    const has = ({ core, clause }: Position): boolean => {
      if (core === undefined) return false
      if (qualifier === 'excluded' && core.kind === 'upsert') return true
      if (qualifier !== '') return this.tablesOf(core).some(({ alias }) => alias === qualifier)
      const columns = this.#columnsOf(core)
      return columns.has(name) || columns.has(ANY_NAME) || (clause !== 'result' && this.aliasesOf(core).has(name))
    }
    let position: Position | undefined = this.positionOf(column)
    while (position !== undefined && !has(position)) position = position.query.parent
    return position?.query
  }

  /** Names that a core's tables may have as columns. For a query, these are all names that it mentions or may select. */
  #columnsOf(core: Node): ReadonlySet<string> {
    return remembered(this.#columns, core, () => {
      const columns = new Set<string>()
      const pending = new Set<string>()
      const mention = (source: Source, { from, end }: TokenRange = { from: 0, end: source.tokens.length }): void => {
        for (let at = from; at < end; at++) {
          columns.add(source.name(at))
          pending.add(source.name(at))
        }
      }
      for (const { name, node } of this.tablesOf(core)) {
        if (name === '') mention(this.tree, child(node, 'query'))
        else pending.add(name)
      }
      for (const name of pending) {
        const common = this.#common.get(name)
        const view = common === undefined && name !== '' ? viewText(this.schema, name) : undefined
        if (common !== undefined) mention(this.tree, child(common, 'names') ?? child(common, 'query'))
        else if (view !== undefined) mention(new Source(view))
        else for (const column of this.#storedColumns(name)) columns.add(column)
      }
      return columns
    })
  }

  #storedColumns(name: string): readonly string[] {
    if (name === 'json_each' || name === 'json_tree') return JSON_COLUMNS
    const columns = this.schema.get(name)?.columns
    if (columns === undefined) return []
    return columns.length === 0 ? [ANY_NAME] : [...columns, 'rowid', 'oid', '_rowid_']
  }
}

const remembered = <Key, Value>(known: Map<Key, Value>, key: Key, find: () => Value): Value => {
  const value = known.get(key) ?? find()
  known.set(key, value)
  return value
}
