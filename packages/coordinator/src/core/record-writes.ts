import type { CallerRequest, CallerResult } from './caller-requests.js'
import type { CoreContext } from './context.js'
import { erasedEntry } from './network/consensus/acceptor-memory.js'

type Handler<K extends CallerRequest['kind']> = (
  receivers: { readonly context: CoreContext },
  askId: string,
  request: CallerRequest<K>,
) => void

/** The handler of a request that changes a record without a vote. @param action for the error of a node that is no member */
const asMember =
  <K extends CallerRequest['kind']>(
    action: string,
    write: (context: CoreContext, request: CallerRequest<K>) => CallerResult | undefined,
  ): Handler<K> =>
  ({ context }, askId, request) => {
    const result = context.admitted
      ? write(context, request)
      : ({ ok: false, error: context.notAdmitted(action) } as const)
    if (result !== undefined) context.answer(askId, result)
  }

/** This node sends the key to all others at once, because each of them checks keys by itself. */
export const putKey = asMember<'putKey'>('change API keys', (context, { id, grant, without }) => {
  if (without !== undefined) context.share(context.table.putWithout(id, without))
  else context.share(grant === undefined ? context.table.putRevocation(id) : context.table.putGrant(id, grant))
  const key = context.table.key(id)
  return key && { ok: true, key }
})

export const putErasure = asMember<'putErasure'>('erase a database', (context, { name, generation, pending }) => {
  context.share(context.table.putErasure(name, { generation, pending }))
  const votes = context.acceptors.get(name)
  const erased = votes && erasedEntry(votes, generation)
  if (erased !== undefined && erased !== votes) context.rememberAcceptor(erased)
  return { ok: true }
})

export const putStamp = asMember<'putStamp'>('record a schema', (context, { name, generation, stamp, atMs }) => {
  context.share(context.table.putStamp(name, { generation, stamp, atMs }))
  return { ok: true }
})
