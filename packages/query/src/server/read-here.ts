import { checkLife } from '@dbcluster/auth'
import { settingsOf } from '@dbcluster/metadata'
import { type DatabaseRecord, type Operation, type ResultMeta, valuesOf } from '@dbcluster/protocol'
import { damageError, type RequestContext } from '@dbcluster/replica'
import type { QueryNode } from './components.js'
import { accountOf } from './count-usage.js'
import { readNow } from './read-now.js'

/**
 * The short way for a read that has reached the node itself: from a peer, or from a serving process without a lease.
 * @returns undefined unless the replica here is awake and holds a lease, and the read stays on the short way
 */
export const readHere = (
  node: QueryNode,
  context: RequestContext,
  operation: Extract<Operation, { readonly op: 'query' }>,
  record: DatabaseRecord,
): { readonly result: unknown; readonly meta: ResultMeta } | undefined => {
  const { databases, gates, coordinator, network, limits, rawForms } = node
  const { principal, hops, from, request } = context
  const { name } = record
  const replica = gates.isClosed(name) ? undefined : databases.running(name)
  if (replica === undefined) return undefined
  const { leases } = databases.get(name)
  if (!leases.standing.mayRead(replica.follows ? 'follower' : 'leader') || damageError(record)) return undefined
  checkLife(principal, (one) => coordinator.record(one))

  const lease = {
    file: replica.file,
    limits,
    servedBy: network.peerId,
    narrow: principal.narrow,
    integerArguments: settingsOf(record).integerArguments,
    account: hops === 0 ? accountOf(principal, operation.database, record) : undefined,
  }
  const form = request.raw && rawForms?.[request.raw.form]
  const answer = readNow(node, { operation, lease }, form?.values)
  if (typeof answer === 'string') return undefined

  gates.enterAsleep(name, 'query')()
  if (replica.follows) leases.following.onReads(1)
  // After two hops, the sender is not the node that the client has reached.
  else if (hops < 2) replica.countLoad(1, hops === 0 ? undefined : from)
  const { result, meta, ownMs } = answer
  context.checked = [{ ownTime: { ms: ownMs } }]
  if (form !== undefined) return { result: { body: form.write(result, meta), count: result.count }, meta }
  return { result: operation.json === undefined ? valuesOf(result) : result, meta }
}
