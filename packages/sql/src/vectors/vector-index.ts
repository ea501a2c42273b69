import { VECTOR_DIMENSIONS_MAX } from '@dbcluster/base/portable'
import type { KnownSchema } from '../determinism/known-schema.js'
import { refusal } from '../refusals.js'
import { child, type Node, operandsOf } from '../syntax/node.js'
import { tryParse } from '../syntax/parse.js'
import { sql, type Template } from '../syntax/rewrites.js'
import { withoutRewrites } from '../syntax/stored-form.js'
import { tableUnder } from '../syntax/table-definition.js'
import type { Tree } from '../syntax/tree.js'

/** The function that marks an index of libSQL as one of vectors. */
export const INDEX_FUNCTION = 'libsql_vector_idx'

/** `CREATE INDEX … ON table (libsql_vector_idx(column, options))`. */
export interface VectorIndex {
  /** In lower case. */
  readonly table: string
  readonly column: Node
  readonly dimensions: number
  readonly metric: 'cos' | 'l2'
}

const EXAMPLE = 'declare the column as F32_BLOB(dimensions), and write CREATE INDEX i ON t (libsql_vector_idx(column))'
const TYPE = /^(?:F32_BLOB|FLOAT32)\s*\(\s*(\d+)\s*\)$/i
/** All but the metric tune libSQL's approximate search, and have no effect here. */
const OPTION =
  /^(?:metric=(?:cos|cosine|l2)|type=diskann|compress_neighbors=\w+|(?:alpha|search_l|insert_l|max_neighbors)=[\d.]+)$/i

/** The call of {@link INDEX_FUNCTION} in a statement. */
export const indexCallOf = (tree: Tree): Node | undefined =>
  tree.all('call').find((call) => tree.nameOf(call) === INDEX_FUNCTION)

/** Whether a definition, as it was written or as it is stored, is that of an index of vectors. */
export const isVectorIndex = (definition: string): boolean => {
  const tree = /libsql_vector_idx/i.test(definition) ? tryParse(withoutRewrites(definition)) : undefined
  return tree?.root.kind === 'createIndex' && indexCallOf(tree) !== undefined
}

/** Reads the index that a call marks. @throws DbClusterError `SQL_ERROR` as libSQL does; `SQL_FORBIDDEN` for another type of vectors */
export const vectorIndexOf = (tree: Tree, call: Node, schema: KnownSchema | undefined): VectorIndex => {
  const wrong = (why: string): Error => refusal('SQL_ERROR', `vector index: ${why}`, EXAMPLE)
  const [column, ...options] = operandsOf(call)
  const key = call.parent?.parent
  const isOnlyTerm = key?.parent?.kind === 'createIndex' && call.parent?.kind === 'sortTerm'
  if (!isOnlyTerm || key.children.length > (child(key, 'where') ? 2 : 1) || column?.kind !== 'column')
    throw wrong(`must contain exactly one column wrapped into the ${INDEX_FUNCTION} function`)
  const texts = options.map((option) => (option.kind === 'literal' ? tree.unquoted(option.from) : ''))
  const unknown = options.find((_, at) => !OPTION.test(texts[at] ?? ''))
  if (unknown !== undefined) throw wrong(`invalid vector index parameter ${tree.slice(unknown).slice(0, 64)}`)
  const table = tree.nameOf(tableUnder(tree))
  const known = schema?.get(table)
  if (known === undefined) throw refusal('SQL_ERROR', `no such table: main.${table}`, 'create the table first')
  const type = known.types?.get(tree.nameOf(column))
  if (type === undefined) throw refusal('SQL_ERROR', `no such column: ${tree.writtenName(column)}`, EXAMPLE)
  const [, quoted] = /^["'`[]\s*(.*\))\s*["'`\]]$/s.exec(type) ?? []
  const dimensions = Number(TYPE.exec(quoted ?? type)?.[1] ?? 0)
  if (dimensions < 1 || dimensions > VECTOR_DIMENSIONS_MAX) {
    const message = `vector index: unexpected vector column type: ${type}. Only 1 to ${VECTOR_DIMENSIONS_MAX} floats of 32 bits are supported`
    throw refusal('SQL_FORBIDDEN', message, EXAMPLE)
  }
  const metric = texts.some((text) => /^metric=l2$/i.test(text)) ? 'l2' : 'cos'
  return { table, column, dimensions, metric }
}

const FAILURE = 'dbcluster vector: '
const PLANTED = /dbcluster vector: (\S+) != (\d+)/

/** Stands for `vector32(NULL)`. It fails only if it is evaluated, so a CASE can pass over it. */
export const NULL_VECTOR = `json_extract('{}','${FAILURE}NULL != 0')`

/**
 * What replicas index instead of the call: NULL, so the index holds no vectors. It fails for a value that is neither NULL nor a
 * vector with the column's dimensions. Every SQLite can compute it.
 */
export const storedKey = ({ column, dimensions }: VectorIndex): Template => {
  const ofText = lengthOfText(column)
  const ofBlob = sql`CASE length(${column})%4 WHEN 0 THEN length(${column})/4 ELSE 'blob' END`
  const found = sql`CASE typeof(${column}) WHEN 'blob' THEN ${ofBlob} WHEN 'text' THEN ${ofText} ELSE typeof(${column}) END`
  const fails = sql`json_extract('{}','${FAILURE}'||${found}||' != ${String(dimensions)}')`
  return sql`CASE WHEN ${found} NOT IN (${String(dimensions)},'null') THEN ${fails} END`
}

const SPACES = 'char(32,9,10,11,12,13)'

/** libSQL also reads `.5`, `1.`, `+1` and `01`. With other digits, they are strict JSON, which all versions of SQLite judge alike. */
const lengthOfText = (text: Node): Template => {
  const json = sql`replace(replace(replace(replace(replace(${text},'0','1'),'.','1.1'),'+','-'),char(11),' '),char(12),' ')`
  const hasOnlyNumbers = sql`trim(${text},${SPACES}) NOT GLOB '?*[^-+.0-9eE,'||${SPACES}||']*?' AND ${text} NOT GLOB '*[^0-9].[^0-9]*'`
  const isList = sql`ltrim(${text},${SPACES}) GLOB '[[]*' AND ${hasOnlyNumbers} AND json_valid(${json})`
  const count = sql`length(${text})-length(replace(${text},',',''))+(${text} GLOB '*[0-9]*')`
  return sql`CASE WHEN ${isList} THEN ${count} ELSE 'text' END`
}

/** The words for the failure of a {@link storedKey} or of {@link NULL_VECTOR}, if this message of SQLite reports one. */
export const wrongVectorIn = (message: string): { readonly message: string; readonly hint: string } | undefined => {
  const [, found, dimensions] = PLANTED.exec(message) ?? []
  if (found === undefined) return undefined
  if (found === 'NULL')
    return {
      message: 'vector: unexpected value type: got NULL, expected TEXT or BLOB',
      hint: 'write NULL without vector32()',
    }
  const why = /^\d+$/.test(found)
    ? `dimensions are different: ${found} != ${dimensions}`
    : `this ${found} value is no vector of 32-bit floats`
  return { message: `vector index(insert): ${why}`, hint: `write NULL, or vector32(?) with ${dimensions} numbers` }
}
