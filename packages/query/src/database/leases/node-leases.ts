import { randomBytes } from 'node:crypto'
import { monotonicMs } from '@dbcluster/base'
import { encodeMessage, FIRST_LEVEL, STANDING_LEASE_LEVEL, STANDING_LEASE_PROTOCOL } from '@dbcluster/protocol'
import type { DatabaseComponents } from '../components.js'
import { StandingLeases, type StandingLeasesComponents } from './standing-leases.js'

/** The standing leases of a real node. Without the component `leaseMemory`, they stay off. */
export const createNodeLeases = (
  { coordinator, network, leaseMemory }: Pick<DatabaseComponents, 'coordinator' | 'network' | 'leaseMemory'>,
  databases: Pick<StandingLeasesComponents, 'endReads' | 'versionToGrant'>,
): StandingLeases => {
  const { periodMs = 1_000, startsAtMs = 0, confirmed = [] } = leaseMemory ?? {}
  return new StandingLeases(
    { peerId: network.peerId, run: randomBytes(8).toString('hex'), periodMs, startsAtMs, confirmed },
    {
      ...databases,
      nowMs: monotonicMs,
      callAfter: (delayMs, call) => {
        const timer = setTimeout(call, delayMs).unref()
        return () => clearTimeout(timer)
      },
      random: Math.random,
      isEnabled: () => leaseMemory !== undefined && (coordinator.level ?? FIRST_LEVEL) >= STANDING_LEASE_LEVEL,
      reaches: (peerId) => network.connectedPeers().includes(peerId),
      send: (peerId, packet) => network.notify?.(peerId, STANDING_LEASE_PROTOCOL, encodeMessage(packet)),
      storeConfirmed: (peerIds) => leaseMemory?.storeConfirmed(peerIds),
    },
  )
}
