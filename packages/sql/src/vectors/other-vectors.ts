import { refusal } from '../refusals.js'
import type { Node } from '../syntax/node.js'
import type { Tree } from '../syntax/tree.js'

/** libSQL's other types of vectors. */
const OTHER_TYPES = /^vector(?:64|16|b16|8|1bit)$/
/** sqlite-vec. Only reader processes have it, and it must not parse the values of tenants. */
const OF_SQLITE_VEC =
  /^vec_(?:add|bit|debug|distance_(?:cosine|hamming|l1|l2)|each|f32|int8|length|normalize|quantize_(?:binary|int8)|slice|sub|to_json|type|version)$/

/** Refuses a `call` or a `table` for vectors that dbcluster does not have. @throws DbClusterError `SQL_FORBIDDEN` */
export const refuseOtherVectors = (tree: Tree, node: Node): void => {
  const name = tree.nameOf(node)
  const isCall = node.kind === 'call'
  const hint = 'store 32-bit floats with F32_BLOB and vector32(), and compare them with vector_distance_cos()'
  if (isCall && OTHER_TYPES.test(name))
    throw refusal(
      'SQL_FORBIDDEN',
      `${name}() is not supported: vectors have 32-bit floats`,
      hint,
      tree.span(node).start,
    )
  if (isCall ? OF_SQLITE_VEC.test(name) : name === 'vec_each')
    throw refusal('SQL_FORBIDDEN', `${name}() of sqlite-vec is not supported`, hint, tree.span(node).start)
}
