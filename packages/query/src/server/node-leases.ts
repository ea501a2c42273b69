import { randomBytes } from 'node:crypto'
import { monotonicMs } from '@dbcluster/base'
import { SuspendWatch } from '@dbcluster/base/portable'
import { encodeMessage, STANDING_LEASE_PROTOCOL } from '@dbcluster/protocol'
import { type DatabaseComponents, StandingLeases } from '@dbcluster/replica'
import type { QueryComponents } from './components.js'

/** Gives the leases of a node its clock and its network. */
export const nodeLeases =
  ({ network, leaseMemory, countTraffic }: QueryComponents): DatabaseComponents['createLeases'] =>
  (databases) => {
    const { periodMs, startsAtMs } = leaseMemory
    const suspends = new SuspendWatch(monotonicMs)
    let isStored = false
    return new StandingLeases(
      { peerId: network.peerId, run: randomBytes(8).toString('hex'), periodMs, startsAtMs },
      {
        ...databases,
        nowMs: monotonicMs,
        takeSuspendedMs: () => suspends.takeMs(),
        callAfter: (delayMs, call) => {
          const timer = setTimeout(call, delayMs).unref()
          return () => clearTimeout(timer)
        },
        random: Math.random,
        reaches: (peerId) => network.connectedPeers().includes(peerId),
        send: (peerId, packet) => {
          if (!isStored) leaseMemory.storePeriod()
          isStored = true
          countTraffic(packet.messages.some((message) => 'name' in message) ? 'lease' : 'heartbeat', 1)
          network.notify(peerId, STANDING_LEASE_PROTOCOL, encodeMessage(packet))
        },
      },
    )
  }
