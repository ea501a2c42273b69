import { setTimeout as pause } from 'node:timers/promises'
import type { ReplicaSpec, ReplicaStart } from '../arguments/replica-spec.js'
import { timingOf } from '../arguments/timing.js'
import { type Address, addressOf, dial } from '../client/dial.js'
import type { RqliteClient } from '../client/rqlite-client.js'
import { lookAgainMs } from '../process/look-again.js'
import { raftPortOf } from './raft-port.js'

/** The shortest and longest poll interval. Both must be far below Raft's heartbeat timeout (500 ms or more), or `isMajorityUp` would give up. */
const LOOKS = { shortestMs: 10, longestMs: 60 } as const

/**
 * Makes a starting replica stand for election as soon as it can win. The replica would otherwise wait up to twice the heartbeat
 * timeout for a leader, and that wait would be the slowest part of waking a database.
 *
 * Only one of the replicas that start together may do this, because two candidates would split the votes.
 */
export const standForElection = async (spec: ReplicaSpec, client: RqliteClient, signal: AbortSignal): Promise<void> => {
  const canWin = spec.start.kind === 'bootstrap' ? isFounded(client, signal) : isMajorityUp(spec, signal)
  if (await canWin) await raftPortOf(spec).stand()
}

/** Starts an election early if this replica is the designated candidate. The candidate has `rank` 0, or is the first replica of a new database. */
export const standIfFirst = async (
  request: { readonly rank?: number; readonly start: ReplicaStart },
  spec: ReplicaSpec,
  { client, signal }: { readonly client: RqliteClient; readonly signal: AbortSignal },
): Promise<void> => {
  const { start } = spec
  const isSeeded = request.rank === undefined && request.start.kind === 'bootstrap' && 'voters' in start
  if (isSeeded && (await isMajorityUp(spec, signal, { mayDepose: true }))) await raftPortOf(spec).stand()
  else if (request.rank === 0 || start.kind === 'bootstrap') await standForElection(spec, client, signal)
}

/** Waits until this rqlited has bootstrapped its cluster as the only voter. Starting an election before then would make the bootstrap fail. */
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
 * Waits until a majority of the voters is up, including this replica.
 * Returns false if a leader may already exist, so that the caller does not depose it. Raft's normal election timeout then applies.
 * A voter starts no election during its first heartbeat timeout. So a leader can exist only if some voter may have been up for longer than that.
 * @param options.mayDepose the flag that skips the check for a leader. Set it when creating a database from a file, where the other replicas
 *   start first. Deposing a leader is harmless then, because the database serves no requests yet
 */
const isMajorityUp = async (own: ReplicaSpec, signal: AbortSignal, { mayDepose = false } = {}): Promise<boolean> => {
  const { start, timing } = own
  if (start.kind !== 'restart' || start.voters === undefined) return false
  const { heartbeatMs } = timingOf(timing)
  const others = start.voters.filter(({ id }) => id !== own.raftId).map(({ address }) => addressOf(address))
  const all = [{ host: own.raftHost, port: own.raftPort }, ...others]
  const up = new Set<number>()
  const downAtMs = all.map(() => Number.NEGATIVE_INFINITY)
  const look = async (index: number, address: Address): Promise<void> => {
    const nowMs = performance.now()
    // Verify each other voter's certificate, because another database may now use its port. Skip this for our own port (index 0), which is reserved.
    if ((await dial(address, index === 0 ? undefined : own, heartbeatMs / 4)) === 'absent') downAtMs[index] = nowMs
    else up.add(index)
  }
  const beganMs = performance.now()
  while (!signal.aborted) {
    await Promise.all(all.flatMap((address, index) => (up.has(index) ? [] : [look(index, address)])))
    if (!mayDepose && downAtMs.some((atMs) => performance.now() - atMs > heartbeatMs)) return false
    if (up.has(0) && up.size > all.length / 2) return true
    await pause(lookAgainMs(performance.now() - beganMs, LOOKS))
  }
  return false
}
