import { randomBytes } from 'node:crypto'
import { monotonicMs } from '@dbcluster/base'
import { SuspendWatch } from '@dbcluster/base/portable'
import { encodeMessage, STANDING_LEASE_PROTOCOL } from '@dbcluster/protocol'
import {
  type DatabaseComponents,
  type LeaseMemory,
  type QueryNetwork,
  StandingLeases,
  type Terms,
} from '@dbcluster/replica'

/** Gives the leases of a node its clock and its network. */
export const nodeLeases =
  (
    network: QueryNetwork,
    memory: LeaseMemory | undefined,
    countTraffic: DatabaseComponents['countTraffic'],
  ): DatabaseComponents['createLeases'] =>
  (databases) => {
    const { periodMs = 1_000, startsAtMs = 0 } = memory ?? {}
    const Leases = memory === undefined ? UnconnectedLeases : StandingLeases
    const suspends = new SuspendWatch(monotonicMs)
    let isStored = false
    return new Leases(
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
        reaches: (peerId) => memory !== undefined && network.connectedPeers().includes(peerId),
        send: (peerId, packet) => {
          if (!isStored) memory?.storeConfirmed([])
          isStored = true
          countTraffic(packet.messages.some((message) => 'name' in message) ? 'lease' : 'heartbeat', 1)
          network.notify?.(peerId, STANDING_LEASE_PROTOCOL, encodeMessage(packet))
        },
      },
    )
  }

/**
 * For applications written before release 0.4.0, whose nodes exchange no lease messages. A write needs only the promise of its own node. Such a
 * lease excludes no other writer, so it serves no read: each `weak` read goes through Raft.
 */
class UnconnectedLeases extends StandingLeases {
  override get servesReads(): boolean {
    return false
  }

  override reachesMajority(): boolean {
    return true
  }

  override acquire(name: string, { writer }: Terms, untilMs: number): Promise<string> {
    return super.acquire(name, { writer, voters: [this.config.peerId] }, untilMs)
  }
}
