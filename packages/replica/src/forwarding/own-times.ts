import type { ClientResponse } from '@dbcluster/protocol'
import { noteOwnTimes } from '../own-time.js'
import type { RequestContext } from './request-context.js'

/** The response to a forwarded request. */
type ForwardResponse = ClientResponse & { readonly ownMs?: readonly number[] }

/** Adds each statement's run time to the response to a forwarded request, because the forwarding node keeps the usage statistics. */
export const withOwnTimes = (
  { hops, checked }: Pick<RequestContext, 'hops' | 'checked'>,
  response: ClientResponse,
): ForwardResponse =>
  hops === 0 || checked === undefined
    ? response
    : { ownMs: checked.map(({ ownTime }) => ownTime?.ms ?? 0), ...response }

/** Takes the times from the response to a forwarded request. */
export const takeOwnTimes = ({ checked }: RequestContext, { ownMs = [] }: ForwardResponse): void =>
  noteOwnTimes(checked, ownMs)
