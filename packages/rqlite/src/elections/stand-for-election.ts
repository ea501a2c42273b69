import { setTimeout as pause } from 'node:timers/promises'
import type { ReplicaSpec, ReplicaStart } from '../arguments/replica-spec.js'
import { timingOf } from '../arguments/timing.js'
import { type Address, addressOf, dial } from '../client/dial.js'
import type { RqliteClient } from '../client/rqlite-client.js'
import { lookAgainMs } from '../process/look-again.js'
import { raftPortOf } from './raft-port.js'

/** The voters must have been seen down within one heartbeat timeout, which is 500 ms at least. */
const LOOKS = { shortestMs: 10, longestMs: 60 } as const

/**
 * Makes a replica that is being started stand for election as soon as it can win. By itself, a follower first waits for a leader, for
 * up to twice the heartbeat timeout. That was most of the time in which a database woke.
 *
 * Of the replicas that start together, only one may do this: two candidates would take each other's votes.
 */
export const standForElection = async (spec: ReplicaSpec, client: RqliteClient, signal: AbortSignal): Promise<void> => {
  const canWin = spec.start.kind === 'bootstrap' ? isFounded(client, signal) : isMajorityUp(spec, signal)
  if (await canWin) await raftPortOf(spec).stand()
}

/** Lets the replica {@link standForElection} if it is the one to do so: the first in rank, or the first of a new database. */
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

/** Resolves when this rqlited has founded its cluster, as the only voter. A candidate could not found one. */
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
 * Resolves when a majority of the voters is up, this one included. An election deposes the leader, if there is one. There can
 * be none while each voter was down within the last heartbeat timeout. Where this node cannot be sure of that, it answers false,
 * and the followers elect a leader by themselves.
 * @param options.mayDepose the database serves no request yet. The other replicas of a seed start before the first one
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
    // Another database may have the port of a voter that is down. This node has reserved its own port.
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
