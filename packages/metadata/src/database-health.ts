import type { DatabaseRecord, DatabaseStatus, ReplicaState } from '@dbcluster/protocol'
import { toldState } from './damage.js'
import { effectiveReplicas, wantedReplicas } from './effective-replicas.js'

/** What is known of one replica: what its node says of it, or that this node does not answer. */
export type ReplicaCondition = ReplicaState['status'] | 'unreachable'

/** How a database is doing, all in all. */
export interface DatabaseHealth {
  readonly status: DatabaseStatus
  /** Replicas that serve, or that sleep in good order. */
  readonly replicasUp: number
  /** Replicas that the database should have. */
  readonly replicasWanted: number
  /** Replicas that are not there, or lost, failed or out of reach: those that wake up are not missing. */
  readonly replicasMissing: number
  /** For people: `1 of 3 replicas up`. */
  readonly summary: string
}

const SOUND: ReadonlySet<ReplicaCondition> = new Set(['active', 'stopped', 'starting'])

/** The only function that decides how a database is doing, from the conditions of its replicas. */
export const databaseHealth = (
  record: DatabaseRecord,
  conditionOf: (peerId: string) => ReplicaCondition,
): DatabaseHealth => {
  const conditions = effectiveReplicas(record).map(({ peerId }) => conditionOf(peerId))
  const status = record.established ? statusOf(conditions) : 'creating'
  const count = (condition: ReplicaCondition): number => conditions.filter((one) => one === condition).length
  // Without a majority, a replica that sleeps is still intact, and a recovery can begin from it.
  const sleeps = status === 'hibernating' || (status === 'unavailable' && count('active') === 0 && count('stopped') > 0)
  const replicasUp = count('active') + (status === 'hibernating' || status === 'unavailable' ? count('stopped') : 0)
  const replicasWanted = wantedReplicas(record)
  // A damaged replica that is kept may serve, and is missing all the same.
  const sound = effectiveReplicas(record).filter(
    ({ peerId }) => SOUND.has(conditionOf(peerId)) && toldState(record, peerId)?.damage === undefined,
  )
  const replicasMissing = Math.max(0, replicasWanted - sound.length)
  // While a replica moves there is one more than wanted for a moment.
  const summary = `${replicasUp} of ${Math.max(replicasWanted, replicasUp)} replicas ${sleeps ? 'asleep' : 'up'}`
  return { status, replicasUp, replicasWanted, replicasMissing, summary }
}

const statusOf = (conditions: readonly ReplicaCondition[]): DatabaseStatus => {
  const count = (condition: ReplicaCondition): number => conditions.filter((one) => one === condition).length
  const half = conditions.length / 2
  const [up, starting, asleep] = [count('active'), count('starting'), count('stopped')]
  if (up > half) return 'active'
  // Without a majority it does not serve, even if all the others come up.
  if (up + starting + asleep <= half) return 'unavailable'
  // Replicas that are up may still be on their way to sleep.
  return starting > 0 ? 'waking' : 'hibernating'
}

/** What a node last told the others of its replica; `starting` while it has told nothing of this cluster. */
export const toldCondition = (record: DatabaseRecord, peerId: string): ReplicaState['status'] =>
  toldState(record, peerId)?.status ?? 'starting'
