import { statSync } from 'node:fs'
import { monotonicMs } from '@dbcluster/base'
import { type Consistency, type StopRecord, splitInternalName } from '@dbcluster/protocol'
import type { DatabaseComponents } from '../components.js'
import { LEASE_MS, type ReadLease } from './read-lease.js'

type Components = Pick<DatabaseComponents, 'coordinator' | 'replicas'>

/** Every page size of SQLite is a multiple of this. */
const PAGE_MIN_BYTES = 512

/** A lease on the file of a sleeping replica, with the record that was written when the replica stopped. */
export interface SleepingLease extends ReadLease {
  readonly stopped: StopRecord
}

/**
 * Gets a lease on the file of a sleeping database, without waking the database.
 * Unless the consistency is `none`, a majority of the replicas must confirm that the database is asleep. This proves that the file is up to date.
 * @returns undefined if the database is awake or waking, if the local replica had not applied its whole log, or if no majority confirms
 */
export const sleepingLease = async (
  components: Components,
  name: string,
  consistency: Consistency,
): Promise<SleepingLease | undefined> => {
  const { coordinator } = components
  const untilMs = monotonicMs() + LEASE_MS
  const known = coordinator.ownReplica(name).stopped
  // `known` is undefined while the replica is still stopping. Then even a `none` read calls `proveAsleep`, which waits for the stop.
  const proven =
    consistency === 'none' && known !== undefined
      ? known
      : (await coordinator.ask({ kind: 'proveAsleep', name }).catch(() => undefined))?.proof
  return leaseOnStopped(components, name, { stopped: proven, untilMs })
}

/** Returns a lease on the file of a stopped replica. Returns undefined unless `stopped` is the record of the replica's latest shutdown. */
export const leaseOnStopped = async (
  { coordinator, replicas }: Components,
  name: string,
  { stopped: proven, untilMs }: { readonly stopped: StopRecord | undefined; readonly untilMs: number },
): Promise<SleepingLease | undefined> => {
  if (proven === undefined) return undefined
  // If the stop record is unreadable, give no lease. The read then wakes the database, and the error is reported when the replica starts.
  const onDisk = await replicas.stopRecord(name).catch(() => undefined)
  const { stopped } = coordinator.ownReplica(name)
  if (stopped === undefined || !isSame(proven, stopped) || !isSame(onDisk, stopped)) return undefined
  const file = {
    path: replicas.file(name),
    run: `asleep in ${stopped.run}`,
    tenant: splitInternalName(name).app,
    ...(stopped.run === 0 && { isImmutable: true }),
  }
  return hasWholePages(file.path) ? { role: 'asleep', file, term: stopped.lastTerm, untilMs, stopped } : undefined
}

/** SQLite takes an empty file for a database without tables, and fills a partial page with zeros. It reports missing pages by itself. */
const hasWholePages = (path: string): boolean => {
  try {
    const { size } = statSync(path)
    return size > 0 && size % PAGE_MIN_BYTES === 0
  } catch {
    return false
  }
}

/** Whether two records describe the same shutdown. A mismatch can mean that the replica's directory was emptied or replaced by an older copy. */
const isSame = (a: StopRecord | undefined, b: StopRecord): boolean =>
  a?.clusterId === b.clusterId && a.run === b.run && a.lastIndex === b.lastIndex && a.lastTerm === b.lastTerm
