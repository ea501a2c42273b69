import { lose } from './leaving.js'
import type { ReconcileContext } from './reconcile-context.js'
import { keyOf, runOf } from './replica.js'

/** Stops an rqlited that runs or starts on a disk that has turned out to be old. It could win an election against a newer replica. */
export const haltInDoubt = (pass: ReconcileContext): boolean => {
  const { replica, context } = pass
  if (context.mayStart || replica.phase !== 'up' || replica.process === 'down') return false
  pass.emit({ type: 'haltReplica', ...keyOf(replica) })
  pass.become({ process: 'down', actAtMs: 0 })
  pass.report({ status: 'starting' })
  return true
}

/**
 * Decides whether a replica goes on after most machines were set back by different amounts. Two old replicas could elect a leader that
 * lacks what the third one has applied. So only a bare majority stays, on the newest disks. Each election then needs all of them, and the
 * longest log wins. The cluster replaces the others.
 * @param newer the nodes whose disks are newer than this one
 */
export const keepOrLose = (pass: ReconcileContext, newer: readonly string[]): void => {
  const { replica, saved, record, others, majority } = pass
  const isDown = replica.phase === 'asleep' || (replica.phase === 'up' && replica.process === 'down')
  if (record === undefined || !isDown) return
  const own = pass.stateOf(pass.context.self.peerId)
  const states = [...pass.states, ...(own === undefined ? [] : [own])]
  const hasSlept = replica.phase === 'asleep' && saved.stopped?.run === saved.run
  const hasRunSince = !hasSlept || states.some((state) => runOf(state) > saved.run)
  if (!hasRunSince) return
  const better = others.filter(({ peerId }) => newer.includes(peerId) && pass.stateOf(peerId)?.status !== 'lost')
  if (better.length >= majority) lose(pass, 'its machine was set back, and a majority of the replicas is newer')
  // The record may have a report that this node made after the copy of its disk.
  else pass.report({ status: replica.phase === 'asleep' ? 'stopped' : 'starting' })
}
