import { memoized } from '@dbcluster/base/portable'
import type { SqlArgs } from '@dbcluster/protocol'
import { asciiLower } from '../identifier.js'
import type { StatementPlan } from '../plan.js'
import { type Node, operandsOf, unwrapped } from '../syntax/node.js'
import { tryParse } from '../syntax/parse.js'
import { nowFormOf } from './now.js'
import { originalDefinition } from './original-definition.js'
import { TIME_FUNCTIONS, TIME_KEYWORDS } from './volatile-names.js'

/** A statement whose views are longer than this counts as using the time, because parsing them would hold the event loop. */
const VIEWS_MAX_CHARS = 64 * 1024

/** What the text of a statement or view shows. */
interface TimeUse {
  /** It has `CURRENT_DATE` or its like, or a time function without a time value. */
  readonly isCertain: boolean
  readonly hasFunction: boolean
  /** It has a value such as `'now'`, which may reach a time function through any expression. */
  readonly hasNow: boolean
  /** All that may name a view, in lower case. */
  readonly names: ReadonlySet<string>
}

/** A query over many databases asks once for each database. */
const ownUseOf = memoized(({ sql }: StatementPlan) => timeUseOf(sql))

/**
 * Whether the result of a read may change with the time alone. In doubt, it says yes. It does not see the text `'now'` in a row.
 * @param views the stored definition of each view, by its name. @default none
 */
export const usesTime = (
  { plan, args = [] }: { readonly plan: StatementPlan; readonly args?: SqlArgs | undefined },
  views: Iterable<readonly [name: string, sql: string]> = [],
): boolean => {
  const unvisited = new Map(Array.from(views, ([name, sql]) => [asciiLower(name), sql]))
  const uses = [ownUseOf(plan)]
  let chars = 0
  // The loop also meets the views that it adds.
  for (const { names } of uses) {
    for (const name of unvisited.size === 0 ? [] : names) {
      const sql = unvisited.get(name)
      if (sql === undefined) continue
      unvisited.delete(name)
      chars += sql.length
      if (chars > VIEWS_MAX_CHARS) return true
      uses.push(timeUseOf(originalDefinition(sql)))
    }
  }
  const any = (fact: 'isCertain' | 'hasFunction' | 'hasNow'): boolean => uses.some((use) => use[fact])
  return any('isCertain') || (any('hasFunction') && (any('hasNow') || Object.values(args).some(meansNow)))
}

const meansNow = (value: unknown): boolean => typeof value === 'string' && nowFormOf(value) !== undefined

const timeUseOf = (sql: string): TimeUse => {
  const tree = tryParse(sql)
  if (tree === undefined) return { isCertain: true, hasFunction: false, hasNow: false, names: new Set() }
  let [isCertain, hasFunction] = [tree.all('now').length > 0, false]
  /** `'subsec'` as a modifier does not mean now. */
  const modifiers = new Set<Node>()
  for (const call of tree.all('call')) {
    const [name, operands] = [tree.nameOf(call), operandsOf(call)]
    const known = TIME_FUNCTIONS.get(name)
    isCertain ||= TIME_KEYWORDS.has(name) || operands.length === known?.nowAtCount
    hasFunction ||= known !== undefined
    for (const [at, operand] of operands.entries())
      if (known?.timeValues.includes(at) === false) modifiers.add(unwrapped(operand))
  }
  // SQLite takes `"now"` for a text if no column has that name.
  const isValue = (node: Node): boolean => node.kind === 'literal' || tree.text(node.from).startsWith('"')
  const hasNow = tree
    .all('literal', 'column')
    .some((node) => isValue(node) && !modifiers.has(node) && meansNow(tree.unquoted(node.from)))
  return { isCertain, hasFunction, hasNow, names: new Set(tree.tokens.map((_, at) => asciiLower(tree.unquoted(at)))) }
}
