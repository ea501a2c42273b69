import { LiveRaftLog } from '../../internals/live-raft-log.js'
import type { Hosted } from '../hosted.js'
import { viewOf } from '../view-of.js'

/** How long a status is reused while the log does not grow. A new status could only show that the leader has lost its role. */
const STATUS_AGE_MAX_MS = 10_000

/** How far a running replica has applied its log. */
export interface AppliedState {
  readonly appliedIndex: number
  /** Whether the replica leads, and has applied all entries of earlier leaders. */
  readonly isLeader: boolean
  /** The number of the replica's process that reported this state. */
  readonly launch: number
  readonly askedAtMs: number
}

/**
 * Finds how far a replica has applied its log. This needs rqlited's status, because the log of an isolated leader has entries
 * that are never committed. A status is much slower than a read of the log, so `last` is reused while the log has not grown.
 * @returns undefined when rqlited does not answer
 */
export const appliedStateOf = async (
  { process, spec, watched }: Hosted,
  last: AppliedState | undefined,
): Promise<AppliedState | undefined> => {
  const [launch, askedAtMs] = [process.state.launches, performance.now()]
  const rests = watched?.restingView !== undefined && watched.restingView.isLeader === last?.isLeader
  const isRecent = last?.launch === launch && (rests || askedAtMs - last.askedAtMs < STATUS_AGE_MAX_MS)
  if (isRecent && (await LiveRaftLog.read(spec.directory, (log) => log.indexAt(-1))) === last.appliedIndex) return last
  const view = await viewOf(process.client)
  if (view === undefined) return undefined
  return LiveRaftLog.read(spec.directory, async (log) => {
    // rqlited counts only commands. Raft's own entries change no data, so they are applied as soon as they are committed.
    let [appliedIndex, term] = [view.fsmIndex, 0]
    for await (const entry of log.entries(appliedIndex)) {
      const isNext = entry.index === appliedIndex + 1 && entry.index <= view.commitIndex && !entry.isCommand
      if (entry.index !== appliedIndex && !isNext) break
      appliedIndex = entry.index
      term = entry.term
    }
    return { appliedIndex, isLeader: view.isLeader && term === view.term, launch, askedAtMs }
  })
}
