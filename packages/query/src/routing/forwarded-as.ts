import { mayChange, type Operation, type RawRequest } from '@dbcluster/protocol'
import type { Route } from '@dbcluster/replica'

export const changesNothing = ({ readOnly, operation }: Route): boolean => readOnly || !mayChange(operation)

/**
 * What another node gets of a request.
 * @param isFirstTry false after an attempt or a wake. The other node would not know of those, and some bodies report them
 */
export const forwardedAs = (
  { operation, context: { request } }: Route,
  isFirstTry: boolean,
): { readonly operation: Operation; readonly raw: RawRequest | undefined } => ({
  // The commit of an open transaction is split into two requests, so it travels as the current step.
  operation: operation.op === 'interact' ? operation : request.operation,
  raw: isFirstTry ? request.raw : undefined,
})
