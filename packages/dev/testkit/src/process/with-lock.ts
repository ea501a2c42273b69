import { readlink, rm, symlink } from 'node:fs/promises'
import { eventually } from '../eventually.js'
import { isAlive, startTimeOf } from './process-table.js'

/** Shorter than the time after which the runner ends a test file. */
const WAIT_MAX_MS = 15 * 60_000

/**
 * Lets one process of this machine work at a time. The lock is a link that names its owner, so a killed process delays nobody.
 * Two waiters may take over such a lock at once: use it only to save work.
 * @throws Error when the lock stays taken; what `work` throws
 */
export const withLock = async <T>(path: string, work: () => Promise<T>): Promise<T> => {
  const own = JSON.stringify({ pid: process.pid, startTime: startTimeOf(process.pid) ?? '' })
  const take = async (): Promise<true> => {
    const owner = await readlink(path).catch(() => undefined)
    if (owner !== undefined && !isAlive(JSON.parse(owner))) await rm(path)
    await symlink(own, path)
    return true
  }
  await eventually(`the lock ${path} is free`, take, { limitMs: WAIT_MAX_MS })
  return work().finally(() => rm(path, { force: true }))
}
