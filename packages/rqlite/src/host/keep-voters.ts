import { hasConfigurationAfter } from '../internals/raft-log.js'
import type { RaftPeer } from '../internals/raft-peer.js'
import type { RaftView } from '../internals/raft-view.js'
import { votersAtStart } from '../power/voters-at-start.js'
import type { Hosted } from './hosted.js'
import { isChangeOfMembersLast, type SnapshotSubject, type Snapshots } from './snapshots/snapshots.js'
import type { TaskQueues } from './task-queues.js'
import { VIEW_LIMIT_MS } from './view-of.js'

/** With more new entries than this, the next snapshot is taken soon anyway. */
const ENTRIES_MAX = 1_000

/**
 * Takes a snapshot after each change of voters. The host writes new addresses into the newest snapshot.
 * A later configuration in the log would override them.
 * @param view what the replica has just told; undefined when it did not answer
 */
export const keepVoters = (
  hosted: Hosted,
  view: RaftView | undefined,
  subject: SnapshotSubject,
  snapshots: Snapshots,
  tasks: TaskQueues,
): void => {
  const text = textOf(view?.voters ?? [])
  if (view === undefined || text === '') return
  const before = hosted.votersKept
  const seenIndex = view.lastLogIndex
  if (before?.text === text) {
    const index = (view.sameVotersSince ?? Number.POSITIVE_INFINITY) <= before.index ? seenIndex : before.index
    hosted.votersKept = { text, index, seenIndex }
    const added = seenIndex - before.seenIndex
    // On a busy machine, polls come faster than checks end. A stop would wait for all of them.
    if (seenIndex === index || added > ENTRIES_MAX || hosted.awaitsVotersCheck) return
  }
  hosted.votersKept = { text, index: seenIndex, seenIndex }
  const { directory } = subject
  const isKept = async (): Promise<boolean> => textOf((await votersAtStart(directory)) ?? []) === text
  const isAsBefore = async (): Promise<boolean> =>
    before?.text === text && !(await hasConfigurationAfter(directory, before.index).catch(() => true))
  const keep = async (): Promise<void> => {
    hosted.awaitsVotersCheck = false
    if (hosted.end.signal.aborted || (await isAsBefore()) || (await isKept())) return
    // Nothing waits here for an entry behind the change: the database may be about to sleep. The next look finds it.
    if (isChangeOfMembersLast(view))
      void subject.client.readThroughRaft({ timeoutMs: VIEW_LIMIT_MS }).catch(() => undefined)
    else await snapshots.take(subject)
    if (!(await isKept())) hosted.votersKept = undefined
  }
  hosted.awaitsVotersCheck = true
  void tasks.queue(subject.name, keep).catch(() => {
    // The next poll tries again.
    hosted.votersKept = undefined
  })
}

const textOf = (voters: readonly RaftPeer[]): string =>
  voters
    .map(({ id, address }) => `${id} ${address}`)
    .sort()
    .join()
