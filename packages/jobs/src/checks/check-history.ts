import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { backupsOf, type PastCopy, type RebuildComponents, rebuild } from '@dbcluster/admin'
import { type Backup, describeBackup, type Stretch } from '@dbcluster/backup'
import { type DamagedBackup, type HistoryGap, toDbClusterError } from '@dbcluster/protocol'
import type { JobContext } from '../work.js'

/** The error codes that count as damage. Any other error of a replay or a comparison ends the check. */
const DAMAGE: ReadonlySet<string> = new Set(['BACKUP_DAMAGED', 'BACKUP_NOT_FOUND', 'FILE_INVALID'])

/** Where a check works, and who follows it. */
export type Workplace = Pick<JobContext, 'directory' | 'signal' | 'report'>

/** The backups of one database, with the oldest state first. */
export interface Checked {
  readonly name: string
  readonly backups: readonly Backup[]
  /** Those that are known to be damaged. Nothing is compared with them. */
  readonly damaged: readonly DamagedBackup[]
  /** Selects the copies that the caller may see. */
  readonly only: (copy: PastCopy) => boolean
}

/** One result of {@link checkHistory}. */
export type Finding = DamagedBackup | { readonly replayed: number } | { readonly gaps: readonly HistoryGap[] }

/**
 * Checks that the backups of a database agree with each other and with its history. The newest come first, so that a caller may stop early.
 * @throws DbClusterError `BACKUP_STORE_FAILED`, `DISK_FULL`, `RQLITED_REFUSED`
 */
export async function* checkHistory(
  node: RebuildComponents,
  { name, backups: checked, damaged, only }: Checked,
  work: Workplace,
): AsyncGenerator<Finding> {
  const backups = backupsOf(node)
  const isSound = (backup: Backup | undefined): boolean =>
    !damaged.some(({ taken_at }) => Date.parse(taken_at) === backup?.takenAtMs)
  const images = checked.filter((backup) => backup.note?.isImage === true && isSound(backup))
  for (const [at, to] of [...images.entries()].reverse()) {
    const from = images.slice(0, at).findLast((other) => hasSamePosition(other, to))
    if (from !== undefined) yield* compareImages(node, { from, to }, work)
  }
  if (!backups.keepsHistory) return
  try {
    const stretches: Stretch[] = []
    for await (const one of backups.historyReader.stretches(name, checked, work.signal)) stretches.unshift(one)
    for (const stretch of stretches.filter(({ from, to }) => isSound(from) && isSound(to))) {
      const { from, to, chain } = stretch
      const writes = chain.segments.reduce((sum, segment) => sum + segment.writes, 0)
      if (writes > 0) yield await replay(node, { stretch, writes }, work)
      else if (to !== undefined && to !== from && !hasSamePosition(from, to))
        yield* compareImages(node, { from, to }, work)
    }
    const subject = { network: backups.catalog().network, database: name, backups: checked, only }
    yield { gaps: await backups.historyReader.gaps(subject, work.signal) }
  } catch (thrown) {
    // Merely listing the history can hit a damaged file. That is a finding of the check too.
    const { code, message } = toDbClusterError(thrown)
    const last = checked.at(-1)
    if (code !== 'BACKUP_DAMAGED' || last === undefined) throw thrown
    yield damageOf(last, message)
  }
}

/** How a check reports a backup. */
export const damageOf = (backup: Backup, reason: string): DamagedBackup => ({
  taken_at: describeBackup(backup).taken_at,
  reason,
})

const hasSamePosition = (a: Backup, b: Backup): boolean => {
  const [one, other] = [a.note?.position, b.note?.position]
  if (one === undefined || other === undefined || one.estimated || other.estimated) return false
  const isSameLog = a.network === b.network && a.generation === b.generation && one.recovery === other.recovery
  return isSameLog && one.index === other.index
}

/** Two images without a write between them must have the same content. Their checksums cannot show a replica that was damaged before its copy. */
async function* compareImages(
  node: RebuildComponents,
  { from, to }: Record<'from' | 'to', Backup>,
  work: Workplace,
): AsyncGenerator<DamagedBackup> {
  const earlier = `the image of ${describeBackup(from).taken_at}`
  try {
    const [one, other] = await Promise.all([from, to].map((one) => backupsOf(node).catalog().read(one, work.signal)))
    if (one?.sha256 === other?.sha256) return
    if ((await hashOfImage(node, from, work)) === (await hashOfImage(node, to, work))) return
    yield damageOf(
      to,
      `it differs from ${earlier} without a write between them, so one was copied from a damaged replica`,
    )
  } catch (thrown) {
    const { code, message } = toDbClusterError(thrown)
    if (!DAMAGE.has(code)) throw thrown
    yield damageOf(to, `it cannot be compared with ${earlier}: ${message}`)
  }
}

/** Replays one range of the history, and compares the result with the next image. */
const replay = async (
  node: RebuildComponents,
  { stretch, writes }: { readonly stretch: Stretch; readonly writes: number },
  work: Workplace,
): Promise<Finding> => {
  const { directory, signal, report } = work
  const { from, to: next } = stretch
  const to = join(directory, 'replayed.sqlite')
  try {
    const onProgress = (progress: number): void => report({ phase: 'checking', bytes: null, progress })
    await rebuild(node, stretch, { to, signal, onProgress })
    await node.copies.checkCopy(to, { signal })
    if (next === undefined || (await hashOf(node, to, work)) === (await hashOfImage(node, next, work)))
      return { replayed: writes }
    return damageOf(from, `a replay of the history does not give the image of ${describeBackup(next).taken_at}`)
  } catch (thrown) {
    const { code, message } = toDbClusterError(thrown)
    if (DAMAGE.has(code)) return damageOf(from, `the history after it cannot be replayed: ${message}`)
    throw thrown
  } finally {
    await rm(to, { force: true })
  }
}

const hashOf = async ({ copies }: RebuildComponents, file: string, { directory, signal }: Workplace): Promise<string> =>
  (await copies.hashContent(file, join(directory, 'hash'), { signal })).hash

const hashOfImage = async (node: RebuildComponents, image: Backup, work: Workplace): Promise<string> => {
  const file = join(work.directory, 'image.sqlite')
  try {
    await backupsOf(node).fetch(image, file, work.signal)
    return await hashOf(node, file, work)
  } finally {
    await rm(file, { force: true })
  }
}
