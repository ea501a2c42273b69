import { LiveRaftLog } from '../../internals/live-raft-log.js'
import { type Hosted, routineViewOf } from '../hosted.js'

/** How long rqlited's status stays cached while its log does not grow. A loss of leadership can therefore go unnoticed for this long. */
const STATUS_AGE_MAX_MS = 10_000

/** How far a running replica has applied its log. */
export interface AppliedState {
  readonly appliedIndex: number
  /** Whether the replica leads, and has applied all entries of earlier leaders. */
  readonly isLeader: boolean
  /** How many times the replica's rqlited had been started when it reported this state. A different count reveals a restart. */
  readonly launch: number
  readonly askedAtMs: number
}

/**
 * Finds how far a replica has applied its log. The log file alone cannot show this, because it may contain entries that are never committed.
 * @returns undefined when rqlited does not answer
 */
export const appliedStateOf = async (
  hosted: Hosted,
  last: AppliedState | undefined,
): Promise<AppliedState | undefined> => {
  const { process, spec, watched } = hosted
  const [launch, askedAtMs] = [process.state.launches, performance.now()]
  const rests = watched?.restingView !== undefined && watched.restingView.isLeader === last?.isLeader
  const isRecent = last?.launch === launch && (rests || askedAtMs - last.askedAtMs < STATUS_AGE_MAX_MS)
  // Reuse a recent result if the log has no entries beyond it.
  if (isRecent && (await LiveRaftLog.read(spec.directory, (log) => log.indexAt(-1))) === last.appliedIndex) return last
  const view = await routineViewOf(hosted)
  if (view === undefined) return undefined
  return LiveRaftLog.read(spec.directory, async (log) => {
    // rqlited's applied index ignores Raft's internal entries. They change no data, so count them as applied once they are committed.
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
