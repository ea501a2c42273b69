import { checkStillListed, existing, notKnownYet } from '@dbcluster/admin'
import { checkLife } from '@dbcluster/auth'
import { type DatabaseRecord, internalName, lifeOf, toDbClusterError } from '@dbcluster/protocol'
import { forward, holdersOf, majorityGone, mayRetry, nodeOf, type RequestContext, reachedOf } from '@dbcluster/replica'
import { Patience, pauseAfterMs, unavailable } from '../routing/retry-policy.js'
import type { SyncComponents, SyncOperation, SyncResult } from './components.js'
import { notSource } from './errors.js'
import { answerAtSource } from './source-request.js'

/** A new source costs each client the whole file. So a source that responds may fail for this long, which covers an election. */
const TAKE_OVER_MS = 5_000

/** Brings a request of an embedded replica to the source: the node with the database's log of pages. */
export const routeSync = async (
  node: SyncComponents,
  context: RequestContext,
  given: SyncOperation,
): Promise<SyncResult> => {
  if (context.hops > 0) return answerHere(node, context, given)
  const { replaces: _, ...operation } = given
  const { database, generation, from, source } = operation
  if (source !== undefined) {
    if (!holdersOf(existing(node, context, database)).includes(source)) throw notSource()
    return answerAt(node, context, { peerId: source, operation })
  }
  if (endsSync(existing(node, context, database), operation))
    return { generation, source: node.network.peerId, end: from, bytes: new Uint8Array() }
  return withRetries(node, context, operation)
}

/** A client has an odd number of frames only after the end mark of a sync (SPEC.md, S6). */
const endsSync = (record: DatabaseRecord, { step, generation, from }: SyncOperation): boolean => {
  const { sync } = record
  const isKnown = sync?.life === lifeOf(record) && generation >= sync.first && generation <= sync.generation
  return step === 'frames' && from % 2 === 1 && isKnown
}

const withRetries = async (
  node: SyncComponents,
  context: RequestContext,
  operation: SyncOperation,
): Promise<SyncResult> => {
  const { deadline } = context
  const failed = new Set<string>()
  let patience: Patience | undefined
  for (let attempt = 1; ; attempt += 1) {
    const record = existing(node, context, operation.database)
    const replaces = record.sync?.source?.peerId
    const candidates = candidatesOf(node, record)
    const peerId = candidates.find((one) => !failed.has(one)) ?? candidates[0] ?? node.network.peerId
    try {
      return await answerAt(node, context, { peerId, operation: replaces ? { replaces, ...operation } : operation })
    } catch (thrown) {
      const error = toDbClusterError(thrown)
      const lacksDisk = error.code === 'DISK_FULL' && !failed.has(peerId)
      if (!lacksDisk && !mayRetry(error, true)) throw error
      patience ??= new Patience()
      const { failingMs } = patience
      const gone = majorityGone(node.network, record, error)
      if (gone !== undefined) throw gone
      if (!patience.allowsRetry(node.coordinator.database(record.name) ?? record))
        throw unavailable(record.name, error, failingMs)
      if (lacksDisk || peerId !== replaces || failingMs > TAKE_OVER_MS) failed.add(peerId)
      if (!lacksDisk && candidates.every((one) => failed.has(one))) failed.clear()
      await deadline.pause(pauseAfterMs(attempt))
      await checkStillListed(node, context, operation.database)
    }
  }
}

/** The nodes with a replica that respond. The source comes first, and then the leader's node, which needs no other for a sync. */
export const candidatesOf = ({ network, databases }: SyncComponents, record: DatabaseRecord): readonly string[] => {
  const holders = holdersOf(record)
  const heard = reachedOf(network, holders).filter((peerId) => network.health(peerId).silent !== true)
  const leader = nodeOf(record, databases.running(record.name)?.lastView?.raft.leaderId)
  const rank = (peerId: string): number => (peerId === record.sync?.source?.peerId ? 0 : peerId === leader ? 1 : 2)
  return holders
    .filter((peerId) => peerId === network.peerId || heard.includes(peerId))
    .sort((a, b) => rank(a) - rank(b))
}

const answerAt = async (
  node: SyncComponents,
  context: RequestContext,
  { peerId, operation }: { readonly peerId: string; readonly operation: SyncOperation },
): Promise<SyncResult> => {
  if (peerId === node.network.peerId) return answerHere(node, context, operation)
  const options = { operation, readOnly: true, endsAtSilence: operation.source === undefined }
  return (await forward(node.network, peerId, context, options)).result as SyncResult
}

const answerHere = async (
  node: SyncComponents,
  context: RequestContext,
  operation: SyncOperation,
): Promise<SyncResult> => {
  const { coordinator, network } = node
  const name = internalName(context.principal.app, operation.database)
  const record = coordinator.database(name)
  if (record === undefined || !holdersOf(record).includes(network.peerId)) throw notKnownYet(name)
  // While the request waited, another owner may have taken the name.
  checkLife(context.principal, () => record)
  // A sender that does not know the present source must not replace it.
  if (![undefined, network.peerId, operation.replaces].includes(record.sync?.source?.peerId)) throw notSource()
  return answerAtSource(node, context, { record, operation }).catch((error: unknown) => {
    node.databases.running(name)?.forget()
    throw error
  })
}
