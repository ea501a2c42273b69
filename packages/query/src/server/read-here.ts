import { checkLife } from '@dbcluster/auth'
import { settingsOf } from '@dbcluster/metadata'
import { type DatabaseRecord, type Operation, type ResultMeta, valuesOf } from '@dbcluster/protocol'
import { damageError, type RequestContext } from '@dbcluster/replica'
import type { QueryNode } from './components.js'
import { accountOf } from './count-usage.js'
import { type LongWayReason, readNow } from './read-now.js'

/**
 * The short way for a read that has reached the node itself: from a peer, or from a serving process without a lease.
 * @returns the answer, or why the read has to take the long way. `asleep`: the replica here sleeps without a lease
 */
export const readHere = (
  node: QueryNode,
  context: RequestContext,
  operation: Extract<Operation, { readonly op: 'query' }>,
  record: DatabaseRecord,
): { readonly result: unknown; readonly meta: ResultMeta } | LongWayReason | 'asleep' | 'damaged' => {
  const { databases, gates, coordinator, network, limits, rawForms } = node
  const { principal, hops, from, request } = context
  const { name } = record
  const isAsleep = gates.isClosed(name)
  const replica = isAsleep ? undefined : databases.running(name)
  if (!isAsleep && replica === undefined) return 'lease'
  const { leases, sleeping, written } = databases.get(name)
  if (replica !== undefined && !leases.standing.mayRead(replica.follows ? 'follower' : 'leader')) return 'lease'
  const { consistency = 'weak' } = operation
  const file =
    replica?.file ?? sleeping.fileNow(consistency) ?? (consistency === 'weak' ? written.fileNow() : undefined)
  if (file === undefined) return 'asleep'
  if (damageError(record)) return 'damaged'
  checkLife(principal, (one) => coordinator.record(one))

  const lease = {
    file,
    limits,
    servedBy: network.peerId,
    narrow: principal.narrow,
    integerArguments: settingsOf(record).integerArguments,
    account: hops === 0 ? accountOf(principal, operation.database, record) : undefined,
  }
  const form = request.raw && rawForms[request.raw.form]
  const answer = readNow(node, { operation, lease }, form?.values)
  if (typeof answer === 'string') return answer

  gates.enterAsleep(name, 'query')()
  if (replica?.follows) leases.following.onReads(1)
  // After two hops, the sender is not the node that the client has reached.
  else if (hops < 2) replica?.countLoad(1, hops === 0 ? undefined : from)
  const { result, meta, ownMs } = answer
  context.checked = [{ ownTime: { ms: ownMs } }]
  if (form !== undefined) return { result: { body: form.write(result, meta), count: result.count }, meta }
  return { result: operation.json === undefined ? valuesOf(result) : result, meta }
}
