import type { ContentHash, ReplicaState } from '@dbcluster/protocol'
import type { HostAnswer } from '../host-questions.js'
import { DIFFERS } from './disowned.js'
import { lose } from './leaving.js'
import type { ReconcileContext } from './reconcile-context.js'
import { keyOf, runOf } from './replica.js'

/** How often the replicas of one database are compared at most. */
const COMPARE_EVERY_MS = 24 * 60 * 60_000
const QUIET_AFTER_START_MS = 10 * 60_000

/**
 * The initial `hashedMs` of a replica that sleeps when its node starts. It makes a comparison due soon, because the node may
 * never run for a whole day. The delay of `QUIET_AFTER_START_MS` keeps a start from hashing all sleeping replicas at once.
 */
export const hashedMsAtStart = (nowMs: number): number => nowMs + QUIET_AFTER_START_MS - COMPARE_EVERY_MS

/**
 * Compares what the replicas of a database hold while it sleeps. They have applied the same log, so they should hold the same. They
 * differ if one version of SQLite refused a statement that another accepted, or if another program wrote into a file. The node reports
 * a replica that differs from the majority as lost, and the leader replaces it.
 */
export const compare = (pass: ReconcileContext): boolean => {
  const { replica, saved, placed, context } = pass
  const stopped = replica.phase === 'asleep' && placed.length > 1 ? pass.stopped : undefined
  // Replicas that have never run have the same file. So do a copy and its source, which must not outvote a third replica.
  if (stopped === undefined || stopped.run === 0 || saved.copied !== undefined) return false
  const contentOf = (state: ReplicaState | undefined): readonly ContentHash[] =>
    state?.status === 'stopped' && runOf(state) === saved.run && state.content?.lastIndex === stopped.lastIndex
      ? [state.content]
      : []
  // Count only live nodes. While the replicas that agree are down, the local one may still be needed.
  const live = placed.filter(({ peerId }) => context.isLive(peerId))
  const contents = live.flatMap(({ peerId }) => contentOf(pass.stateOf(peerId)))
  const [own] = contentOf(pass.stateOf(context.self.peerId))
  if (own === undefined) {
    // Hash if another node has begun to compare, or if a comparison was due when the replica stopped. Using the current time
    // instead could make all sleeping replicas hash at once.
    const isWanted = contents.length > 0 || replica.processSinceMs >= replica.hashedMs + COMPARE_EVERY_MS
    if (!isWanted || replica.comparison !== undefined) return false
    pass.become({ comparison: 'hashing' })
    pass.emit({ type: 'hashContent', ...keyOf(replica) })
    return true
  }
  const hashes = contents.filter(({ madeBy }) => madeBy === own.madeBy).map(({ hash }) => hash)
  const ofMajority = hashes.find((hash) => hashes.filter((other) => other === hash).length > placed.length / 2)
  if (ofMajority === own.hash || replica.comparison === 'differing') return false
  if (ofMajority !== undefined) {
    lose(pass, DIFFERS)
    return true
  }
  if (hashes.length < placed.length) return false
  pass.become({ comparison: 'differing' })
  pass.log('error', 'The replicas of a database differ, and no majority agrees')
  return true
}

/** Publishes the hash of the replica's content. */
export const onHashed = (
  pass: ReconcileContext,
  { question, answer: found, error }: HostAnswer<'hashContent'>,
): void => {
  if (error !== undefined) pass.log('warn', 'A replica could not be compared with the others', { error: error.message })
  const stopped = pass.stopped
  if (found === undefined || stopped?.run !== question.run) return
  pass.become({ hashedMs: pass.nowMs })
  pass.report({ status: 'stopped', content: { lastIndex: stopped.lastIndex, ...found } })
}
