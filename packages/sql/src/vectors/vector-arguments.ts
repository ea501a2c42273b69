import { memoized, vectorBytes } from '@dbcluster/base/portable'
import { isWholeReal, LIMITS, type SqlArgument } from '@dbcluster/protocol'
import { type BoundPlan, typedArguments } from '../bind.js'
import { planStatement, type StatementPlan } from '../plan.js'
import { refusal } from '../refusals.js'
import { applyEdits, type Edit } from '../syntax/edits.js'
import { operandsOf, unwrapped } from '../syntax/node.js'
import { parse } from '../syntax/parse.js'
import { literalOf } from '../with-literals.js'
import { NULL_VECTOR } from './vector-index.js'

/** A plan without those calls. */
interface Form {
  readonly plan: StatementPlan
  /** For each of its parameters: the index of the caller's argument, and whether that becomes a vector. */
  readonly sources: readonly (readonly [index: number, isVector: boolean])[]
}

/**
 * Replaces `vector()` and `vector32()` of an argument or a string by the bytes of the vector, because rqlited lacks both.
 * @returns the same object if it has no such call
 * @throws DbClusterError `SQL_ERROR` for a value that is no vector
 */
export const withVectorBytes = <Given extends BoundPlan>(given: Given): Given => {
  const form = knownFormOf(given.plan)
  if (form === null) return given
  const values = typedArguments(given.plan, given.args)
  const args = form.sources.map(([index, isVector]) => {
    const value = values[index] ?? null
    return isVector && value !== null ? bytesOf(value) : value
  })
  return { ...given, plan: form.plan, args }
}

const knownFormOf = memoized((plan: StatementPlan) => formOf(plan) ?? null)

const formOf = (plan: StatementPlan): Form | undefined => {
  if (!/vector/i.test(plan.sql)) return undefined
  const tree = parse(plan.sql)
  const edits: Edit[] = []
  /** The calls, by the offset of their placeholder. */
  const calls = new Map<number, Omit<Edit, 'text'>>()
  for (const call of tree.all('call')) {
    const [only, second] = operandsOf(call).map(unwrapped)
    if (!/^vector(?:32)?$/.test(tree.nameOf(call)) || only === undefined || second !== undefined) continue
    if (only.kind === 'parameter') calls.set(tree.span(only).start, tree.span(call))
    if (only.kind === 'literal' && tree.type(only.from) === 'string')
      edits.push({ ...tree.span(call), text: `(${literalOf(bytesOf(tree.unquoted(only.from)))})` })
  }
  if (calls.size + edits.length === 0) return undefined
  const sources: Form['sources'][number][] = []
  const numbers = new Map<string, number>()
  for (const { start, end, parameter } of plan.parameters.uses) {
    const key = `${parameter} ${calls.has(start)}`
    const number = numbers.get(key) ?? sources.push([parameter - 1, calls.has(start)])
    numbers.set(key, number)
    edits.push({
      ...(calls.get(start) ?? { start, end }),
      text: calls.has(start) ? ` ifnull(?${number},${NULL_VECTOR}) ` : ` ?${number} `,
    })
  }
  return { plan: planStatement(applyEdits(plan.sql, edits), { sqlMaxBytes: 4 * LIMITS.sqlBytes }), sources }
}

/** What `vector32()` gives. @throws DbClusterError `SQL_ERROR` for a value that is no vector */
export const bytesOf = (value: SqlArgument): Uint8Array => {
  try {
    return vectorBytes(isWholeReal(value) ? value.$real : value)
  } catch (error) {
    throw refusal('SQL_ERROR', (error as Error).message, "pass a text such as '[1,0.5]', or the bytes of 32-bit floats")
  }
}
