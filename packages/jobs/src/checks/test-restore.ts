import { setTimeout as pause } from 'node:timers/promises'
import { backupsOf, type RebuildComponents } from '@dbcluster/admin'
import type { Backup } from '@dbcluster/backup'
import { type DamagedBackup, DbClusterError } from '@dbcluster/protocol'
import { checkHistory, damageOf, type Workplace } from './check-history.js'

/** Older backups are verified so many at a time, so that the limit of requests loses few findings. */
const BACKUPS_AT_ONCE = 8

/** The limits of one test. */
export interface TestLimits {
  /** Requests to the store, without their repetitions. */
  readonly requestsMax: number
  /** The time between two requests. */
  readonly requestMs: number
  /** The pause before a fault is confirmed. */
  readonly confirmAfterMs: number
}

/** The outcome of a test. */
export interface Tested {
  /** Why a restore would fail. Absent: the test has passed. */
  readonly fault?: string | undefined
  /** The limit of requests has ended the test before it reached the oldest backup. */
  readonly isPartial: boolean
  readonly requests: number
}

/**
 * Does what `backup check` does, from the newest backup to the oldest, until the limit of requests. It reads only the store, so it wakes nothing.
 * @throws DbClusterError `BACKUP_STORE_FAILED`, `DISK_FULL`, `RQLITED_REFUSED`
 */
export const testRestore = async (
  node: RebuildComponents,
  { name, requestsMax, requestMs, confirmAfterMs }: TestLimits & { readonly name: string },
  work: Workplace,
): Promise<Tested> => {
  const { signal } = work
  const usedUp = new DbClusterError('QUOTA_EXCEEDED', `the test has used its ${requestsMax} requests`)
  let [requests, nextMs, isUsedUp] = [0, 0, false]
  const meter = async (count: number): Promise<void> => {
    isUsedUp ||= requests + count > requestsMax
    if (isUsedUp) throw usedUp
    requests += count
    const waitMs = Math.max(0, nextMs - performance.now())
    nextMs = performance.now() + waitMs + count * requestMs
    if (waitMs > 0) await pause(waitMs, undefined, { signal })
  }
  const attempt = async (): Promise<Omit<Tested, 'requests'>> => {
    let isOpened = false
    try {
      const reading = { ...node, backups: backupsOf(node).metered(meter) }
      const fault = await findFault(reading, { name, onOpened: () => (isOpened = true) }, work)
      // A reader may take the refusal of a request for damage.
      if (!isUsedUp) return { fault, isPartial: false }
    } catch (error) {
      if (!isUsedUp) throw error
    }
    const tooLarge = `its newest backup needs more than ${requestsMax} requests: raise backup.check_requests`
    return { fault: isOpened ? undefined : tooLarge, isPartial: true }
  }
  const first = await attempt()
  if (first.fault === undefined || first.isPartial) return { ...first, requests }
  // A new database gets its backup within seconds, and a cleaning or a purge may have deleted what the test was reading.
  await pause(confirmAfterMs, undefined, { signal })
  const second = await attempt()
  return { ...(second.isPartial ? first : second), requests }
}

const findFault = async (
  node: RebuildComponents,
  { name, onOpened }: { readonly name: string; onOpened(): void },
  work: Workplace,
): Promise<string | undefined> => {
  const { signal } = work
  const backups = await backupsOf(node).list(name, signal)
  if (backups.length === 0) return 'it has no backup'
  const verify = async (some: readonly Backup[]): Promise<string | undefined> => {
    const only = (backup: Backup): boolean => some.some((one) => one.takenAtMs === backup.takenAtMs)
    const { damages } = await backupsOf(node).check(name, { signal, only, onProgress: () => undefined })
    const damage = damages.at(-1)
    return damage && describe(damageOf(damage.backup, damage.reason))
  }
  const ofNewest = await verify(backups.slice(-1))
  if (ofNewest !== undefined) return ofNewest
  onOpened()
  for await (const finding of checkHistory(node, { name, backups, damaged: [], only: () => true }, work)) {
    if ('reason' in finding) return describe(finding)
    const open = 'gaps' in finding ? finding.gaps.find(({ to }) => to === null) : undefined
    if (open !== undefined) return `its history has a gap since ${open.from}, and no later backup`
  }
  for (let end = backups.length - 1; end > 0; end -= BACKUPS_AT_ONCE) {
    const fault = await verify(backups.slice(Math.max(0, end - BACKUPS_AT_ONCE), end))
    if (fault !== undefined) return fault
  }
  return undefined
}

const describe = ({ taken_at, reason }: DamagedBackup): string => `its backup of ${taken_at} is damaged: ${reason}`
