import { monotonicMs } from '@dbcluster/base'
import { type Consistency, type StopRecord, splitInternalName } from '@dbcluster/protocol'
import type { DatabaseComponents } from '../components.js'
import { LEASE_MS, type ReadLease } from './read-lease.js'

type Components = Pick<DatabaseComponents, 'coordinator' | 'replicas'>

/** A lease on the file of a sleeping replica, and the record of its stop. */
export interface SleepingLease extends ReadLease {
  readonly stopped: StopRecord
}

/**
 * A lease on the file of a sleeping database, without waking it. A majority of the replicas first confirms that the database sleeps,
 * so the lease serves every consistency. Only `none` needs no confirmation.
 * @returns undefined if the database is awake or waking, if the replica here had not applied everything, or without that majority
 */
export const sleepingLease = async (
  components: Components,
  name: string,
  consistency: Consistency,
): Promise<SleepingLease | undefined> => {
  const { coordinator } = components
  const untilMs = monotonicMs() + LEASE_MS
  const known = coordinator.ownReplica(name).stopped
  // For a replica that is still stopping, the proof waits until it has stopped.
  const proven =
    consistency === 'none' && known !== undefined
      ? known
      : (await coordinator.ask({ kind: 'proveAsleep', name }).catch(() => undefined))?.proof
  return leaseOnStopped(components, name, { stopped: proven, untilMs })
}

/** A lease on the file, if the replica's directory is unchanged since the stop in `stopped`. */
export const leaseOnStopped = async (
  { coordinator, replicas }: Components,
  name: string,
  { stopped: proven, untilMs }: { readonly stopped: StopRecord | undefined; readonly untilMs: number },
): Promise<SleepingLease | undefined> => {
  if (proven === undefined) return undefined
  // A record that cannot be read proves nothing. The read then wakes the database, and the start of the replica reports the cause.
  const onDisk = await replicas.stopRecord(name).catch(() => undefined)
  const { stopped } = coordinator.ownReplica(name)
  if (stopped === undefined || !isSame(proven, stopped) || !isSame(onDisk, stopped)) return undefined
  const file = { path: replicas.file(name), run: `asleep in ${stopped.run}`, tenant: splitInternalName(name).app }
  return { role: 'asleep', file, term: stopped.lastTerm, untilMs, stopped }
}

/** A directory that was emptied, or replaced by an older copy, has the record of another stop, or none. */
const isSame = (a: StopRecord | undefined, b: StopRecord): boolean =>
  a?.clusterId === b.clusterId && a.run === b.run && a.lastIndex === b.lastIndex && a.lastTerm === b.lastTerm
