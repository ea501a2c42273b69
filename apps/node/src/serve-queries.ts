import type { Coordinator } from '@dbcluster/coordinator'
import type { Network } from '@dbcluster/network'
import {
  CLIENT_PROTOCOL,
  DATA_VERSION_PROTOCOL,
  FORWARD_PROTOCOL,
  LIMITS,
  PAGE_LOG_PROTOCOL,
  SHARED_LOG_PROTOCOL,
  SHARED_LOG_REQUEST_PROTOCOL,
  SLEEPERS_PROTOCOL,
  STANDING_LEASE_PROTOCOL,
  WATCH_PROTOCOL,
} from '@dbcluster/protocol'
import type { QueryService } from '@dbcluster/query'
import { serveMembers } from './serve-members.js'

/** Applications bring a credential; what comes by the other protocols was vouched for by a member of the roster. */
export const serveQueries = (network: Network, coordinator: Coordinator, query: QueryService): void => {
  network.handle(CLIENT_PROTOCOL, (incoming) => query.handleClient(incoming), { audience: 'everyone' })
  serveMembers(network, coordinator)
  const fromMembers = { allow: (peerId: string) => coordinator.trusts(peerId) }
  network.handle(FORWARD_PROTOCOL, (incoming) => query.handleForward(incoming), fromMembers)
  network.handleMessages(STANDING_LEASE_PROTOCOL, (incoming) => query.leases.receive(incoming), fromMembers)
  network.handle(PAGE_LOG_PROTOCOL, ({ from, payload }) => query.pageLogHandOver.handle(from, payload), fromMembers)
  network.handle(SLEEPERS_PROTOCOL, (incoming) => query.sleepers.handle(incoming), fromMembers)
  network.handleMessages(SHARED_LOG_PROTOCOL, (incoming) => query.sharedLogs.receive(incoming), fromMembers)
  network.handle(SHARED_LOG_REQUEST_PROTOCOL, (incoming) => query.sharedLogs.handle(incoming), fromMembers)
  const requestsMax = LIMITS.waitingRequests
  network.handle(WATCH_PROTOCOL, (incoming) => query.handleClient(incoming), { audience: 'everyone', requestsMax })
  network.handle(DATA_VERSION_PROTOCOL, (incoming) => query.live.handleVersion(incoming), {
    requestsMax,
    ...fromMembers,
  })
  network.onPeerDisconnected((peerId) => {
    if (coordinator.trusts(peerId)) query.live.onMemberDisconnected(peerId)
  })
  coordinator.onChanged((change) => {
    if (change.type !== 'recordChanged') return
    query.leases.onRecordChanged(change.record)
    query.live.onRecordChanged(change.record)
    query.sharedLogs.onRecordChanged(change.record)
  })
}
