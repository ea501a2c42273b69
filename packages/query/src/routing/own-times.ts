import type { ClientResponse } from '@dbcluster/protocol'
import { noteOwnTimes } from '../database/own-time.js'
import type { RequestContext } from './request-context.js'

/** The response to a forwarded request. Nodes do not check responses against a schema, so earlier releases ignore the field. */
type ForwardResponse = ClientResponse & { readonly ownMs?: readonly number[] }

/** Reports the own time of each statement to the node that has forwarded a request, because that node counts it. */
export const withOwnTimes = (
  { hops, checked }: Pick<RequestContext, 'hops' | 'checked'>,
  response: ClientResponse,
): ForwardResponse =>
  hops === 0 || checked === undefined
    ? response
    : { ownMs: checked.map(({ ownTime }) => ownTime?.ms ?? 0), ...response }

/** Takes the times from such a response. An earlier release reports none: the statements then share the time on its node. */
export const takeOwnTimes = ({ checked }: RequestContext, response: ForwardResponse): void => {
  if (checked === undefined) return
  const wholeMs = response.ok ? response.meta.durationMs - (response.meta.wokeMs ?? 0) : 0
  noteOwnTimes(checked, response.ownMs ?? checked.map(() => wholeMs / checked.length))
}
