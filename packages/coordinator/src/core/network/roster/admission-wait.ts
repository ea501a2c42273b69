import { LIMITS, type Roster } from '@dbcluster/protocol'
import type { CoreContext } from '../../context.js'
import type { Namesake } from './namesake.js'

/** Why a node is not a member of the network yet, and what its operator can do. */
export type AdmissionWait = { readonly reason: string; readonly advice: string }

/** Why a node is not a member of the network yet, as far as the node itself can see, and what its operator can do. */
export const admissionWait = (
  roster: Roster | undefined,
  connected: readonly string[],
  labelOf: (peerId: string) => string = String,
  self?: string,
): { readonly reason: string; readonly advice: string } => {
  if (roster === undefined && connected.length === 0)
    return {
      reason: 'no node of the network is connected',
      advice:
        'check that the nodes in discovery.founders or discovery.bootstrap_peers run, can be reached from here, and have the same network key and cluster key',
    }
  if (roster === undefined)
    return {
      reason: 'no connected node is a member of a network',
      advice:
        'start all nodes in discovery.founders, or one node without discovery.bootstrap_peers: they found the network',
    }
  const { members } = roster
  const reached = members.filter(({ peerId }) => connected.includes(peerId)).length
  if (reached <= members.length / 2)
    return {
      reason: `${reached} of the ${members.length} members are connected, and a majority must agree`,
      advice:
        'start the members that are down, and check that this node can reach them. If their data is lost, run `dbcluster network recover` on a member that remains',
    }
  if (members.length >= LIMITS.rosterMembers)
    return {
      reason: `the network has ${members.length} members, which is the maximum`,
      advice: 'remove a node that will not come back with `dbcluster node forget`',
    }
  // The roster may list this node with an earlier store. The members remove that entry by themselves.
  const isUp = (peerId: string): boolean => peerId === self || connected.includes(peerId)
  return (
    riskOfAdmission(roster, isUp, labelOf) ?? {
      reason: 'the members have not agreed yet',
      advice:
        'wait some seconds, or minutes with very many databases; if this stays, look for warnings in the logs of the members',
    }
  )
}

/**
 * Refuses an admission while a member is down, if one more loss would then end the majority. The newcomer is often the same machine with
 * an empty disk. It would leave a dead member behind each time, until no majority remains to remove them.
 */
export const riskOfAdmission = (
  { members }: Roster,
  isUp: (peerId: string) => boolean,
  labelOf: (peerId: string) => string,
): AdmissionWait | undefined => {
  const down = members.map(({ peerId }) => peerId).filter((peerId) => !isUp(peerId))
  if (down.length === 0 || members.length - down.length > (members.length + 1) / 2) return undefined
  return {
    reason: `${down.map(labelOf).join(', ')} ${down.length === 1 ? 'is' : 'are'} down, so with a further member, one more loss would end the majority`,
    advice: 'start the members that are down, or remove those that will not come back with `dbcluster node forget`',
  }
}

/** Why a node waits for a member that has, or may have, its own name. Undefined without a majority, which is the first obstacle. */
export const nameWait = (
  context: CoreContext,
  namesake: Namesake | undefined,
  mayReplace: boolean,
): AdmissionWait | undefined => {
  if (!context.isMajorityWithUs(context.connected)) return undefined
  if (namesake === undefined) return mayReplace ? unknownNameWait(context) : undefined
  const { peerId, isReplaceable } = namesake
  const reason = `the member ${context.labelOf(peerId)} has the name of this node`
  if (context.isLive(peerId))
    return { reason: `${reason}, and is up`, advice: 'stop one of the two, or give this node another node.name' }
  if (isReplaceable && mayReplace)
    return { reason, advice: 'wait: this node replaces that member when a majority has missed it' }
  return { reason, advice: 'if that member will not come back, remove it with `dbcluster node forget`' }
}

/** An empty node knows the roster before the records of its members. It cannot tell yet whether a dead member has its name. */
const unknownNameWait = (context: CoreContext): AdmissionWait | undefined => {
  const unknown = context.members.find(({ peerId }) => !context.isLive(peerId) && !context.table.node(peerId))
  return (
    unknown && {
      reason: `the member ${context.labelOf(unknown.peerId)} is down, and may have the name of this node`,
      advice:
        'wait: this node replaces a dead member of its name. If the member has another name, start it, or remove it with `dbcluster node forget`',
    }
  )
}
