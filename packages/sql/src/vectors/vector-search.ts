import { LIMITS, type SqlArgument } from '@dbcluster/protocol'
import { type BoundPlan, typedArguments } from '../bind.js'
import { type KnownSchema, rowidNameOf } from '../determinism/known-schema.js'
import { Rewrites, sql, type Template } from '../dialect/rewrites.js'
import { withoutRewrites } from '../dialect/stored-form.js'
import { quoteIdentifier, sameName } from '../identifier.js'
import { significantTokens } from '../lexer.js'
import { numberParameters } from '../parameters.js'
import type { StatementPlan } from '../plan.js'
import { refusal } from '../refusals.js'
import { applyEdits } from '../syntax/edits.js'
import { child, descendants, type Node, operandsOf } from '../syntax/node.js'
import { parse } from '../syntax/parse.js'
import type { Tree } from '../syntax/tree.js'
import { indexCallOf, vectorIndexOf } from './vector-index.js'

const EXAMPLE = "write FROM vector_top_k('index', vector32(?), 10) AS nearest JOIN t ON t.rowid = nearest.id"
const FAST: ReadonlyMap<string, string> = new Map([
  ['vector_distance_cos', 'vec_distance_cosine'],
  ['vector_distance_l2', 'vec_distance_l2'],
])

/** Whether {@link withVectorSearch} may change a read. */
const maySearchVectors = ({ sql }: StatementPlan): boolean => /vector_(?:top_k|distance)/i.test(sql)

/** Whether it may need the schema for that. */
export const mayUseVectorIndex = ({ sql }: StatementPlan): boolean => /vector_top_k/i.test(sql)

interface Search {
  readonly tree: Tree
  readonly schema: KnownSchema | undefined
  readonly isForReader: boolean
  /** The value of a string or a parameter. */
  readonly known: (node: Node) => SqlArgument | undefined
}

/**
 * A read in which each `vector_top_k` is an exact search. Its result columns keep their names.
 * @param isForReader whether it may call the distances of sqlite-vec, which private views lack
 * @throws DbClusterError `SQL_ERROR` for a missing index or wrong arguments
 */
export const withVectorSearch = <Given extends BoundPlan>(
  given: Given,
  schema: KnownSchema | undefined,
  isForReader: boolean,
): Given => {
  const { plan } = given
  if (plan.kind !== 'read' || !maySearchVectors(plan)) return given
  const tree = parse(plan.sql)
  const values = typedArguments(plan, given.args)
  const numbers = new Map(plan.parameters.uses.map(({ start, parameter }) => [start, parameter]))
  const numberOf = (node: Node): number => numbers.get(tree.span(node).start) ?? 0
  const known: Search['known'] = (node) => {
    if (node.kind === 'parameter') return values[numberOf(node) - 1]
    return node.kind === 'literal' && tree.type(node.from) === 'string' ? tree.unquoted(node.from) : undefined
  }
  const search = { tree, schema, isForReader, known }
  const rewrites = new Rewrites(tree, 16 * LIMITS.sqlBytes)
  for (const node of tree.nodes.toReversed()) {
    const [name, list] = [tree.nameOf(node), child(node, 'list')]
    if (node.kind === 'parameter') rewrites.add(node, [`?${numberOf(node)} `])
    else if (node.kind === 'table' && list !== undefined && name === 'vector_top_k') {
      const alias = node.parent?.kind === 'operation' || child(node, 'alias') ? '' : ' AS vector_top_k'
      rewrites.add({ from: node.from, end: list.end }, [...nearest(search, node), alias])
      // Applications rely on the order of the rows. It holds if the search is the outer loop.
      const join = node.parent?.children[0] === node ? node.parent.children[1] : undefined
      if (join?.kind === 'join' && /^(?:,|JOIN|INNER)$/i.test(tree.text(join.from)))
        rewrites.add(join, [' CROSS JOIN '])
    } else if (node.kind === 'call' && FAST.has(name)) {
      const [column, vector, third] = operandsOf(node).toSorted((a) => (a.kind === 'column' ? -1 : 1))
      if (column?.kind === 'column' && vector !== undefined && third === undefined)
        rewrites.add(node, fastDistance(search, name, [[column], vector], [node]))
    } else if (node.kind === 'result' && child(node, 'alias') === undefined && rewrites.touches(node))
      rewrites.add(node, [node, ` AS ${quoteIdentifier(tree.slice(node))}`])
  }
  // The text is not planned again, because tenants must not call sqlite-vec themselves.
  const text = rewrites.text(false)
  const parameters = numberParameters(text, significantTokens(text), LIMITS.parameters)
  return { ...given, plan: { ...plan, sql: text, parameters }, args: values.slice(0, parameters.count) }
}

/** sqlite-vec gets only blobs of the right length. All other values, and so all errors, go the plain way. */
const fastDistance = (
  { tree, isForReader }: Search,
  name: string,
  [column, vector]: readonly [Template, Node],
  plain: Template,
): Template => {
  const isConstant = (node: Node): boolean =>
    ['literal', 'parameter'].includes(node.kind) || (node.kind === 'call' && /^vector(?:32)?$/.test(tree.nameOf(node)))
  if (!isForReader || !descendants(vector).every(isConstant)) return plain
  const fits = sql`typeof(${column})='blob' AND length(${column})=nullif(length(vector32(${vector})),0)`
  return sql`(CASE WHEN ${fits} THEN ${FAST.get(name) ?? ''}(${column},vector32(${vector})) ELSE ${plain} END)`
}

const nearest = (search: Search, table: Node): Template => {
  const { tree, schema, known } = search
  const wrong = (why: string): Error => refusal('SQL_ERROR', `vector index(search): ${why}`, EXAMPLE)
  const operands = operandsOf(child(table, 'list'))
  const [first, vector, count] = operands
  if (first === undefined || vector === undefined || count === undefined || operands.length > 3)
    throw wrong(`got ${operands.length} parameters, expected 3`)
  const name = known(first)
  if (typeof name !== 'string') throw wrong('the name of the index must be a string or an argument')
  // The search would take it for a column of its own table.
  if (vector.kind === 'column' || operandsOf(vector).some(({ kind }) => kind === 'column'))
    if (tree.qualifierOf(descendants(vector).find(({ kind }) => kind === 'column')) === '')
      throw wrong('a column as the vector needs the name of its table')
  const definition = schema?.definitions?.find(
    (row) => row.type === 'index' && sameName(row.name, name.replace(/^main\./i, '')),
  )
  const created = definition && parse(withoutRewrites(definition.sql))
  const call = created && indexCallOf(created)
  if (created === undefined || call === undefined) throw wrong(`no such vector index: ${name.slice(0, 64)}`)
  const index = vectorIndexOf(created, call, schema)
  const { key = [] } = schema?.get(index.table) ?? {}
  if (key.length > 1) throw wrong('unsupported for tables without ROWID and composite primary key')
  const id = quoteIdentifier(key[0] ?? rowidNameOf(schema ?? new Map(), index.table))
  const column = quoteIdentifier(created.writtenName(index.column))
  const [condition] = operandsOf(created.all('where')[0])
  const where = `${column} IS NOT NULL${condition === undefined ? '' : ` AND (${unqualified(created, condition)})`}`
  const distance = `vector_distance_${index.metric}`
  const order = fastDistance(search, distance, [[column], vector], sql`${distance}(${column},${vector})`)
  // `*` must give only `id`, so `rowid` exists only where the statement names it.
  const alias = tree.nameOf(child(table, 'alias')) || 'vector_top_k'
  const isOwn = (one: Node): boolean =>
    tree.qualifierOf(one) === alias || (tree.qualifierOf(one) === '' && table.parent?.children.length === 1)
  const hasRowid = tree.all('column').some((one) => tree.nameOf(one) === 'rowid' && isOwn(one))
  const results = `${id} AS id${hasRowid ? `,${id} AS rowid` : ''}`
  // A negative count fails, as in libSQL. LIMIT would give all rows.
  const limit = sql`nullif(max(${count},-1),-1)`
  const from = `${quoteIdentifier(index.table)} AS _dbcluster_vectors`
  return sql`(SELECT ${results} FROM main.${from} WHERE ${where} ORDER BY ${order} NULLS LAST,${id} LIMIT ${limit})`
}

/** The condition of an index without the name of its table, which has an alias in the search. */
const unqualified = (tree: Tree, condition: Node): string => {
  const columns = descendants(condition).filter(({ kind }) => kind === 'column')
  const edits = columns.map((column) => ({ ...tree.span(column), text: ` ${tree.text(column.end - 1)}` }))
  return applyEdits(tree.sql, edits, tree.span(condition))
}
