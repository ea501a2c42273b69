/** All that this package knows about the forms of earlier releases: images that lack their data version. */
import { open } from 'node:fs/promises'
import type { BackupRecord } from '@dbcluster/backup'
import { DATABASE_HEADER } from '@dbcluster/base'
import type { HistoryRecord } from '@dbcluster/protocol'
import { changeOf } from './history/replayed-versions.js'

/**
 * Repairs the fetched copy of an image whose data version is 0. Release 0.3.0 made such images of sleeping databases.
 * A replay would fail at the history's first version check, so the repair writes the expected version into the image.
 * @param records the history after the image
 * @returns warnings for the user
 */
export const upgradeImage = async (
  image: string,
  about: Pick<BackupRecord, 'asleep_since_run'>,
  records: () => AsyncIterable<HistoryRecord>,
): Promise<readonly string[]> => {
  if (about.asleep_since_run === undefined) return []
  const file = await open(image, 'r+')
  try {
    const { buffer } = await file.read(Buffer.alloc(4), 0, 4, DATABASE_HEADER.applicationIdAt)
    const found = buffer.readInt32BE() === 0 ? await firstCheck(records()) : undefined
    if (found === undefined || found.version === 0) return []
    buffer.writeInt32BE(found.version)
    await file.write(buffer, 0, 4, DATABASE_HEADER.applicationIdAt)
    const { outcome, index } = found.record
    return outcome
      ? []
      : [`the outcome of the transaction at index ${index} is not stored: the replay assumes that it had no conflict`]
  } finally {
    await file.close()
  }
}

interface Check {
  readonly version: number
  readonly record: HistoryRecord
}

/**
 * Finds a backup image's data version in the history after the image. Some commits check that the database has a certain version.
 * If no earlier record wrote that version, the version must come from the image.
 */
const firstCheck = async (records: AsyncIterable<HistoryRecord>): Promise<Check | undefined> => {
  const later = new Set<number>()
  let found: Check | undefined
  for await (const record of records) {
    const change = changeOf(record)
    if (change === undefined || record.outcome?.isRolledBack === true) continue
    const isSure = !change.isTransaction || record.outcome !== undefined
    const version = change.from()
    // A commit that surely succeeded is better evidence than one whose outcome is unknown.
    if (version !== undefined && !later.has(version) && (isSure || found === undefined)) found = { version, record }
    // A write that surely succeeded has overwritten the image's version, so later records cannot reveal it.
    if (isSure) break
    later.add(change.to)
  }
  return found
}
