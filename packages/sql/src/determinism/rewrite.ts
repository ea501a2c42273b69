import { fromHex } from '@exodus/bytes/hex.js'
import { asciiLower, quoteIdentifier } from '../identifier.js'
import { refusal } from '../refusals.js'
import { applyEdits, type Edit, insertion } from '../syntax/edits.js'
import { type Node, operandsOf, unwrapped, walk } from '../syntax/node.js'
import type { Tree } from '../syntax/tree.js'
import { guardedTime } from './guards.js'
import { type NowForm, nowFormOf } from './now.js'
import type { Policy } from './policy.js'
import {
  CONNECTION_FUNCTIONS,
  RANDOM_FUNCTIONS,
  REPLICA_FUNCTIONS,
  SCHEMA_PRAGMA_FUNCTIONS,
  TIME_FUNCTIONS,
  TIME_KEYWORDS,
  UUID_FUNCTIONS,
} from './volatile-names.js'

/** Calls within calls that are followed; SQLite's own bound on expressions is 1000. */
const DEPTH_MAX = 100
/** Each time value that is looked at when it runs is written twice, so these within each other double the text. */
const LATE_DEPTH_MAX = 3

/** How deep the position is, and whether it is a second copy of what was written before. */
interface Nesting {
  readonly depth: number
  readonly late: number
  readonly again: boolean
}

const TOP: Nesting = { depth: 0, late: 0, again: false }

/**
 * The text of a node with each non-deterministic construct in it as the policy says. Everything else, comments and placeholders
 * included, stays as it is and where it is.
 * @param named result columns that SQLite names by their text. A changed column gets that name as an alias
 * @throws DbClusterError what the policy refuses with; `NONDETERMINISTIC_SQL` for calls nested too deep
 */
export const rewrite = (tree: Tree, policy: Policy, node: Node = tree.root, named: readonly Node[] = []): string =>
  new Rewriter(tree, policy).text(node, TOP, named)

class Rewriter {
  readonly #tree: Tree
  readonly #policy: Policy

  constructor(tree: Tree, policy: Policy) {
    this.#tree = tree
    this.#policy = policy
  }

  text(root: Node, nesting: Nesting, named: readonly Node[] = []): string {
    const tree = this.#tree
    const edits: Edit[] = []
    const changed = new Set<Node>()
    walk(root, (node) => {
      // SQLite compares a conflict target with an index as it is written, and keeps it deterministic itself.
      if (node.kind === 'indexKey' && node.parent?.kind === 'upsert') return 'skip'
      const text = this.#replacement(node, nesting)
      if (text === undefined) return undefined
      const range = node.kind === 'call' ? { from: node.from, end: tree.close(node.from + 1) + 1 } : node
      if (text === tree.slice(range)) return 'skip'
      edits.push({ ...tree.span(range), text })
      for (let outer = node.parent; outer !== undefined && !changed.has(outer); outer = outer.parent) changed.add(outer)
      return 'skip'
    })
    for (const column of named.filter((one) => changed.has(one))) {
      const alias = ` AS ${quoteIdentifier(tree.slice(column))}`
      edits.push(insertion(tree.span(column).end, this.#policy.added?.(alias) ?? alias))
    }
    return applyEdits(tree.sql, edits, tree.span(root))
  }

  /** Undefined if the node itself stays. */
  #replacement(node: Node, nesting: Nesting): string | undefined {
    switch (node.kind) {
      case 'parameter':
        return nesting.again ? this.#policy.parameterAgain(node.from) : undefined
      case 'now':
        return this.#policy.now(this.#tree.nameOf(node), this.#offsetOf(node))
      case 'call':
        return this.#call(node, nesting)
      case 'table':
        return this.#checkTable(node)
      default:
        return undefined
    }
  }

  #checkTable(table: Node): undefined {
    const tree = this.#tree
    const name = tree.nameOf(table)
    if (!name.startsWith('pragma_') || SCHEMA_PRAGMA_FUNCTIONS.has(name)) return
    if (tree.commonTableOf(table) === undefined && !countsOrphans(tree, table))
      this.#policy.replica(name, this.#offsetOf(table))
  }

  #call(call: Node, nesting: Nesting): string | undefined {
    const name = this.#tree.nameOf(call)
    const offset = this.#offsetOf(call)
    if (CONNECTION_FUNCTIONS.has(name)) this.#policy.connection(name, call.from, offset)
    if (REPLICA_FUNCTIONS.has(name)) this.#policy.replica(`${name}()`, offset)
    if (TIME_KEYWORDS.has(name)) return this.#policy.now(name, offset)
    if (RANDOM_FUNCTIONS.has(name)) return this.#random(call, name, nesting)
    if (!TIME_FUNCTIONS.has(name)) return undefined
    if (nesting.depth < DEPTH_MAX) return this.#timeCall(call, name, { ...nesting, depth: nesting.depth + 1 })
    throw refusal('NONDETERMINISTIC_SQL', 'calls are nested too deep', 'compute the value before', offset)
  }

  #random(call: Node, name: string, nesting: Nesting): string {
    const offset = this.#offsetOf(call)
    if (name === 'random') return this.#policy.random(call.from, offset)
    if (UUID_FUNCTIONS.has(name)) return this.#policy.uuid(call.from, offset, name)
    const [size] = operandsOf(call)
    const blob = this.#policy.randomBlob(call.from, size && this.#integer(size), offset)
    // The placeholder stays, so that the parameters behind it keep their numbers.
    return size?.kind === 'parameter' ? `coalesce(${blob},${this.text(size, nesting)})` : blob
  }

  #integer(node: Node): number | undefined {
    if (node.kind === 'parameter') return this.#policy.parameterInteger(node.from)
    const text = this.#tree.slice(node)
    return /^\d{1,9}$/.test(text) ? Number(text) : undefined
  }

  #timeCall(call: Node, name: string, nesting: Nesting): string {
    const tree = this.#tree
    const { timeValues = [], nowAtCount } = TIME_FUNCTIONS.get(name) ?? {}
    const args = operandsOf(call)
    const edits = args.map((arg, index) => ({
      ...tree.span(arg),
      text: timeValues.includes(index) ? this.#timeValue(arg, nesting) : this.text(arg, nesting),
    }))
    const more: string[] = []
    const isSubsec = args.some((arg, index) => timeValues.includes(index) && this.#surely(unwrapped(arg)) === 'subsec')
    // At the end, since some modifiers must be the first; the difference of two times has its fraction anyway.
    if (isSubsec && name !== 'timediff') more.push("'subsec'")
    if (args.length + more.length === nowAtCount) more.push(this.#policy.now('now', this.#offsetOf(call)))
    const list = more.map((text, index) => (index + args.length === 0 ? text : `, ${text}`)).join('')
    const added = list === '' ? '' : (this.#policy.added?.(list) ?? list)
    if (args.length === 0) return `${tree.text(call.from)}(${added})`
    const span = tree.span({ from: call.from, end: tree.close(call.from + 1) + 1 })
    return applyEdits(tree.sql, [...edits, insertion(span.end - 1, added)], span)
  }

  #timeValue(arg: Node, nesting: Nesting): string {
    const bare = unwrapped(arg)
    const offset = this.#offsetOf(bare)
    const surely = this.#surely(bare)
    if (surely === 'never') return this.text(arg, nesting)
    if (surely !== 'perhaps') {
      const now = this.#policy.now('now', offset)
      // The placeholder stays, so that the parameters behind it keep their numbers.
      return bare.kind === 'parameter' ? `coalesce(${now},${this.text(bare, nesting)})` : now
    }
    const late = this.#policy.lateNow()
    if (late === undefined) return this.text(arg, nesting)
    if (nesting.late >= LATE_DEPTH_MAX) {
      throw refusal('NONDETERMINISTIC_SQL', 'time functions are nested too deep', 'compute the value before', offset)
    }
    const inner = { ...nesting, late: nesting.late + 1 }
    return guardedTime(this.text(arg, inner), late, this.text(arg, { ...inner, again: true }))
  }

  /** What a time value is, as far as its text tells. */
  #surely(node: Node): NowForm | 'never' | 'perhaps' {
    const tree = this.#tree
    const { from, end } = node
    switch (node.kind) {
      case 'literal':
        return nowFormOf(tree.type(from) === 'blob' ? bytesOf(tree.text(from)) : tree.unquoted(from)) ?? 'never'
      case 'parameter':
        return this.#policy.parameterForm(from) ?? 'never'
      case 'now':
        return 'never'
      case 'column': {
        // A text in double quotes where no column has the name; where nothing can be decided later, it is taken for one.
        const isText = end - from === 1 && tree.text(from).startsWith('"') && this.#policy.lateNow() === undefined
        return (isText ? nowFormOf(tree.unquoted(from)) : undefined) ?? 'perhaps'
      }
      case 'call': {
        // Times never print as "now"; a format may.
        const name = tree.nameOf(node)
        return name !== 'strftime' && TIME_FUNCTIONS.has(name) ? 'never' : 'perhaps'
      }
      default:
        return end - from === 2 && /^[-+]$/.test(tree.text(from)) && tree.type(from + 1) === 'number'
          ? 'never'
          : 'perhaps'
    }
  }

  #offsetOf(node: Node): number {
    return this.#tree.span(node).start
  }
}

const COUNT_OF_ORPHANS = ['(', 'select', 'count', '(', '*', ')', 'from', 'pragma_foreign_key_check']

/**
 * Only the order of that function's rows differs between replicas, so a write may count them with exactly this subquery. One token in
 * parentheses may name a table.
 */
const countsOrphans = (tree: Tree, { from }: Node): boolean => {
  const rest = tree.text(from + 1) === '(' && tree.text(from + 3) === ')' ? from + 4 : from + 1
  const start = from + 1 - COUNT_OF_ORPHANS.length
  return tree.text(rest) === ')' && COUNT_OF_ORPHANS.every((text, at) => asciiLower(tree.text(start + at)) === text)
}

/** The first 16 bytes of a literal. */
const bytesOf = (blob: string): Uint8Array => fromHex(blob.slice(2, -1).slice(0, 32))
