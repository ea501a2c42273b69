import type { DatabaseRecord, NodeMessageOf } from '@dbcluster/protocol'
import type { CoreContext } from '../context.js'
import type { PortOffer, RaftSeen } from '../host-questions.js'
import { isSameAddress, usedAddresses } from '../network/addresses.js'
import type { ReconcileContext } from './reconcile-context.js'
import type { AddressClaim } from './replica.js'

/*
 * How a replica claims a Raft address; `network/addresses.ts` explains why it must. If this node is alone on its host, checking
 * the record is enough. On a shared host, two nodes could take one address at the same time. So each node first stores its claim
 * on a majority of the replicas' nodes. Two majorities share a node, so at least one of the two nodes sees the other's claim.
 */

/** Interval between requests to the nodes that have not answered. */
const CLAIM_AGAIN_MS = 500

/** Begins to claim an address. The claim is complete at once where no other node can want that address. */
export const newClaim = (pass: ReconcileContext, address: PortOffer): AddressClaim => {
  const { context, record } = pass
  const isContested = record !== undefined && isShared(context, record, address.host)
  if (!isContested) return { address }
  pass.report({ status: 'starting' })
  return { address, request: { question: pass.freshNumber(), notedBy: new Set([context.self.peerId]), againMs: 0 } }
}

/** Whether another node is on this host, or had a replica of the database there. */
const isShared = (context: CoreContext, record: DatabaseRecord, host: string): boolean => {
  const members = context.members.map(({ peerId }) => ({
    peerId,
    host: context.table.node(peerId)?.info.value.address,
  }))
  return [...members, ...usedAddresses(record)].some((one) => one.host === host && one.peerId !== context.self.peerId)
}

/** Whether enough nodes have stored the claim. Nodes that are dead or have left the roster are not waited for. */
export const isNoted = (
  { placed, majority, context, hosting }: ReconcileContext,
  { request }: AddressClaim,
): boolean => {
  if (request === undefined) return true
  const living = placed.filter(({ peerId }) => context.isMember(peerId) && !hosting.health.isDead(peerId))
  return placed.filter(({ peerId }) => request.notedBy.has(peerId)).length >= Math.min(majority, living.length)
}

/** Sends the claim to the nodes that have not answered. @returns whether it did */
export const sendClaim = (pass: ReconcileContext, { address, request }: AddressClaim): boolean => {
  const { record, saved, context, nowMs } = pass
  // A new claim enters the record only after the current pass, so it cannot be sent before then.
  const isInRecord = isSameAddress(address, pass.stateOf(context.self.peerId)?.claim)
  if (record === undefined || request === undefined || !isInRecord || !pass.isDue(request.againMs)) return false
  const { name, clusterId } = saved
  const message = { type: 'DATABASE_ADDRESS_CLAIM', name, clusterId, question: request.question, record } as const
  for (const { peerId } of pass.others) if (!request.notedBy.has(peerId)) pass.send(peerId, message)
  pass.become({ claim: { address, request: { ...request, againMs: nowMs + CLAIM_AGAIN_MS } } })
  return true
}

/** Stores the claim of another node. The answer leaves after that write. */
export const onClaim = (context: CoreContext, from: string, message: NodeMessageOf<'DATABASE_ADDRESS_CLAIM'>): void => {
  context.merge([message.record])
  const record = context.table.database(message.name)
  if (record !== undefined) context.send(from, { ...message, type: 'DATABASE_ADDRESS_NOTED', record })
}

/** Another node has stored the claim. The caller has merged the record of its answer. */
export const onNoted = (pass: ReconcileContext, from: string, question: number): void => {
  const { address, request } = pass.replica.claim ?? {}
  if (address === undefined || request?.question !== question) return
  pass.become({ claim: { address, request: { ...request, notedBy: new Set([...request.notedBy, from]) } } })
}

/** Reports that this replica has committed the current placement. When all replicas have, the addresses of removed voters become free. */
export const confirmPlacement = (pass: ReconcileContext, { commitIndex }: RaftSeen): void => {
  const { record, replica, saved, context } = pass
  if (record?.placement === undefined || replica.phase !== 'up') return
  const { epoch, replicas, recovery = 0 } = record.placement
  const seenEpoch = pass.stateOf(context.self.peerId)?.seenEpoch ?? 0
  if (seenEpoch >= epoch || commitIndex < epoch || recovery !== (saved.recovery ?? 0)) return
  // Skip the report if no replica has former addresses. Each node then blocks at most one address.
  const hasFormer = Object.values(record.replicas).some(({ value }) => value.former !== undefined)
  const hasLeft = usedAddresses(record).some(({ raftId }) => !replicas.some((placed) => placed.raftId === raftId))
  if (hasFormer && hasLeft) pass.report({ status: 'active', seenEpoch: epoch })
}
