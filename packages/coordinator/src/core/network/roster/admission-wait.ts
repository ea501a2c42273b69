import { LIMITS, type Roster } from '@dbcluster/protocol'

/** Why a node is not a member of the network yet, as far as the node itself can see, and what its operator can do. */
export const admissionWait = (
  roster: Roster | undefined,
  connected: readonly string[],
): { readonly reason: string; readonly advice: string } => {
  if (roster === undefined && connected.length === 0)
    return {
      reason: 'no node of the network is connected',
      advice:
        'check that the nodes in discovery.bootstrap_peers run, can be reached from here, and have the same network key and cluster key',
    }
  if (roster === undefined)
    return {
      reason: 'no connected node is a member of a network',
      advice: 'start one node without discovery.bootstrap_peers: it founds the network',
    }
  const { members } = roster
  const reached = members.filter(({ peerId }) => connected.includes(peerId)).length
  if (reached <= members.length / 2)
    return {
      reason: `${reached} of the ${members.length} members are connected, and a majority must agree`,
      advice: 'start the members that are down, and check that this node can reach them',
    }
  if (members.length >= LIMITS.rosterMembers)
    return {
      reason: `the network has ${members.length} members, which is the maximum`,
      advice: 'remove a node that will not come back with `dbcluster node forget`',
    }
  return {
    reason: 'the members have not agreed yet',
    advice:
      'wait some seconds, or minutes with very many databases; if this stays, look for warnings in the logs of the members',
  }
}
