import type { Coordinator } from '@dbcluster/coordinator'
import type { Network } from '@dbcluster/network'
import { CLIENT_PROTOCOL, FORWARD_PROTOCOL, LEASE_PROTOCOL, STANDING_LEASE_PROTOCOL } from '@dbcluster/protocol'
import type { QueryService } from '@dbcluster/query'

/** Applications bring a credential; what comes by the other protocols was vouched for by a member of the roster. */
export const serveQueries = (network: Network, coordinator: Coordinator, query: QueryService): void => {
  network.handle(CLIENT_PROTOCOL, (incoming) => query.handleClient(incoming), { audience: 'everyone' })
  const fromMembers = { allow: (peerId: string) => coordinator.trusts(peerId) }
  network.handle(FORWARD_PROTOCOL, (incoming) => query.handleForward(incoming), fromMembers)
  network.handle(LEASE_PROTOCOL, (incoming) => query.handleLease(incoming), fromMembers)
  network.handleMessages(STANDING_LEASE_PROTOCOL, (incoming) => query.leases.receive(incoming), fromMembers)
  coordinator.onChanged((change) => {
    if (change.type === 'recordChanged') query.leases.onRecordChanged(change.record)
  })
}
