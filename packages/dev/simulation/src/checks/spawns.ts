import { isSharedLog, isVoterOfLog } from '@dbcluster/protocol'
import type { Directory } from '../model/directory.js'
import { isGivenUp } from '../model/harm.js'
import type { StartReplica } from '../model/start-replica.js'
import type { SimNode } from '../sim-node.js'
import type { ObservedWorld } from './observed-world.js'

type Fail = (invariant: string, message: string) => never

/** What must hold in the moment in which a process of a member is started. */
export const checkSpawn = (
  world: ObservedWorld,
  peerId: string,
  start: StartReplica,
  directory: Directory,
  fail: Fail,
): void => {
  const { name, decree, assignment } = start
  const record = world.fabric.record(decree.clusterId, directory.recovery)
  const { kind } = start.start
  checkPlaces(world, peerId, name, fail)
  if (kind === 'bootstrap') fail('I6 bootstrap', `${name}: ${assignment.raftId} founds a cluster on ${peerId}`)
  if (kind === 'join' || kind === 'warm') return
  const held = record?.heldBy(assignment.raftId) ?? 0
  if (directory.log.lastIndex < held)
    fail(
      'I3 old copy',
      `${name}: ${assignment.raftId} starts on ${peerId} as a member with ${directory.log.lastIndex} entries, though it acknowledged ${held}`,
    )
  // An operator's word takes the loss of what the others have, in a history that they do not belong to.
  if (kind === 'recover' && (start.recovery ?? 0) <= directory.recovery)
    fail('I6 recovery', `${name}: ${assignment.raftId} goes on alone on ${peerId}, under the name that the others know`)
}

/** I10: a node never runs more rqlited than it has places, beside its shared logs. Processes of a store that it has lost are no longer its own. */
const checkPlaces = (world: ObservedWorld, peerId: string, name: string, fail: Fail): void => {
  const node = world.nodes.find((other) => other.peerId === peerId)
  if (node?.core === undefined) return
  if (isSharedLog(name) && !isVoterOfLog(name, peerId)) fail('log on its voters', `${peerId} starts ${name}`)
  if (isSharedLog(name)) return
  const { machine, incarnation, core } = node
  const others = machine
    .running()
    .filter((other) => !isSharedLog(other) && machine.directory(other)?.raftId.split('.')[1] === incarnation)
  if (others.length >= core.config.maxAwake)
    fail('I10 max_awake', `${peerId} starts ${name} beside [${others}], with ${core.config.maxAwake} places`)
}

/** I5: a member's directory is set aside only if its cluster ended, was never chosen, or has removed that member. */
export const checkSetAside = (
  world: ObservedWorld,
  node: SimNode,
  name: string,
  directory: Directory,
  fail: Fail,
): void => {
  const { clusterId, raftId } = directory
  const record = world.fabric.record(clusterId)
  if (record === undefined || !record.voters.some(({ id }) => id === raftId)) return
  // A recovered replica that never served anybody is given up when the lost majority comes back.
  if (record.recovery > 0 && !record.hasServed) return
  // Replicas of a store that the node has lost count as lost, whatever is in their directories.
  if (raftId.split('.')[1] !== node.incarnation) return
  const { votes } = world.monitor
  const generation = votes.generationOf(name, clusterId)
  if (generation === undefined || votes.hasEnded(name, generation)) return
  if (record.setBackIds.has(raftId)) return
  // `DamageChecks` has judged it when it was given up.
  if (isGivenUp(node.core?.parts.replicas.get(name)?.saved.lost)) return
  if (directory.log.lastIndex < record.heldBy(raftId) || node.machine.isOutdated(name, directory)) return
  fail('I5 disowned', `${node.peerId} sets the directory of ${raftId} aside, a voter of ${name}, which lives`)
}
