import { setTimeout as pause } from 'node:timers/promises'
import type { StopRecord } from '@dbcluster/protocol'
import type { RaftView } from '../internals/raft-view.js'
import { lookAgainMs } from '../process/look-again.js'
import type { Other } from './situation.js'
import type { WatchedReplica } from './watched-replica.js'

/** An election takes a round trip and a few syncs. Raft retries a follower that was not up yet after 10 ms, and then ever later. */
const LOOKS = { election: { shortestMs: 10, longestMs: 100 }, contact: { shortestMs: 30, longestMs: 250 } } as const
/** A leader sends up to 64 entries at a time. So a follower that has got this few has all that the leader had. */
const FEW_ENTRIES = 16

/** A replica that starts with its stop record, so its snapshot has its whole log. */
export interface Wake {
  readonly stopped: Pick<StopRecord, 'lastIndex' | 'lastTerm'>
  /** Whether it stands for election. Two candidates would take each other's votes. */
  readonly isFirst: boolean
}

/**
 * Finds or becomes the leader after a wake. The reports of the other nodes show which replicas are up and which one leads, so
 * this needs few requests. Call it when rqlited answers. It never rejects.
 * @returns whether the replica is ready. After a period at most, it leaves the rest to the usual elections and polls
 */
export const findFirstLeader = async (replica: WatchedReplica, wake: Wake, signal: AbortSignal): Promise<boolean> => {
  const { init, client, periodMs } = replica
  const options = { signal, timeoutMs: periodMs }
  const mayStand = (): boolean => wake.isFirst && !replica.isRetired && canWin(replica)
  const holdsSoon = async (step: keyof typeof LOOKS, holds: () => Promise<boolean>): Promise<boolean> => {
    for (const beganMs = performance.now(); !signal.aborted && performance.now() - beganMs < periodMs; ) {
      if (await holds().catch(() => false)) return true
      await pause(lookAgainMs(performance.now() - beganMs, LOOKS[step]))
    }
    return false
  }

  if (!(await replica.until(() => replica.others.some(leads) || mayStand(), periodMs)) || signal.aborted) return false
  if (!mayStand()) {
    const hasEntries = async (): Promise<boolean> => hasHeardLeader(await client.status(options), wake)
    return (await holdsSoon('contact', hasEntries)) && isLevel(replica.view, wake)
  }
  await init.port.stand()
  await pause(LOOKS.election.shortestMs)
  return holdsSoon('election', async () => {
    await client.readThroughRaft({ forward: false, ...options })
    return (await client.status(options)).isLeader
  })
}

/** A leader that is busy is still stopping after the last run. */
const leads = ({ contact, report }: Other): boolean => contact === 'heard' && report.role === 'leader' && !report.isBusy

/** Whether a majority has just started, and no leader would be deposed. A replica reports term 0 until its first status. */
const canWin = ({ others, init, view }: WatchedReplica): boolean => {
  const started = others.filter(
    ({ contact, report }) => contact === 'heard' && report.role === 'follower' && report.term === 0,
  )
  const hasRival = others.some(({ report }) => report.role === 'leader' || report.role === 'candidate')
  return !hasRival && view?.leaderId === undefined && 1 + started.length > init.startsWith.length / 2
}

const hasHeardLeader = (view: RaftView, { stopped }: Wake): boolean =>
  view.leaderId !== undefined && view.lastLogTerm === view.term && view.lastLogIndex > stopped.lastIndex

/** Whether a follower has missed no run, and the leader has only just begun. */
const isLevel = (view: RaftView | undefined, { stopped }: Wake): boolean =>
  view !== undefined && view.term <= stopped.lastTerm + 1 && view.lastLogIndex <= stopped.lastIndex + FEW_ENTRIES
