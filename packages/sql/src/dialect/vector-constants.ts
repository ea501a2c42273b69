import type { SqlArgument } from '@dbcluster/protocol'
import { refusal } from '../refusals.js'
import { type Node, operandsOf, walk } from '../syntax/node.js'
import type { Tree } from '../syntax/tree.js'
import { bytesOf } from '../vectors/vector-arguments.js'
import { NULL_VECTOR, wrongVectorIn } from '../vectors/vector-index.js'
import { literalOf } from '../with-literals.js'
import { expressionWithArguments, spend } from './constants.js'
import type { Expression } from './expressions.js'
import { MATH_FUNCTION } from './missing-functions.js'
import type { Statement } from './statement.js'

/** The functions allowed in a constant argument of `vector32()`. They must run in linear time, because the node's main process evaluates them. */
const LINEAR = /^(?:abs|coalesce|concat|ifnull|iif|json|json_array|length|lower|nullif|round|substr(?:ing)?|upper)$/
const KINDS = /^(?:case|cast|literal|operation|parameter|parentheses|type)$/

/**
 * Replaces a `vector32()` call with its value if the argument is constant.
 * @returns false if this replacement does not apply to the call
 * @throws DbClusterError `SQL_ERROR` if the value is not a valid vector; `SQL_TOO_LARGE`
 */
export const foldVector = (statement: Statement, call: Expression): boolean => {
  const { tree } = statement
  const [operand, second] = call.operands
  if (!/^vector(?:32)?$/.test(call.name) || operand === undefined || second !== undefined) return false
  // Definitions keep their calls, so that all stored ones have one form.
  if (/^(?:create|alter)/.test(tree.root.kind)) return false
  let [isConstant, zeros, arrays] = [true, 0, 0]
  walk(operand.node, (node) => {
    isConstant &&= node.kind === 'call' ? isLinear(tree, node) : KINDS.test(node.kind) && !isMatch(tree, node)
    if (tree.nameOf(node) === 'json_array') arrays += 1
    if (isConstant && tree.nameOf(node) === 'zeroblob') zeros += Number(tree.text(node.from + 2))
    return isConstant ? undefined : 'skip'
  })
  if (!isConstant) return false
  // Charge the statement's work limit before evaluating, because short SQL such as `zeroblob(1000000)` can be costly.
  // `zeros` is the total size of those blobs. At worst, each token of the argument copies that many bytes, and each `json_array()` doubles the size.
  if (zeros > 0) spend(statement, zeros * (operand.end - operand.from) * 2 ** arrays)
  const expression = expressionWithArguments(statement, call, operand)
  if (expression === undefined) return true
  const value = evaluated(statement, expression)
  const literal = value === null ? NULL_VECTOR : literalOf(bytesOf(value))
  spend(statement, literal.length)
  statement.replace(call, [`(${literal})`])
  return true
}

const isLinear = (tree: Tree, call: Node): boolean => {
  const [name, operands] = [tree.nameOf(call), operandsOf(call)]
  const isCharacter = (node: Node): boolean => /^'.?'$/s.test(tree.slice(node))
  if (name === 'replace') return operands.slice(1).every(isCharacter)
  if (name === 'zeroblob') return operands.length === 1 && /^\d{1,6}$/.test(tree.slice(operands[0] as Node))
  if (name === 'json_extract') return operands.length === 2
  if (/^(?:[lr]?trim|unhex)$/.test(name)) return operands.length === 1
  return LINEAR.test(name) || MATH_FUNCTION.test(name)
}

const isMatch = (tree: Tree, node: Node): boolean => /LIKE|GLOB|REGEXP|MATCH/.test(tree.operatorOf(node))

const evaluated = (statement: Statement, expression: string): SqlArgument => {
  try {
    return statement.evaluate(`SELECT ${expression}`) as SqlArgument
  } catch (error) {
    const { message } = error as Error
    throw refusal('SQL_ERROR', wrongVectorIn(message)?.message ?? message, 'check the argument of vector32()')
  }
}
