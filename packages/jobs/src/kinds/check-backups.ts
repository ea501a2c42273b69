import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import {
  backupsOf,
  failuresOf,
  ownPastOf,
  type PastCopy,
  type RebuildComponents,
  rebuild,
  type StoreComponents,
  shipLastWrites,
} from '@dbcluster/admin'
import { type Backup, describeBackup, type Stretch } from '@dbcluster/backup'
import { type DamagedBackup, internalName, type TransferStatus, toDbClusterError } from '@dbcluster/protocol'
import type { RequestContext } from '@dbcluster/replica'
import type { JobContext, JobOrder } from '../work.js'

type Components = StoreComponents & RebuildComponents

/** The error codes that `checkBackups` reports as a damaged history. Any other error from a replay makes the job fail. */
const DAMAGE: ReadonlySet<string> = new Set(['BACKUP_DAMAGED', 'BACKUP_NOT_FOUND', 'FILE_INVALID'])

/**
 * Starts a job that checks the backups of a database. The job reads every backup, replays the archived writes, and asks the replicas'
 * nodes whether they can make the next backup.
 * @throws DbClusterError `BACKUPS_OFF`, or `BACKUP_STORE_FAILED` if the store fails within the job's first second
 */
export const checkBackups = async (
  node: Components,
  context: RequestContext,
  { database, start }: JobOrder<'checkBackups'>,
): Promise<TransferStatus> => {
  const { app } = context.principal
  const name = internalName(app, database)
  const backups = backupsOf(node)
  const only = ownPastOf(node, context.principal, database)
  await shipLastWrites(node, context, database)
  return start(async (work) => {
    const { signal, report } = work
    const onProgress = (bytes: number): void => report({ phase: 'checking', bytes })
    const { backups: checked, damages } = await backups.check(name, { signal, onProgress, only })
    const damaged = damages.map(({ backup, reason }) => ({ taken_at: describeBackup(backup).taken_at, reason }))
    const history = backups.keepsHistory
      ? await checkHistory(node, { name, checked, damaged, only }, work)
      : { damaged }
    const last = checked.at(-1)
    return {
      phase: 'done',
      bytes: null,
      checked: checked.length,
      ...history,
      failures: await failuresOf(node, context, name),
      ...(last && { backup: describeBackup(last) }),
    }
  })
}

interface Checked {
  readonly name: string
  readonly checked: readonly Backup[]
  readonly damaged: readonly DamagedBackup[]
  readonly only: (copy: PastCopy) => boolean
}

const checkHistory = async (
  node: Components,
  { name, checked, damaged: known, only }: Checked,
  work: JobContext,
): Promise<Pick<TransferStatus, 'damaged' | 'replayed' | 'gaps'>> => {
  const backups = backupsOf(node)
  const damaged = [...known]
  const isDamaged = (backup: Backup | undefined): boolean =>
    backup !== undefined && known.some(({ taken_at }) => Date.parse(taken_at) === backup.takenAtMs)
  let replayed = 0
  try {
    for await (const stretch of backups.historyReader.stretches(name, checked, work.signal)) {
      const writes = stretch.chain.segments.reduce((sum, segment) => sum + segment.writes, 0)
      if (writes === 0 || isDamaged(stretch.from) || isDamaged(stretch.to)) continue
      const reason = await faultOf(node, stretch, work)
      if (reason === undefined) replayed += writes
      else damaged.push({ taken_at: describeBackup(stretch.from).taken_at, reason })
    }
    const subject = { network: backups.catalog().network, database: name, backups: checked, only }
    return { damaged, replayed, gaps: await backups.historyReader.gaps(subject, work.signal) }
  } catch (thrown) {
    // Merely listing the history can hit a damaged file. That is a finding of the check, so report it instead of failing the job.
    const { code, message } = toDbClusterError(thrown)
    const last = checked.at(-1)
    if (code !== 'BACKUP_DAMAGED' || last === undefined) throw thrown
    return { damaged: [...damaged, { taken_at: describeBackup(last).taken_at, reason: message }], replayed, gaps: [] }
  }
}

/** Replays one range of the history, and compares the result with the next backup image. @returns a description of the fault, if any */
const faultOf = async (node: Components, stretch: Stretch, work: JobContext): Promise<string | undefined> => {
  const { directory, signal, report } = work
  const [to, image] = [join(directory, 'replayed.sqlite'), join(directory, 'image.sqlite')]
  const hashOf = async (file: string): Promise<string> =>
    (await node.copies.hashContent(file, join(directory, 'hash'), { signal })).hash
  try {
    await rebuild(node, stretch, {
      to,
      signal,
      onProgress: (progress) => report({ phase: 'checking', bytes: null, progress }),
    })
    await node.copies.checkCopy(to, { signal })
    if (stretch.to === undefined) return undefined
    await backupsOf(node).fetch(stretch.to, image, signal)
    if ((await hashOf(to)) === (await hashOf(image))) return undefined
    return `a replay of the history does not give the image of ${describeBackup(stretch.to).taken_at}`
  } catch (thrown) {
    const { code, message } = toDbClusterError(thrown)
    if (DAMAGE.has(code)) return `the history after it cannot be replayed: ${message}`
    throw thrown
  } finally {
    await Promise.all([to, image].map((file) => rm(file, { force: true })))
  }
}
