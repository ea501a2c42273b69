import { setTimeout as pause } from 'node:timers/promises'
import { hasCommandAfter, LiveRaftLog } from '../internals/live-raft-log.js'
import type { RaftView } from '../internals/raft-view.js'
import { type Hosted, subjectOf } from './hosted.js'
import type { Snapshots } from './snapshots/snapshots.js'
import { viewOf } from './view-of.js'

/** A follower learns of a commit within 100 ms, and the leader waits 1.5 s for it to stop. */
const POLLS = { count: 40, everyMs: 30 } as const
/** A late entry, such as the read of a replica that has just started, needs one more snapshot. */
const SNAPSHOTS_MAX = 2

/**
 * Takes the snapshot with which a replica falls asleep.
 * @param lastIndex where the leader's log ends; 0 if that is unknown
 * @returns the status that the snapshot holds; undefined unless it has the whole log, and that is committed
 */
export const takeLastSnapshot = async (
  hosted: Hosted,
  snapshots: Snapshots,
  lastIndex: number,
): Promise<RaftView | undefined> => {
  for (let count = 0; count < SNAPSHOTS_MAX; count += 1) {
    const view = await settledViewOf(hosted, lastIndex)
    // Without a stop record, a snapshot still shortens the next start, and lets the replica change its ports.
    if (view === undefined) return void (await snapshots.take(subjectOf(hosted)))
    if (!(await snapshots.takeAmidWrites(subjectOf(hosted, view)))) return undefined
    if (await isSettled(hosted, view)) return view
  }
  return undefined
}

/** Waits until the replica has the leader's log, and has applied its own. The last status holds while the log has not grown. */
const settledViewOf = async (hosted: Hosted, lastIndex: number): Promise<RaftView | undefined> => {
  const { process, watched } = hosted
  const isFinal = async (view: RaftView | undefined): Promise<boolean> =>
    view !== undefined && view.lastLogIndex >= lastIndex && isSettled(hosted, view)
  let view = watched?.view
  if (await isFinal(view)) return view
  for (let count = 0; count < POLLS.count; count += 1) {
    view = await viewOf(process.client)
    if (await isFinal(view)) return view
    const isComing =
      process.state.phase === 'launching' || (process.state.phase === 'starting' && !process.state.answered)
    // Only a leader can commit the rest. A leader that has announced its last index waits for this replica.
    if (lastIndex === 0 ? view?.leaderId === undefined : view === undefined && !isComing) break
    await pause(POLLS.everyMs)
  }
  return view && (await isSettled(hosted, view)) ? view : undefined
}

/** Whether the log ends where the status says, and the file has all of it. Raft counts an entry as applied before SQLite has it. */
const isSettled = async ({ spec: { directory } }: Hosted, view: RaftView): Promise<boolean> => {
  const { lastLogIndex, commitIndex, appliedIndex, fsmIndex, snapshotIndex } = view
  if (lastLogIndex === 0 || commitIndex !== lastLogIndex || appliedIndex !== lastLogIndex) return false
  try {
    const end = await LiveRaftLog.read(directory, (log) => log.indexAt(-1))
    return end <= lastLogIndex && !(await hasCommandAfter(directory, Math.max(fsmIndex, snapshotIndex)))
  } catch {
    return false
  }
}
