import { truncate } from 'node:fs/promises'
import type { Stretch } from '@dbcluster/backup'
import { DbClusterError, type SettingValues } from '@dbcluster/protocol'
import { backupsOf } from '../backups/backups.js'
import type { AdminComponents } from '../components.js'
import { upgradeImage } from '../upgrader.js'
import { withVersions } from './replayed-versions.js'

/** What a node needs to replay a history. */
export type RebuildComponents = Pick<AdminComponents, 'backups' | 'copies' | 'logs' | 'sqliteVersion'>

/** Describes a database file that was rebuilt from a backup. */
export interface Rebuilt {
  readonly settings: SettingValues | undefined
  readonly foreignKeys: boolean | undefined
  /** Whether the file comes from an rqlited with the same SQLite as that of this node. */
  readonly isChecked?: boolean
  /** Where the replay stopped. Absent if nothing was replayed. */
  readonly reached?: { readonly index: number; readonly nextAtMs: number | undefined }
  /** Warnings for the user. */
  readonly notes: readonly string[]
}

interface Target {
  /** The path of the file to create. */
  readonly to: string
  readonly signal: AbortSignal
  /** Called with the fraction of the entries that have been replayed, from 0 to 1. */
  onProgress(progress: number): void
}

/**
 * Writes a backup to a file, and replays a part of the history on it.
 * @throws DbClusterError `BACKUP_DAMAGED`, `BACKUP_NOT_FOUND`, `BACKUP_STORE_FAILED`, `DISK_FULL`, `RQLITED_REFUSED`
 */
export const rebuild = async (
  node: RebuildComponents,
  { from, chain, end = {} }: Pick<Stretch, 'from'> & Partial<Stretch>,
  { to, signal, onProgress }: Target,
): Promise<Rebuilt> => {
  const backups = backupsOf(node)
  const record = await backups.fetch(from, to, signal)
  const { settings, foreign_keys: foreignKeys, sqlite_version: written } = record
  const own = node.sqliteVersion
  const about = { settings, foreignKeys, isChecked: written !== undefined && written === own }
  if (chain === undefined) return { ...about, notes: [] }
  if (node.logs === undefined)
    throw new DbClusterError('RQLITED_REFUSED', 'this node cannot replay a history', {
      hint: 'use another node, or give the exact time of a backup; `dbcluster doctor` names the check that its rqlited fails',
    })
  if (chain.afterIndex === 0) await truncate(to)
  const writes = chain.segments.reduce((sum, segment) => sum + segment.writes, 0)
  const read = () => backups.historyReader.replay({ chain, end }, signal)
  const notes = chain.afterIndex > 0 ? await upgradeImage(to, record, () => read().entries) : []
  const { entries: records, reached, notes: ofReplay } = read()
  const entries = withVersions(records)
  await node.logs.replay({ file: to, foreignKeys, entries, signal, onProgress: (done) => onProgress(done / writes) })
  const differs = reached().index > chain.afterIndex && written !== undefined && own !== undefined && written !== own
  const note = `the history was written with SQLite ${written} and replayed with ${own}: a statement that failed then may have succeeded`
  return { ...about, reached: reached(), notes: [...notes, ...ofReplay(), ...(differs ? [note] : [])] }
}
