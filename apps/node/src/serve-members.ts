import type { Coordinator } from '@dbcluster/coordinator'
import type { Network } from '@dbcluster/network'
import { encodeMessage, MEMBERS_PROTOCOL, type MemberList } from '@dbcluster/protocol'

/** Lets gateways learn the members and their addresses. A gateway has no credential, so the network key is enough. */
export const serveMembers = (network: Network, coordinator: Coordinator): void => {
  const answer = async (): Promise<Uint8Array> => encodeMessage(memberList(coordinator))
  network.handle(MEMBERS_PROTOCOL, answer, { audience: 'everyone' })
}

const memberList = (coordinator: Coordinator): MemberList | null => {
  const { roster } = coordinator
  if (roster === undefined) return null
  const addresses = new Map(coordinator.nodes().map((node) => [node.peerId, node.info.value.multiaddrs]))
  const members = roster.members.map(({ peerId }) => ({ peerId, multiaddrs: [...(addresses.get(peerId) ?? [])] }))
  return { networkId: roster.networkId, epoch: roster.epoch, members }
}
