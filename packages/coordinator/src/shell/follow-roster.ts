import type { Network } from '@dbcluster/network'
import type { Coordinator } from './coordinator.js'

/**
 * Keeps connections to all members of the roster, at the addresses that they announce.
 * @returns a function that stops following
 */
export const followRoster = (
  coordinator: Pick<Coordinator, 'roster' | 'nodes' | 'onChanged'>,
  network: Pick<Network, 'peerId' | 'want' | 'unwant' | 'knownAddresses'>,
): (() => void) => {
  const wanted = new Set<string>()
  const update = (): void => {
    const members = new Set((coordinator.roster?.members ?? []).map((member) => member.peerId))
    members.delete(network.peerId)
    const addresses = new Map(coordinator.nodes().map((node) => [node.peerId, node.info.value.multiaddrs]))
    for (const peerId of members) network.want(peerId, addresses.get(peerId) ?? network.knownAddresses(peerId))
    for (const peerId of wanted) if (!members.has(peerId)) network.unwant(peerId)
    wanted.clear()
    for (const peerId of members) wanted.add(peerId)
  }
  const stop = coordinator.onChanged((change) => {
    if (change.type === 'rosterChanged') return update()
    // Each call costs a health check.
    const { record } = change
    if (record.kind === 'node' && wanted.has(record.peerId)) network.want(record.peerId, record.info.value.multiaddrs)
  })
  update()
  return stop
}
