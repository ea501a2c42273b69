import { errorTraits } from '@dbcluster/protocol'
import type { Failure } from './faults.js'
import { expectedLines, type State } from './state.js'
import type { Call } from './step.js'

/** Beside the retryable codes: an open transaction has lost its leader, or an abandoned one is in the way. */
const DISTURBED = ['STREAM_EXPIRED', 'SQLITE_BUSY']

/**
 * I15: the states that an answer allows for the target of its call.
 * @throws Error if the call must not have this answer
 */
export const allowedStates = (
  call: Call,
  before: State | undefined,
  failure: Failure | undefined,
): readonly (State | undefined)[] => {
  const refusals = (call.refusals ?? []).filter((code) => typeof code === 'string')
  if (failure === undefined) {
    if (refusals.length > 0) throw new Error(`the call succeeded, but must fail with ${refusals.join(' or ')}`)
    return call.after ?? [before]
  }
  const { code = '' } = failure
  if (code === 'OUTCOME_UNKNOWN')
    return refusals.length > 0 ? [before] : [before, ...(call.partly ?? []), ...(call.after ?? [])]
  const reasons = [...refusals, ...(call.excuses ?? []), ...DISTURBED]
  if (errorTraits(code).retryable || reasons.some((reason) => code.startsWith(reason))) return [before]
  throw new Error(`the call has no reason to fail with ${code}: ${failure.message}`)
}

/**
 * The first of the allowed states that has the observed lines.
 * @throws Error with the difference from the nearest one
 */
export const matchState = async (
  name: string,
  lines: readonly string[],
  allowed: readonly (State | undefined)[],
): Promise<State | undefined> => {
  const differences: string[][] = []
  for (const state of allowed) {
    const expected = await expectedLines(state)
    const difference = [
      ...without(expected, lines).map((line) => `  lacks  ${line}`),
      ...without(lines, expected).map((line) => `  has    ${line}`),
    ]
    if (difference.length === 0) return state
    differences.push(difference)
  }
  if (lines.length === 0) throw new Error(`${name} does not exist, but must`)
  const [nearest = []] = differences.sort((a, b) => a.length - b.length)
  throw new Error([`${name} differs from the model:`, ...nearest].join('\n'))
}

/** Equal lines count one by one. */
const without = (lines: readonly string[], others: readonly string[]): readonly string[] => {
  const left = [...lines]
  for (const line of others) if (left.includes(line)) left.splice(left.indexOf(line), 1)
  return left
}
