import { isWhole, type SqlArgument } from '@dbcluster/protocol'
import { joined, sql } from '../syntax/rewrites.js'
import type { Tree } from '../syntax/tree.js'
import type { Expression } from './expressions.js'
import { isIndexed, type Position } from './positions.js'
import type { Statement } from './statement.js'

/** Functions whose result is never a blob or a REAL. */
export const GIVES_TEXT =
  /^(?:char|concat|concat_ws|date|datetime|format|hex|instr|length|lower|[lr]?trim|printf|quote|replace|strftime|time|typeof|upper)$/

/** In the SQLite that answers reads, LIKE and GLOB are false if an operand is a blob. In rqlited, they compare its bytes as a text. */
export const rewriteLike = (statement: Statement, like: Expression, position: Position): void => {
  if (statement.isRandom(like)) return
  const blobs = like.operands.slice(0, 2).filter((operand) => mayBeBlob(statement, operand))
  if (blobs.length === 0) return
  const isBlob = joined(
    blobs.map((operand) => sql`typeof(${operand})='blob'`),
    ' OR ',
  )
  // A partial index takes the blobs too. SQLite still uses it for a query with the LIKE alone, and tests that for each row.
  // A unique index cannot, because it would refuse rows that SQLite accepts.
  const isTrueForBlobs =
    like.name.startsWith('NOT') || (position.kind === 'index' && isTermOfWhere(statement.tree, like, position))
  statement.replace(like, isTrueForBlobs ? sql`(${like} OR ${isBlob})` : sql`(${like} AND NOT(${isBlob}))`)
}

const mayBeBlob = (statement: Statement, operand: Expression): boolean => {
  const { kind, name, operands } = operand
  if (statement.isKnown(operand)) return statement.value(operand, (value) => value instanceof Uint8Array) !== undefined
  if (kind === 'operation') return name === 'COLLATE' || (name === '+' && operands.length === 1)
  if (kind === 'cast') return name.includes('blob')
  return kind !== 'call' || !GIVES_TEXT.test(name)
}

const isTermOfWhere = (tree: Tree, { node }: Expression, position: Position): boolean => {
  let outer = node.parent
  while (outer !== undefined && /^(?:AND|OR)$/.test(tree.operatorOf(outer))) outer = outer.parent
  return outer?.kind === 'where' && outer.parent === position.node
}

/** The largest number that an older SQLite takes as an index or a length. It cuts larger ones to 32 bits. */
export const INDEX_MAX = 2 ** 31 - 1

/**
 * Before SQLite 3.47, the right operand of `->` and `->>` is an index if it consists of digits, and a label otherwise. Since then its
 * type decides, and a negative index counts from the end. A path means the same to all versions.
 */
export const rewriteArrow = (statement: Statement, arrow: Expression, position: Position): void => {
  const [, key] = arrow.operands
  // Since then, versions differ only in indexes beyond 32 bits. That is not worth an index which reads cannot use.
  if (key === undefined || !statement.isBefore(isIndexed(position) ? '3.47.0' : '3.53.0')) return
  refuseEscapedQuote(statement, key)
  if (statement.isKnown(key) && !mayBeBlob(statement, key)) {
    const value = statement.value(key, (one) => pathOf(one) !== undefined)
    if (value !== undefined) statement.replace(key, [`'${pathOf(value)}'`])
    return
  }
  const [start] = key.name === '||' ? key.operands : []
  const isPath = start?.kind === 'literal' && statement.text(start, /^\$/) !== undefined
  const isLabel = isIndexed(position) && /\D/.test(statement.doubleQuoted(key) ?? '')
  if (isPath || isLabel) return
  const index = sql`iif(${key}<0,'$[#','$[')||max(-${String(INDEX_MAX)},min(${key},${String(INDEX_MAX)}))||']'`
  const label = sql`WHEN ltrim(${key},'0123456789')='' THEN '$.'||${key}`
  statement.replace(key, sql`(CASE WHEN typeof(${key})='integer' THEN ${index} ${label} ELSE ${key} END)`)
}

/** The path for a key that the versions read differently. */
const pathOf = (key: SqlArgument): string | undefined => {
  if (typeof key === 'string') return /^\d*$/.test(key) ? `$.${key}` : undefined
  if (typeof key !== 'bigint' && !isWhole(key)) return undefined
  if (key < 0) return `$[#${Math.max(-INDEX_MAX, Number(key))}]`
  return key > INDEX_MAX ? `$[${INDEX_MAX}]` : undefined
}

/** An older SQLite ends a label at each quote. @throws DbClusterError `SQL_FORBIDDEN` */
export const refuseEscapedQuote = (statement: Statement, path: Expression): void => {
  if (!statement.isBefore('3.50.4') || statement.text(path, /(?<!\\)(?:\\\\)*\\"/) === undefined) return
  throw statement.refusal(path.from, '\\" in a JSON path', 'write the quote as \\u0022', '3.50.4')
}

/**
 * Since SQLite 3.46, `5 IS TRUE` means `5 IS 1` in the later rows of VALUES. Replicas with different versions would store different
 * values, so all get the documented meaning.
 */
export const rewriteTruthTest = (statement: Statement, test: Expression): void => {
  const { tree } = statement
  const [value, truth] = test.operands
  const word = truth?.kind === 'column' && truth.node.children.length === 0 ? tree.keyword(truth.at) : ''
  if (value === undefined || (word !== 'TRUE' && word !== 'FALSE') || !statement.isInLaterRow(test.from)) return
  const words = [1, 2].map((offset) => tree.keyword(value.end + offset))
  const results = words.includes('NOT') === words.includes('DISTINCT') ? '1,0' : '0,1'
  statement.replace(test, sql`(iif(${word === 'TRUE' ? '' : 'NOT'}${value},${results}))`)
}
