import type { DatabaseRecord } from '@dbcluster/protocol'
import { failedReplica, hasGathered } from '../database/creation/generations.js'
import { isLeftInBootstrap } from '../upgrader.js'
import type { ReconcileContext } from './reconcile-context.js'

/**
 * Ends a creation whose cluster no proposer has established in time. The replica blocks its name meanwhile, so wait the full
 * `abandonMs` only while the cluster is still forming.
 */
export const abandon = (pass: ReconcileContext): boolean => {
  const { replica, known, nowMs } = pass
  const { config, stagger } = pass.context
  if (known?.established !== false || pass.hasSucceeded) return false
  const isLeft = replica.phase === 'found' && isLeftInBootstrap(pass) && pass.context.mayStart
  if (replica.phase !== 'forming' && replica.phase !== 'lost' && !isLeft) return false
  const untilMs = nowMs + (needsProposer(pass, known) ? config.successorAfterMs : config.abandonMs) * (1 + stagger)
  const abandonAtMs = Math.min(replica.abandonAtMs, untilMs)
  if (!pass.isDue(abandonAtMs)) {
    if (abandonAtMs !== replica.abandonAtMs) pass.become({ abandonAtMs })
    return false
  }
  pass.become({ abandonAtMs: untilMs })
  pass.hosting.creations.resolve(pass.saved.name)
  return true
}

/** Whether the cluster has formed or can no longer form. In both cases, the proposer must act next. */
const needsProposer = ({ context, hosting }: ReconcileContext, record: DatabaseRecord): boolean =>
  hasGathered(record, record.decree) ||
  failedReplica(record, record.decree) !== undefined ||
  record.decree.replicas.some(({ peerId }) => !context.isLive(peerId) || hosting.health.misses(peerId))
