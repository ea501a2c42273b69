/**
 * Converts what earlier releases have stored into today's form. It works in memory on reading, and rewrites no entry of the store.
 *
 * | up to release | stored |
 * |---|---|
 * | 0.1.0 | backups without a note, and records without `stored_bytes` |
 * | 0.4.0 | records of backups without `key` and `position`, records of networks without `name`, and empty marks |
 * | 0.5.0 | records of networks without `replaced` |
 * | 0.6.0 | unencrypted entries beside encrypted ones, without an allowance; rows of `backup-sleepers.json` without a last index |
 *
 * All other additions need no conversion: today's records may lack those fields too, and segments have kept their form.
 */
import { existsSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { replaceDurably } from '@dbcluster/base'
import { createChecker } from '@dbcluster/protocol'
import { Type } from '@sinclair/typebox'
import { type BackupName, recordKeyOf } from './catalog/backup-name.js'
import { ANY_POSITION, type BackupRecord, BackupRecordSchema } from './catalog/backup-record.js'
import {
  digestOfContent,
  type NetworkContent,
  type NetworkRecord,
  NetworkRecordSchema,
} from './network/network-record.js'

/** Release 0.1.0 dated a last copy by the deletion, and could write it for as long as it had the replica. */
const UNNOTED_FINAL_MS = 30 * 86_400_000
/** A database without tables has one page, which is smaller than this when it is compressed. */
const EMPTY_MAX_BYTES = 512
/** In the data directory: the node knows of no unencrypted entries that the store does not allow itself. */
const SETTLED = 'backup-encrypted'

const { key, stored_bytes } = BackupRecordSchema.properties
const storedRecord = createChecker(
  Type.Object({ ...BackupRecordSchema.properties, key: Type.Optional(key), stored_bytes: Type.Optional(stored_bytes) }),
)
const storedNetwork = createChecker(
  Type.Object({ ...NetworkRecordSchema.properties, name: Type.Optional(NetworkRecordSchema.properties.name) }),
)

/** The record of a backup. What an old record lacks is taken from the listing. Undefined if no release has written such a record. */
export const upgradeRecord = (
  stored: unknown,
  found: BackupName & { readonly storedBytes?: number },
): BackupRecord | undefined => {
  if (!storedRecord.is(stored)) return undefined
  const { key = recordKeyOf(found), stored_bytes = found.storedBytes ?? 0 } = stored
  return { ...stored, key, stored_bytes, ...(stored.key === undefined && { position: ANY_POSITION }) }
}

/** Gives an empty backup the note that it lacks, because only the record says that its generation had no table. */
export const upgradeBackup = async <B extends BackupName & { readonly storedBytes: number; readonly note?: unknown }>(
  backup: B,
  read: () => Promise<BackupRecord | undefined>,
): Promise<B> => {
  if (backup.note !== undefined || backup.storedBytes > EMPTY_MAX_BYTES) return backup
  return (await read())?.schema_version === 0
    ? { ...backup, note: { beganAtMs: backup.takenAtMs, isEmpty: true } }
    : backup
}

/** The latest time at which a node may have begun to write a file that has no note. */
export const unnotedBeganAtMs = ({ takenAtMs, isFinal }: BackupName): number =>
  takenAtMs + (isFinal ? UNNOTED_FINAL_MS : 0)

/** The content of the mark at this key. */
export const upgradeMark = (stored: unknown, key: string): { readonly key: unknown } => ({
  key: (stored as { readonly key?: unknown } | null)?.key ?? key,
})

/**
 * The record of a network, with the digest of its stored fields. Undefined if no release has written such a record.
 * @param name the key at which it was found, up to the digest
 */
export const upgradeNetworkRecord = (
  stored: unknown,
  name: string,
): { readonly record: NetworkRecord; readonly digest: string } | undefined => {
  if (!storedNetwork.is(stored)) return undefined
  const { format: _, ...digested } = stored
  return { record: { name, ...stored }, digest: digestOfContent(digested) }
}

/** The entry of `replaced` for the database of a backup, or 0. An old record knows each generation that had a backup before it. */
export const replacedGeneration = (
  { content: { replaced }, takenAtMs }: { readonly content: NetworkContent; readonly takenAtMs: number },
  backup: BackupName,
): number => {
  if (replaced !== undefined) return replaced[backup.database] ?? 0
  return takenAtMs > backup.takenAtMs ? backup.generation : 0
}

/**
 * Finds out whether a node has used its store without a key, or with a release up to 0.6.0. Only such a node allows unencrypted entries,
 * because anybody who can write to the store can make it look old.
 * @param node with `isSameStore`, it has used this store before its start
 */
export const earlierEntriesOf = async (
  dataDir: string,
  node: { readonly hasKey: boolean; readonly isSameStore: boolean },
): Promise<{ onAllowed(): Promise<void> } | undefined> => {
  const file = join(dataDir, SETTLED)
  const settle = (): Promise<void> => replaceDurably(file, '')
  if (!node.hasKey) await rm(file, { force: true })
  else if (existsSync(file)) return undefined
  else if (node.isSameStore) return { onAllowed: settle }
  else await settle()
  return undefined
}

/** Whether a row of `backup-sleepers.json` is from a time without deltas. It is true at the first start, but must not outlast that. */
export const lacksLastIndex = (row: readonly unknown[]): boolean => row.length === 5
