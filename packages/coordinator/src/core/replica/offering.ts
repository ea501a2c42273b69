import type { DeclineReason, NodeMessageOf } from '@dbcluster/protocol'
import { majorsOf, standingsOf } from '../database/placement/repair-facts.js'
import { declineReason } from './decline-reason.js'
import { remove } from './leaving.js'
import { discard, join } from './newcomers.js'
import type { Hosting, LocalReplicas } from './reconcile-context.js'
import { noteRepairWake } from './repair-wake.js'
import { newReplica, vacant } from './replica.js'

/*
 * This node as a host of newcomers. It answers the replacement messages of a leader's node: it offers ports, and starts or cancels the replica.
 */

type Components = Pick<Hosting, 'context' | 'replicas' | 'leases' | 'health'>

export const onNeeded = (
  components: Components,
  from: string,
  message: NodeMessageOf<'NODE_REPLACEMENT_NEEDED'>,
): void => {
  const { context, leases } = components
  context.merge([message.record])
  const { name, clusterId, repairId } = message
  const answer = (room: Partial<NodeMessageOf<'NODE_REPLACEMENT_OFFER'>>): void =>
    context.send(from, { type: 'NODE_REPLACEMENT_OFFER', name, clusterId, repairId, ...room })
  const declined = declines(components, name, clusterId)
  if (declined !== undefined) return answer({ declined })
  leases.begin({ from, name, answer })
}

/** Starts a newcomer, or lets it join. The leader's node repeats this message until the newcomer has joined. */
export const onConfirm = (
  components: Components,
  from: string,
  message: NodeMessageOf<'NODE_REPLACEMENT_CONFIRM'>,
): void => {
  const { name, clusterId, repairId, assignment, joins } = message
  const { context, replicas, leases } = components
  const before = replicas.get(name)
  if (before?.phase === 'removing') return
  if (before?.saved.assignment.raftId === assignment.raftId)
    return replicas.update(name, (pass) => {
      if (joins) join(pass)
      if (joins && message.woke) noteRepairWake(pass)
    })
  const record = context.usable(name)
  if (!leases.has(assignment.raftId) || record?.decree.clusterId !== clusterId || !isFree(replicas, name)) {
    leases.release(assignment.raftId)
    return context.send(from, { type: 'NODE_REPLACEMENT_OFFER', name, clusterId, repairId, declined: 'busy' })
  }
  if (before !== undefined) return replicas.update(name, (pass) => remove(pass, 'it is replaced by a new one'))
  leases.take(name, assignment)
  // Set `hashedMs`, so that a new replica does not trigger a comparison of all replicas.
  const newcomer = { ...newReplica({ ...vacant(record, assignment), role: 'warm' }), hashedMs: context.nowMs }
  replicas.begin(newcomer, (pass) => pass.report({ status: 'starting' }))
}

/** The leader's node no longer needs the newcomer, or chose another offer. */
export const onCancel = (
  components: Components,
  _from: string,
  { name, raftId }: NodeMessageOf<'NODE_REPLACEMENT_CANCEL'>,
): void => {
  const { replicas, leases } = components
  leases.release(raftId)
  if (replicas.get(name)?.saved.assignment.raftId === raftId) replicas.update(name, discard)
}

const declines = (components: Components, name: string, clusterId: string): DeclineReason | undefined => {
  const { context, replicas, leases } = components
  const record = context.usable(name)
  if (record?.decree.clusterId !== clusterId || !isFree(replicas, name)) return 'busy'
  const { rqliteMajor } = context.config
  if (majorsOf(context, standingsOf(components, record)).some((major) => major !== rqliteMajor)) return 'rqlite_major'
  const offered = leases.all().filter(({ generation }) => generation === undefined)
  const isBusy = offered.length + replicas.warmCount >= context.config.replacementsAtOnce
  return declineReason(components, { name, rqliteMajor }) ?? (isBusy ? 'busy' : undefined)
}

/** Whether this node can host a newcomer of this name: any existing replica is lost or being removed. */
const isFree = (replicas: LocalReplicas, name: string): boolean => {
  const { phase = 'removing' } = replicas.get(name) ?? {}
  return phase === 'removing' || phase === 'lost'
}
