import type { BackupFailure, DamagedBackup, HistoryGap } from '@dbcluster/protocol'
import type { BackupLine, NamedDatabase } from '../../connection/backup-line.js'
import { followJob } from '../../connection/follow-job.js'
import { describeGap } from '../../terminal/history-text.js'
import { ProgressLine } from '../../terminal/progress-line.js'
import { resultJson } from '../../terminal/result-json.js'
import { table } from '../../terminal/table.js'
import { withoutControls } from '../../terminal/text-width.js'
import { formatAge, formatBytes } from '../../terminal/units.js'

interface Checked {
  readonly database: string
  /** The number of backups that were read. */
  readonly backups: number
  /** The time of the last backup in RFC 3339 format, or null if there is no backup. */
  readonly last_backup: string | null
  readonly damaged: readonly DamagedBackup[]
  /** The nodes that cannot back up the database. */
  readonly failures: readonly BackupFailure[]
  /** The number of history entries that were replayed. */
  readonly replayed: number
  readonly gaps: readonly HistoryGap[]
}

/** Checks the backups of the databases, and prints the results. @returns whether every database passed the check */
export const checkBackups = async (
  line: BackupLine,
  databases: readonly NamedDatabase[],
  json: boolean,
): Promise<boolean> => {
  const progress = new ProgressLine(process.stderr)
  const found: Checked[] = []
  try {
    for (const one of databases) found.push(await checkOne(line, one, progress))
  } finally {
    progress.clear()
  }
  process.stdout.write(`${json ? resultJson(found, 2) : describe(found)}\n`)
  return found.every((one) => resultOf(one) === 'ok')
}

const checkOne = async (
  { ask }: BackupLine,
  { name, app, database }: NamedDatabase,
  progress: ProgressLine,
): Promise<Checked> => {
  progress.show(`${name}: checking`)
  const status = await followJob(
    { op: 'checkBackups', database },
    {
      ask,
      app,
      onProgress: ({ bytes }) => progress.show(`${name}: checking, ${formatBytes(bytes ?? 0)} read`),
    },
  )
  const { checked = 0, damaged = [], failures = [], replayed = 0, gaps = [], backup } = status
  return { database: name, backups: checked, last_backup: backup?.taken_at ?? null, damaged, failures, replayed, gaps }
}

const resultOf = ({ last_backup, damaged, failures, gaps }: Checked): string => {
  const faults = [
    ...(last_backup === null ? ['NO BACKUP'] : []),
    ...(damaged.length > 0 ? [`${damaged.length} DAMAGED`] : []),
    ...(failures.length > 0 ? ['FAILING'] : []),
    // Report only open gaps in the history, which a new backup can close.
    // Nothing can be done about a closed gap, so reporting it would make this command fail until the gap expires.
    ...(gaps.some(({ to }) => to === null) ? ['OPEN GAP'] : []),
  ]
  return faults.length === 0 ? 'ok' : faults.join(', ')
}

const describe = (found: readonly Checked[]): string => {
  const rows = found.map((one) => [
    one.database,
    String(one.backups),
    one.last_backup === null ? 'none' : formatAge(Date.now() - Date.parse(one.last_backup)),
    resultOf(one),
  ])
  const reasons = found.flatMap(({ database, damaged, failures, gaps }) => [
    ...damaged.map(({ taken_at, reason }) => `${database} at ${taken_at}: ${reason}`),
    ...failures.map(({ node, reason }) => `${database}: node ${node} cannot back it up: ${reason}`),
    ...gaps.map((gap) => `${database}: ${describeGap(gap)}`),
  ])
  const replayed = found.reduce((sum, one) => sum + one.replayed, 0)
  const total = replayed === 0 ? [] : [`Entries of the history that were replayed: ${replayed.toLocaleString('en')}`]
  return [
    table([['DATABASE', 'BACKUPS', 'LAST BACKUP', 'RESULT'], ...rows]),
    ...reasons.map((line) => withoutControls(line)),
    ...total,
  ].join('\n')
}
