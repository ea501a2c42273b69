import type { SqlArgument } from '@dbcluster/protocol'
import { type KnownSchema, rowidNameOf } from '../determinism/known-schema.js'
import { quoteIdentifier, sameName } from '../identifier.js'
import { refusal } from '../refusals.js'
import { applyEdits } from '../syntax/edits.js'
import { child, descendants, type Node, operandsOf } from '../syntax/node.js'
import { parse } from '../syntax/parse.js'
import { sql, type Template } from '../syntax/rewrites.js'
import { withoutRewrites } from '../syntax/stored-form.js'
import type { Tree } from '../syntax/tree.js'
import { indexCallOf, vectorIndexOf } from './vector-index.js'

const EXAMPLE = "write FROM vector_top_k('index', vector32(?), 10) AS nearest JOIN t ON t.rowid = nearest.id"

/** The functions of sqlite-vec, by the function of libSQL that they stand for. */
export const FAST_DISTANCES: ReadonlyMap<string, string> = new Map([
  ['vector_distance_cos', 'vec_distance_cosine'],
  ['vector_distance_l2', 'vec_distance_l2'],
])

/** A read that compares vectors. */
export interface Search {
  readonly tree: Tree
  readonly schema: KnownSchema | undefined
  readonly isForReader: boolean
  /** The value of a string or a parameter. */
  readonly known: (node: Node) => SqlArgument | undefined
}

/** Whether a vector is the same for all rows, and names nothing. */
export const isConstantVector = (tree: Tree, vector: Node): boolean =>
  descendants(vector).every(
    (node) =>
      ['literal', 'parameter'].includes(node.kind) ||
      (node.kind === 'call' && /^vector(?:32)?$/.test(tree.nameOf(node))),
  )

/**
 * sqlite-vec gets only blobs of the right length. All other values, and so all errors, go the plain way.
 * @param bytes the result of `vector32()`, which must not be computed for each row
 */
export const fastDistance = (
  name: string,
  [column, bytes]: readonly [Template, Template],
  plain: Template,
): Template => {
  const fits = sql`typeof(${column})='blob' AND length(${column})=nullif(length(${bytes}),0)`
  return sql`(CASE WHEN ${fits} THEN ${FAST_DISTANCES.get(name) ?? ''}(${column},${bytes}) ELSE ${plain} END)`
}

/**
 * The subquery for a `vector_top_k`. It has the one column `id`, and the nearest row first.
 * @throws DbClusterError `SQL_ERROR` for a missing index or wrong arguments
 */
export const nearestRows = (search: Search, table: Node): Template => {
  const { tree, isForReader } = search
  const operands = operandsOf(child(table, 'list'))
  const [first, vector, count] = operands
  if (first === undefined || vector === undefined || count === undefined || operands.length > 3)
    throw wrong(`got ${operands.length} parameters, expected 3`)
  const { id, column, distance, rows } = indexedRows(search, first)
  const orderBy = (given: Template, bytes: Template): Template => {
    const plain = sql`${distance}(${column},${given})`
    return sql`ORDER BY ${isForReader ? fastDistance(distance, [[column], bytes], plain) : plain} NULLS LAST,${id}`
  }
  // A negative count fails, as in libSQL. LIMIT would give all rows.
  const limit = sql`nullif(max(${count},-1),-1)`
  const isFixedCount = !descendants(count).some(({ kind }) => kind === 'column')
  if (isFixedCount && isConstantVector(tree, vector))
    return sql`(SELECT ${id} AS id FROM ${rows} ${orderBy(sql`${vector}`, sql`vector32(${vector})`)} LIMIT ${limit})`
  // A subquery in FROM cannot see the table beside it, so the names in the arguments keep their meaning.
  const counted = isFixedCount ? [] : sql`,${limit} AS _dbcluster_count`
  const from = sql`FROM (SELECT vector32(${vector}) AS _dbcluster_query${counted}) CROSS JOIN ${rows}`
  const order = orderBy(['_dbcluster_query'], ['_dbcluster_query'])
  if (isFixedCount) return sql`(SELECT ${id} AS id ${from} ${order} LIMIT ${limit})`
  // LIMIT takes no column.
  const ranked = sql`SELECT ${id} AS id,row_number()OVER(${order}) AS n,_dbcluster_count AS k ${from}`
  return sql`(SELECT id FROM (${ranked}) WHERE n<=ifnull(k+0,(SELECT 0 LIMIT NULL)) ORDER BY n)`
}

const wrong = (why: string): Error => refusal('SQL_ERROR', `vector index(search): ${why}`, EXAMPLE)

/** The parts of a search that its index decides, as SQL. `rows` is a table with its WHERE. */
const indexedRows = (
  { schema, known }: Search,
  named: Node,
): Readonly<Record<'id' | 'column' | 'distance' | 'rows', string>> => {
  const name = known(named)
  if (typeof name !== 'string') throw wrong('the name of the index must be a string or an argument')
  const definition = schema?.definitions?.find(
    (row) => row.type === 'index' && sameName(row.name, name.replace(/^main\./i, '')),
  )
  const created = definition && parse(withoutRewrites(definition.sql))
  const call = created && indexCallOf(created)
  if (created === undefined || call === undefined) throw wrong(`no such vector index: ${name.slice(0, 64)}`)
  const index = vectorIndexOf(created, call, schema)
  const { key = [] } = schema?.get(index.table) ?? {}
  if (key.length > 1) throw wrong('unsupported for tables without ROWID and composite primary key')
  const own = (column: string): string => `_dbcluster_vectors.${quoteIdentifier(column)}`
  const column = own(created.writtenName(index.column))
  const [condition] = operandsOf(created.all('where')[0])
  const where = `${column} IS NOT NULL${condition === undefined ? '' : ` AND (${unqualified(created, condition)})`}`
  return {
    id: own(key[0] ?? rowidNameOf(schema ?? new Map(), index.table)),
    column,
    distance: `vector_distance_${index.metric}`,
    rows: `main.${quoteIdentifier(index.table)} AS _dbcluster_vectors WHERE ${where}`,
  }
}

/** The condition of an index without the name of its table, which has an alias in the search. */
const unqualified = (tree: Tree, condition: Node): string => {
  const columns = descendants(condition).filter(({ kind }) => kind === 'column')
  const edits = columns.map((column) => ({ ...tree.span(column), text: ` ${tree.text(column.end - 1)}` }))
  return applyEdits(tree.sql, edits, tree.span(condition))
}
