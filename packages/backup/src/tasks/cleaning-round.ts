import type { BackupsComponents } from '../backups-components.js'
import type { BackupCatalog } from '../catalog/backup-catalog.js'
import { type BackupName, folderOf } from '../catalog/backup-name.js'
import { SLEEPERS_VISITED_MAX } from '../schedule/backup-plan.js'
import { foldersIn } from '../store/backup-store.js'
import { CLEAN_EVERY_MS } from './upkeep.js'

/** Multiples of the golden ratio spread any number of nodes evenly over the slices. */
const GOLDEN_RATIO = 0.618

/** The part of the store that one cleaning visits. */
export interface CleaningRound {
  /** The databases to list. Undefined: all. */
  readonly databases: readonly string[] | undefined
  /** The databases that have a folder of backups, and wait for a later round. */
  readonly skipped: ReadonlySet<string>
}

/** A round that visits all databases. */
export const WHOLE_ROUND: CleaningRound = { databases: undefined, skipped: new Set() }

/**
 * Chooses all awake and deleted databases, and one slice of the sleeping ones. The clock selects the slice, so a restart loses no progress.
 * @returns also the time that a majority has reached, by which the round deletes
 * @throws DbClusterError `BACKUP_STORE_FAILED`
 */
export const planRound = async (
  { store, network }: BackupCatalog,
  node: Pick<BackupsComponents, 'clock' | 'isAsleep' | 'network' | 'nowMs'>,
  signal: AbortSignal,
): Promise<CleaningRound & { readonly reachedMs: number }> => {
  const reachedMs = node.clock.reachedMs()
  const names = await foldersIn(store, folderOf({ network }), signal)
  const sleepers = names.filter(node.isAsleep)
  if (sleepers.length <= SLEEPERS_VISITED_MAX) return { ...WHOLE_ROUND, reachedMs }
  // With a power of two, the slices stay the same until the number of databases has doubled.
  const slices = 2 ** Math.ceil(Math.log2(sleepers.length / SLEEPERS_VISITED_MAX))
  const offset = Math.floor((node.network()?.rank ?? 0) * GOLDEN_RATIO * slices)
  const slice = (Math.floor(node.nowMs() / CLEAN_EVERY_MS) + offset) % slices
  const skipped = new Set(sleepers.filter((name) => hashOf(name) % slices !== slice))
  return { databases: names.filter((name) => !skipped.has(name)), skipped, reachedMs }
}

/** Like `presence` of the catalog. A backup of a skipped database counts as present. */
export const presenceIn = async (
  catalog: BackupCatalog,
  { databases, skipped }: CleaningRound,
  signal: AbortSignal,
): Promise<(backup: BackupName) => Promise<boolean>> => {
  const isListed = await catalog.presence(databases, signal)
  return async (backup) => skipped.has(backup.database) || isListed(backup)
}

/** FNV-1a, without its weak low bits. A cryptographic hash of 100,000 names would hold up the node. */
const hashOf = (name: string): number => {
  let hash = 0x811c9dc5
  for (let at = 0; at < name.length; at += 1) hash = Math.imul(hash ^ name.charCodeAt(at), 0x01000193)
  return hash >>> 8
}
