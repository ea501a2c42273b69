import { setTimeout as pause } from 'node:timers/promises'
import { type ClockReading, NetworkClock } from '@dbcluster/base'
import type { NodeConfig } from '@dbcluster/config'
import type { NetworkInit } from '@dbcluster/network'
import { decodeMessage, encodeMessage, type Roster } from '@dbcluster/protocol'

/** A reading counts for so many health checks, after which its node is unhealthy, and at least for `FRESH_MIN_MS`. */
const FRESH_CHECKS = 3
const FRESH_MIN_MS = 10_000
/** How long a node that has just started waits for the time of its network, before it dates things by its own clock. */
const SETTLE_MS = 3_000
const POLL_MS = 20

/** The clock of a node, and what its health checks need to exchange the time. */
export interface NodeClock {
  readonly clock: NetworkClock
  readonly healthNotes: NonNullable<NetworkInit['healthNotes']>
}

/** Each response to a health check carries a reading. */
export const openClock = ({ discovery }: NodeConfig, self: string, roster: () => Roster | undefined): NodeClock => {
  let checkAll = (): void => undefined
  const clock = new NetworkClock({
    self,
    members: () => roster()?.members.map(({ peerId }) => peerId) ?? [],
    freshMs: Math.max(FRESH_MIN_MS, FRESH_CHECKS * discovery.healthCheckIntervalMs),
    machineMs: () => Date.now(),
    steadyMs: () => performance.now(),
    onJump: () => checkAll(),
    awaitReadings: async (isKnown) => {
      for (const untilMs = performance.now() + SETTLE_MS; !isKnown() && performance.now() < untilMs; )
        await pause(POLL_MS)
    },
  })
  const healthNotes: NodeClock['healthNotes'] = {
    own: () => encodeMessage(clock.reading()),
    onNote: (peerId, note, tookMs) => {
      const reading = decodeMessage(note) as Partial<ClockReading> | null
      if (Number.isFinite(reading?.machineMs) && Number.isFinite(reading?.agreedMs ?? 0))
        clock.onReading(peerId, reading as ClockReading, tookMs)
    },
    onStale: (listener) => {
      checkAll = listener
    },
  }
  return { clock, healthNotes }
}
