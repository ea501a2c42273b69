import { randomBytes } from 'node:crypto'
import {
  backupsOf,
  type CopyComponents,
  checkedOwnPastOf,
  checkHasExisted,
  firstGenerationOf,
  notOwnPast,
  type StoreComponents,
} from '@dbcluster/admin'
import { internalName, type TransferStatus } from '@dbcluster/protocol'
import { checkUnprotected, checkWritable, type RequestContext } from '@dbcluster/replica'
import type { TargetComponents } from '../install/empty-target.js'
import { atSource, requireSource, whereverSourceIs } from '../source-replica.js'
import type { JobOrder, Stage } from '../work.js'
import { dropRemains } from './drop-remains.js'

/**
 * Starts a job that deletes the backups and the archived writes of a database. If the database still exists, the job first removes
 * the deleted values from its file, and takes a new backup.
 * @throws DbClusterError `BACKUPS_OFF`, `FORBIDDEN`, `DATABASE_NOT_FOUND`, `DATABASE_PROTECTED`, `DATABASE_READ_ONLY`, `DATABASE_UNAVAILABLE`
 */
export const purgeHistory = async (
  node: StoreComponents & CopyComponents & TargetComponents,
  context: RequestContext,
  { database, start }: JobOrder<'purgeHistory'>,
): Promise<TransferStatus> => {
  const name = internalName(context.principal.app, database)
  const backups = backupsOf(node)
  checkHasExisted(node, name, database)
  if (firstGenerationOf(context.principal, database) !== undefined) {
    const stored = await backups.listOf(backups.catalog().network, name, context.deadline.signal)
    if (!stored.every(await checkedOwnPastOf(node, context, database)))
      throw notOwnPast(database, 'purge the backups of an earlier database of this name')
  }
  const record = node.coordinator.database(name)
  const here = (): Promise<TransferStatus> =>
    start(async (job) => {
      const { signal, report } = job
      const onProgress = (progress: number): void => report({ phase: 'storing', bytes: null, progress })
      const purge = async (): Promise<Stage> => ({
        phase: 'done',
        bytes: null,
        purged: await backups.purgeHistory(name, signal, onProgress),
      })
      if (record === undefined) return purge()
      await dropRemains(node, context, { database, record, signal })
      await endLogOfPages(node, name)
      return whereverSourceIs(node, context, { record, job, operation: { op: 'purgeHistory', database } }, purge)
    })
  if (record === undefined) return here()
  checkUnprotected(record)
  checkWritable(record)
  return atSource(node, context, { record }, async () => {
    await requireSource(node, context, name)
    return here()
  })
}

/**
 * The log of pages for embedded replicas has earlier states too. A claim for a log that does not exist supersedes it, so its node deletes it,
 * even if that node is away now. The next sync begins a new log.
 */
export const endLogOfPages = async (
  { coordinator }: Pick<StoreComponents, 'coordinator'>,
  name: string,
): Promise<void> => {
  if (coordinator.database(name) === undefined) return
  const { record } = await coordinator.ask({ kind: 'confirmSync', name })
  if (record.sync === undefined) return
  await coordinator.ask({ kind: 'confirmSync', name, claim: { log: randomBytes(8).toString('hex'), seed: 0 } })
}
