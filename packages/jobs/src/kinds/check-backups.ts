import {
  backupsOf,
  checkedOwnPastOf,
  failuresOf,
  type RebuildComponents,
  type StoreComponents,
  shipLastWrites,
} from '@dbcluster/admin'
import { describeBackup } from '@dbcluster/backup'
import { type DamagedBackup, type HistoryGap, internalName, type TransferStatus } from '@dbcluster/protocol'
import type { RequestContext } from '@dbcluster/replica'
import { checkHistory, damageOf } from '../checks/check-history.js'
import type { JobOrder } from '../work.js'

/**
 * Starts a job that checks the backups of a database. The job reads every backup, replays the archived writes, and asks the replicas'
 * nodes whether they can make the next backup.
 * @throws DbClusterError `BACKUPS_OFF`, or `BACKUP_STORE_FAILED` if the store fails within the job's first second
 */
export const checkBackups = async (
  node: StoreComponents & RebuildComponents,
  context: RequestContext,
  { database, start }: JobOrder<'checkBackups'>,
): Promise<TransferStatus> => {
  const { app } = context.principal
  const name = internalName(app, database)
  const backups = backupsOf(node)
  await shipLastWrites(node, context, database)
  const only = await checkedOwnPastOf(node, context, database)
  return start(async (work) => {
    const { signal, report } = work
    const onProgress = (bytes: number): void => report({ phase: 'checking', bytes })
    const { backups: checked, damages } = await backups.check(name, { signal, onProgress, only })
    const known = damages.map(({ backup, reason }) => damageOf(backup, reason))
    const found: DamagedBackup[] = []
    let [replayed, gaps] = [0, [] as readonly HistoryGap[]]
    for await (const finding of checkHistory(node, { name, backups: checked, damaged: known, only }, work)) {
      if ('reason' in finding) found.unshift(finding)
      else if ('gaps' in finding) gaps = finding.gaps
      else replayed += finding.replayed
    }
    const last = checked.at(-1)
    return {
      phase: 'done',
      bytes: null,
      checked: checked.length,
      damaged: [...known, ...found],
      ...(backups.keepsHistory && { replayed, gaps }),
      failures: await failuresOf(node, context, name),
      ...(last && { backup: describeBackup(last) }),
    }
  })
}
