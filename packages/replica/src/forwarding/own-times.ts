import type { ClientResponse } from '@dbcluster/protocol'
import { noteOwnTimes } from '../own-time.js'
import type { RequestContext } from './request-context.js'

/** The response to a forwarded request. */
type ForwardResponse = ClientResponse & { readonly ownMs?: readonly number[] }

/** If the request was forwarded, adds each statement's run time to the response. The forwarding node needs the times for its usage statistics. */
export const withOwnTimes = (
  { hops, checked }: Pick<RequestContext, 'hops' | 'checked'>,
  response: ClientResponse,
): ForwardResponse =>
  hops === 0 || checked === undefined
    ? response
    : { ownMs: checked.map(({ ownTime }) => ownTime?.ms ?? 0), ...response }

/** Records how long each statement of a forwarded request ran. The durations come from the other node's response. */
export const takeOwnTimes = ({ checked }: RequestContext, { ownMs = [] }: ForwardResponse): void =>
  noteOwnTimes(checked, ownMs)
