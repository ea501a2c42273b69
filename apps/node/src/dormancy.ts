import type { Coordinator } from '@dbcluster/coordinator'
import { type DbClusterError, OLDEST_LEVEL, SHARED_LOG_PREFIX, toDbClusterError } from '@dbcluster/protocol'
import type { ReplicaHost } from '@dbcluster/rqlite'

/**
 * Starts work that a dormant node must not do: now, or when the level of the network has risen.
 * @param start resolves to a function that stops the work
 * @param onFailed gets the error of a later start
 * @returns a function that stops the work, or cancels its start
 */
export const afterDormancy = async (
  coordinator: Pick<Coordinator, 'level' | 'onChanged'>,
  start: () => Promise<() => Promise<void>>,
  onFailed: (error: DbClusterError) => void,
): Promise<() => Promise<void>> => {
  if (coordinator.level >= OLDEST_LEVEL) return start()
  let starting: ReturnType<typeof start> | undefined
  // The node's own record changes when its dormancy ends.
  const stopListening = coordinator.onChanged(() => {
    if (coordinator.level < OLDEST_LEVEL) return
    stopListening()
    starting = start()
    starting.catch((error: unknown) => onFailed(toDbClusterError(error)))
  })
  return async () => {
    stopListening()
    const stop = await starting?.catch(() => undefined)
    await stop?.()
  }
}

/** The databases and shared logs whose replicas on a node may have a process. */
export const awakeOn = (coordinator: Pick<Coordinator, 'databases' | 'records'>, peerId: string): readonly string[] =>
  [...coordinator.records(SHARED_LOG_PREFIX).filter(({ deleted }) => !deleted), ...coordinator.databases('')]
    .filter(({ replicas }) => (replicas[peerId]?.value.status ?? 'stopped') !== 'stopped')
    .map(({ name }) => name)

/**
 * Stops the rqlited processes that have outlived a killed run of a dormant node. The node adopts none, and the other nodes could not
 * write while such a process leads.
 */
export const stopOrphans = async (
  coordinator: Pick<Coordinator, 'level' | 'databases' | 'records'>,
  replicas: Pick<ReplicaHost, 'sleep'>,
  peerId: string,
): Promise<void> => {
  for (const name of awakeOn(coordinator, peerId)) {
    if (coordinator.level >= OLDEST_LEVEL) return
    // For a replica that the host has not started, this only ends a stray process.
    await replicas.sleep(name, { run: 0 })
  }
}
