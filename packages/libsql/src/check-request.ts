import { DbClusterError, LIMITS } from '@dbcluster/protocol'
import { checkCondition } from './conditions.js'
import type { WireBatch, WireRequest } from './wire.js'

/** Checks what a schema cannot: each condition is about earlier steps. @throws DbClusterError `INVALID_REQUEST` */
export const checkBatch = ({ steps }: WireBatch): void => {
  for (const [step, { condition }] of steps.entries()) checkCondition(condition, step)
}

/** The same for a request of any kind. @throws DbClusterError `INVALID_REQUEST` */
export const checkRequest = (request: WireRequest): void => {
  if (request.type === 'batch') checkBatch(request.batch)
}

/** @throws DbClusterError `REQUEST_TOO_LARGE` if a request or a sequence may not have so many steps */
export const checkStepCount = (count: number): void => {
  if (count <= LIMITS.libsqlSteps) return
  throw new DbClusterError(
    'REQUEST_TOO_LARGE',
    `the request has more than ${LIMITS.libsqlSteps} steps, which is the limit`,
    { hint: 'divide the statements among several requests' },
  )
}

/** The parts of a body that hold steps. Its shape is not checked yet. */
type Unchecked =
  | { readonly requests?: unknown; readonly batch?: { readonly steps?: unknown } | null }
  | null
  | undefined

/**
 * Checks the size of a pipeline or of a single request, before the slower check of its shape.
 * @throws DbClusterError `REQUEST_TOO_LARGE`
 */
export const checkSize = (body: unknown): void => {
  const requests = (body as Unchecked)?.requests
  const inner = Array.isArray(requests) ? requests.reduce((sum: number, one) => sum + stepsOf(one), 0) : 0
  checkStepCount(Math.max(stepsOf(body as Unchecked), inner))
}

const stepsOf = (request: Unchecked): number => {
  const steps = request?.batch?.steps
  return Array.isArray(steps) ? Math.max(1, steps.length) : 1
}
