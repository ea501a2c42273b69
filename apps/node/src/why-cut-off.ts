import type { Coordinator } from '@dbcluster/coordinator'
import type { Network } from '@dbcluster/network'

/** Why clients had better use another node; undefined if this one is a member, is not dormant, and reaches a majority of the members. */
export const whyCutOff = (
  { roster, upgradeWait }: Pick<Coordinator, 'roster' | 'upgradeWait'>,
  network: Pick<Network, 'peerId' | 'connectedPeers' | 'health'>,
): string | undefined => {
  const members = roster?.members.map(({ peerId }) => peerId) ?? []
  if (!members.includes(network.peerId)) return 'this node is not a member of a network'
  if (upgradeWait !== undefined) return 'this node waits for the upgrade of its network'
  // A broken link closes no connection, but the next health check goes unanswered.
  const answering = network.connectedPeers().filter((peerId) => network.health(peerId).missed === 0)
  const reached = 1 + answering.filter((peerId) => members.includes(peerId)).length
  return reached > members.length / 2 ? undefined : `this node reaches ${reached} of the ${members.length} members`
}
