import { setTimeout as pause } from 'node:timers/promises'
import type { ReplicaSpec } from '../arguments/replica-spec.js'
import { timingOf } from '../arguments/timing.js'
import { type Address, addressOf, dial, ownAddress } from '../client/dial.js'
import type { RqliteClient } from '../client/rqlite-client.js'
import { lookAgainMs } from '../process/look-again.js'
import { raftPortOf } from './raft-port.js'

/** The bounds of the poll interval. Keep them far below Raft's heartbeat timeout (at least 500 ms), or `isMajorityUp` may give up. */
const LOOKS = { shortestMs: 10, longestMs: 60 } as const

/**
 * Makes a starting replica stand for election as soon as it can win. Raft's own wait, up to two heartbeat timeouts, would dominate the wake time.
 * Only one of the replicas that start together may do this, because two candidates would split the votes.
 */
export const standForElection = async (spec: ReplicaSpec, client: RqliteClient, signal: AbortSignal): Promise<void> => {
  const canWin = spec.start.kind === 'bootstrap' ? isFounded(client, signal) : isMajorityUp(spec, signal)
  if (await canWin) await raftPortOf(spec).stand()
}

/** Waits for the bootstrap, because an early election would break it. Returns true if this rqlited is then the only voter, but not yet leader. */
const isFounded = async (client: RqliteClient, signal: AbortSignal): Promise<boolean> => {
  const beganMs = performance.now()
  while (!signal.aborted) {
    const view = await client.status({ signal }).catch(() => undefined)
    if (view !== undefined && view.voters.length > 0) return view.voters.length === 1 && !view.isLeader
    await pause(lookAgainMs(performance.now() - beganMs, LOOKS))
  }
  return false
}

/**
 * Waits until a majority of the voters is up, including this replica. Returns false if a leader may already exist: an election would depose it.
 *   The other replicas then start first and may elect a leader. That leader serves no requests yet
 */
const isMajorityUp = async (own: ReplicaSpec, signal: AbortSignal): Promise<boolean> => {
  const { start, timing } = own
  if (start.kind !== 'restart' || start.voters === undefined) return false
  const { heartbeatMs } = timingOf(timing)
  const others = start.voters.filter(({ id }) => id !== own.raftId).map(({ address }) => addressOf(address))
  const all = [ownAddress(own), ...others]
  const up = new Set<number>()
  const downAtMs = all.map(() => Number.NEGATIVE_INFINITY)
  const look = async (index: number, address: Address): Promise<void> => {
    const nowMs = performance.now()
    // Another database may have taken over a voter's port, so verify the certificate. Our own port (index 0) is reserved and needs no check.
    if ((await dial(address, index === 0 ? undefined : own, heartbeatMs / 4)) === 'absent') downAtMs[index] = nowMs
    else up.add(index)
  }
  const beganMs = performance.now()
  while (!signal.aborted) {
    await Promise.all(all.flatMap((address, index) => (up.has(index) ? [] : [look(index, address)])))
    // A voter that was last seen down over a heartbeat timeout ago may have started since, timed out, and won an election.
    if (downAtMs.some((atMs) => performance.now() - atMs > heartbeatMs)) return false
    if (up.has(0) && up.size > all.length / 2) return true
    await pause(lookAgainMs(performance.now() - beganMs, LOOKS))
  }
  return false
}
