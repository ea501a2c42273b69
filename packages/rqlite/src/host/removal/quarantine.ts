import { randomBytes } from 'node:crypto'
import { mkdir, readdir, rename, rm } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { unlessMissing } from '@dbcluster/base'
import type { Logger } from '@dbcluster/protocol'
import { type LastState, leaveLastState, type Replaced, wasReplaced } from './last-state.js'

/** The folder that keeps removed replicas until they are purged. No database can have this name. */
const QUARANTINE = 'quarantine'

/** A data directory, and the time for its entries in quarantine. */
export interface QuarantinePlace {
  readonly dataDir: string
  /** @default that of this machine */
  readonly dateMs?: (() => Promise<number>) | undefined
}

/**
 * Moves a replica's directory into quarantine. Nothing is deleted.
 * @param last the note to save in the directory: either the replica's last state, or a mark that the replica was replaced
 * @returns the new path; undefined if there was no directory
 */
export const setAside = async (
  { dataDir, dateMs }: QuarantinePlace,
  name: string,
  last?: LastState | Replaced,
): Promise<string | undefined> => {
  if (last !== undefined) await leaveLastState(join(dataDir, name), last)
  const quarantine = join(dataDir, QUARANTINE)
  await mkdir(quarantine, { recursive: true, mode: 0o700 })
  const stamp = new Date((await dateMs?.()) ?? Date.now()).toISOString().replaceAll(/[:.]/g, '-')
  const kept = join(quarantine, `${name}.${stamp}.${randomBytes(3).toString('hex')}`)
  return unlessMissing(rename(join(dataDir, name), kept).then(() => kept))
}

/** The name of a quarantined directory: the database, the time of its removal, and a random suffix. */
const ENTRY = /^(.+)\.(\d{4}-\d{2}-\d{2})T(\d{2})-(\d{2})-(\d{2})-(\d{3})Z\.[0-9a-f]{6}$/

/** One directory in quarantine. */
export interface QuarantineEntry {
  readonly name: string
  readonly setAsideMs: number
  readonly directory: string
}

/** All quarantined directories, the oldest first. Names that do not match `ENTRY` are ignored, because dbcluster did not create them. */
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
 * Deletes the quarantined directories that are older than `retentionMs`. Entries that dbcluster did not create are kept.
 * @returns the names of the deleted directories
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

/** Frees space on a full disk. Deletes each quarantined replica, however recent, if its cluster already has a replacement for it. */
export const purgeReplaced = async (dataDir: string, logger: Logger): Promise<void> => {
  for (const { directory } of await quarantined(dataDir)) {
    if (!(await wasReplaced(directory).catch(() => false))) continue
    await rm(directory, { recursive: true, force: true })
    logger.warn('The disk is full: a replaced copy in quarantine was deleted', { name: basename(directory) })
  }
}
