import type { DatabaseStatus, ReplicaActivity } from '@dbcluster/protocol'

/** Why a replica does not agree to sleep. @param reason what its coordinator says */
export const replicaAwakeBecause = (inFlight: number, reason: string | undefined): string | null =>
  inFlight > 0 ? `${inFlight} ${inFlight === 1 ? 'operation is' : 'operations are'} under way` : (reason ?? null)

/** Why a database does not sleep; null unless it is awake or wakes. It sleeps when all its replicas agree to. */
export const databaseAwakeBecause = (
  status: DatabaseStatus,
  replicas: readonly Pick<ReplicaActivity, 'status' | 'awake_because'>[],
): string | null => {
  if (status !== 'active' && status !== 'waking') return null
  const reasons = new Set(replicas.flatMap(({ awake_because }) => awake_because ?? []))
  if (reasons.size > 0) return [...reasons].join('; ')
  const silent = replicas.filter((replica) => replica.status === 'unreachable').length
  if (silent > 0)
    return `it is idle, and waits for ${silent} unreachable replica${silent === 1 ? '' : 's'} to agree to sleep`
  return replicas.length === 0 ? null : 'it is idle, and about to sleep'
}
