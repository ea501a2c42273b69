import { quoteIdentifier } from '../identifier.js'
import { numberParameters } from '../parameters.js'
import { child, childrenOf, type Node, operandsOf, unwrapped } from '../syntax/node.js'
import { parse } from '../syntax/parse.js'
import { namedByText } from '../syntax/queries.js'
import { Rewrites, sql, type Template } from '../syntax/rewrites.js'
import type { Tree } from '../syntax/tree.js'
import type { TokenRange } from '../token.js'
import type { Catalog } from './catalog.js'
import { type Conversion, conversionsOf } from './conversions.js'
import type { RealArguments } from './real-arguments.js'
import { Values } from './values.js'

/*
 * rqlited's SQLite turns a REAL into a text of 15 digits. The SQLite of reads takes up to 17, and its binding has no setting for that.
 * So a read hands each such REAL to a function of the reader first.
 */

/** The functions that the connection must have. Each takes a REAL. `printed` also takes a format of `printf` and a position in it. */
export const REAL_FUNCTIONS = {
  text: '_dbcluster_real_text',
  json: '_dbcluster_real_json',
  quote: '_dbcluster_real_quote',
  printed: '_dbcluster_real_printed',
} as const

/** The most that a query and its views may grow to. */
const REWRITTEN_MAX_CHARS = 16 * 1024 * 1024

/**
 * Makes a query turn each REAL into the text that rqlited's SQLite gives. Its columns and parameters stay as they are.
 * @param text a statement that SQLite has compiled under that schema
 * @returns the same text if it needs no change
 * @throws DbClusterError `SQL_TOO_LARGE`
 */
export const withRealTexts = (text: string, args: RealArguments, catalog: Catalog): string =>
  (/^(?:select|with|values)\b/i.test(text) ? rewritten(parse(text), catalog, args) : undefined) ?? text

/** The rewritten query of each view. It lives as long as its catalog. */
const VIEWS = new WeakMap<Tree, string | undefined>()

/** The query of a view, if it needs a change. */
const rewrittenView = (catalog: Catalog, name: string): string | undefined => {
  const view = catalog.view(name)
  if (view === undefined) return undefined
  // A view that reads itself ends here.
  if (!VIEWS.has(view)) VIEWS.set(view, undefined).set(view, rewritten(view, catalog))
  return VIEWS.get(view)
}

type Change = readonly [range: TokenRange, template: Template]

/** @param args none for the query of a view. @returns undefined for no change */
const rewritten = (tree: Tree, catalog: Catalog, args?: RealArguments): string | undefined => {
  const { uses } = numberParameters(tree.sql, tree.tokens, Number.POSITIVE_INFINITY)
  const numbers = new Map(uses.map(({ start, parameter }) => [start, parameter]))
  const numberOf = (node: Node): number => numbers.get(tree.span(node).start) ?? 0
  const reals = new Set(args?.reals)
  const values = new Values(tree, catalog, (node) => reals.has(numberOf(node)))
  const conversions = conversionsOf({ tree, values, catalog, hasPattern: args?.hasPattern === true }).map(changeOf)
  const tables = tree.all('table').filter((table) => child(table, 'objectName') && !tree.commonTableOf(table))
  const views = viewChanges(tree, tables, catalog)
  if (conversions.length === 0 && views.length === 0) return undefined

  const repeated = coveredBy(
    tree,
    conversions.flatMap(([, template]) => repeatedIn(template)),
  )
  const numbered = tree.all('parameter').filter(({ from }) => tree.text(from) === '?' && repeated[from] === 1)
  // A view goes into another query, whose common tables must not hide its tables.
  const unqualified = args ? [] : tables.flatMap((table) => childrenOf(table, 'objectName'))
  const changes = [
    ...numbered.map((node): Change => [node, [`?${numberOf(node)} `]]),
    ...unqualified.flatMap((name): Change[] => (tree.qualifierOf(name) === '' ? [[name, [' main.', name]]] : [])),
    ...views,
    ...conversions,
  ]
  const rewrites = new Rewrites(tree, REWRITTEN_MAX_CHARS)
  const innerFirst = [...changes, ...aliases(tree, values, changes)].sort(
    ([a], [b]) => a.end - b.end || b.from - a.from,
  )
  for (const [range, template] of innerFirst) rewrites.add(range, template)
  return rewrites.text(false)
}

const changeOf = (conversion: Conversion): Change => {
  const { node } = conversion
  const { text, json, quote, printed } = REAL_FUNCTIONS
  // A parameter or a literal is a REAL for sure.
  const ifReal = (then: Template, whole = node): Change =>
    /^(?:parameter|literal)$/.test(node.kind)
      ? [whole, sql`(${then})`]
      : [whole, sql`(iif(typeof${node}='real',${then},${whole}))`]
  switch (conversion.kind) {
    case 'text':
      return ifReal(sql`${text}${node}`)
    case 'json':
      return ifReal(sql`json(${json}${node})`)
    case 'distinctJson':
      return ifReal(sql`iif(typeof(${text}${node})='real',${node},json(${json}${node}))`)
    case 'setJson':
      return ifReal(sql`json(${text}${node})`)
    case 'quote':
      return ifReal(sql`${quote}${node}`, node.parent)
    case 'printed':
      return ifReal(sql`${printed}(${node},${conversion.format},${`${conversion.position}`})`)
    case 'columns': {
      const names = conversion.columns.map((_, at) => `c${at}`)
      const results = names.map((c, at) => (conversion.columns[at] ? `iif(typeof(${c})='real',${text}(${c}),${c})` : c))
      const query = child(node, 'query') as Node
      return [node, sql`(WITH _dbcluster(${names.join()}) AS ${query} SELECT ${results.join()} FROM _dbcluster)`]
    }
  }
}

/** The parts of the query that stand twice or more behind a change, so that a `?` in them needs its number. */
const repeatedIn = (template: Template): readonly TokenRange[] => {
  const ranges = template.filter((part) => typeof part !== 'string')
  return ranges.length > 1 ? ranges : []
}

/** 1 for each token in one of the ranges. */
const coveredBy = (tree: Tree, ranges: readonly TokenRange[]): Uint8Array =>
  ranges.reduce((marks, { from, end }) => marks.fill(1, from, end), new Uint8Array(tree.tokens.length))

/** Replaces each view that needs a change with its query. */
const viewChanges = (tree: Tree, tables: readonly Node[], catalog: Catalog): readonly Change[] => {
  const views = tables.flatMap((table): readonly Change[] => {
    const query = rewrittenView(catalog, tree.nameOf(table))
    if (query === undefined) return []
    const needsAlias = table.parent?.kind !== 'operation' && child(table, 'alias') === undefined
    const alias = needsAlias ? ` AS ${quoteIdentifier(tree.writtenName(table))} ` : ''
    const name = child(table, 'objectName') as Node
    const view: Change = [name, [`(${query})${alias}`]]
    // A subquery takes no NOT INDEXED, and a view ignores it.
    const { end } = child(table, 'alias') ?? name
    const hasHint = tree.keyword(end) === 'NOT' && tree.keyword(end + 1) === 'INDEXED'
    return hasHint ? [view, [{ from: end, end: end + 2 }, []]] : [view]
  })
  // A subquery is in no schema, so `main.view.column` would not find it.
  const inSchema = views.length > 0 ? tree.all('column').filter(({ children }) => children.length === 3) : []
  return [...views, ...inSchema.map((column): Change => [column, [{ from: column.from + 2, end: column.end }]])]
}

/** SQLite names a result column without an alias by its text, with the comments behind it. */
const aliases = (tree: Tree, { positionOf }: Values, changes: readonly Change[]): readonly Change[] => {
  const changed = coveredBy(
    tree,
    changes.map(([range]) => range),
  )
  return namedByText(tree, positionOf).flatMap((result): readonly Change[] => {
    const [value] = operandsOf(result)
    if (!value || unwrapped(value).kind === 'column' || !changed.subarray(result.from, result.end).includes(1))
      return []
    const name = tree.sql.slice(tree.span(result).start, tree.tokens[result.end]?.start).trimEnd()
    return [[result, [result, ` AS ${quoteIdentifier(name)} `]]]
  })
}
