import { randomBytes } from 'node:crypto'
import { mkdir, readdir, rename, rm } from 'node:fs/promises'
import { basename, join } from 'node:path'
import type { Logger } from '@dbcluster/protocol'
import { type LastState, leaveLastState, type Replaced, wasReplaced } from './last-state.js'

/** Where directories of replicas that ended are kept until they are purged. No database can have this name. */
const QUARANTINE = 'quarantine'

/**
 * Moves a replica's directory out of the way; nothing is deleted.
 * @param last how the replica stood, if `RemovedReplicas` is to find it; or that its cluster has replaced it
 * @returns where it went, or undefined when there was none
 */
export const setAside = async (
  dataDir: string,
  name: string,
  last?: LastState | Replaced,
): Promise<string | undefined> => {
  if (last !== undefined) await leaveLastState(join(dataDir, name), last)
  const quarantine = join(dataDir, QUARANTINE)
  await mkdir(quarantine, { recursive: true, mode: 0o700 })
  const stamp = new Date().toISOString().replaceAll(/[:.]/g, '-')
  const kept = join(quarantine, `${name}.${stamp}.${randomBytes(3).toString('hex')}`)
  try {
    await rename(join(dataDir, name), kept)
    return kept
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined
    throw error
  }
}

/** Name of the database, and the time by the clock of when it was set aside. */
const ENTRY = /^(.+)\.(\d{4}-\d{2}-\d{2})T(\d{2})-(\d{2})-(\d{2})-(\d{3})Z\.[0-9a-f]{6}$/

/** One directory that was set aside. */
export interface QuarantineEntry {
  readonly name: string
  readonly setAsideMs: number
  readonly directory: string
}

/** All that was set aside, the oldest first. Entries whose names don't say when are not ours. */
export const quarantined = async (dataDir: string): Promise<readonly QuarantineEntry[]> => {
  const quarantine = join(dataDir, QUARANTINE)
  const entries = await readdir(quarantine).catch(() => [])
  return entries
    .flatMap((entry) => {
      const [, name, day, hours, minutes, seconds, millis] = ENTRY.exec(entry) ?? []
      if (name === undefined) return []
      const setAsideMs = Date.parse(`${day}T${hours}:${minutes}:${seconds}.${millis}Z`)
      return { name, setAsideMs, directory: join(quarantine, entry) }
    })
    .sort((a, b) => a.setAsideMs - b.setAsideMs)
}

/**
 * Deletes what was set aside longer ago than this. Entries whose names don't say when are not ours, and are kept.
 * @returns the names of what was deleted
 */
export const purgeQuarantine = async (
  dataDir: string,
  { retentionMs, nowMs }: { readonly retentionMs: number; readonly nowMs: number },
): Promise<readonly string[]> => {
  const purged: string[] = []
  for (const { directory, setAsideMs } of await quarantined(dataDir)) {
    if (nowMs - setAsideMs < retentionMs) continue
    await rm(directory, { recursive: true, force: true })
    purged.push(basename(directory))
  }
  return purged
}

/** Deletes what clusters have replaced, however new it is: the disk is full. */
export const purgeReplaced = async (dataDir: string, logger: Logger): Promise<void> => {
  for (const { directory } of await quarantined(dataDir)) {
    if (!(await wasReplaced(directory).catch(() => false))) continue
    await rm(directory, { recursive: true, force: true })
    logger.warn('The disk is full: a replaced copy in quarantine was deleted', { name: basename(directory) })
  }
}
