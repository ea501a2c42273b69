import { chooseBackup, type Moment, type RestorePreview, toDbClusterError } from '@dbcluster/protocol'
import type { Command } from 'commander'
import { type BackupLine, withBackups } from '../../connection/backup-line.js'
import type { DatabaseName } from '../../connection/database-name.js'
import { showJob } from '../../connection/follow-job.js'
import type { AppOptions, ProcessInit } from '../../connection/key-connection.js'
import { findTarget, type MomentOptions, momentOf, momentOptions } from '../../selection/moment.js'
import { confirmName } from '../../terminal/ask-user.js'
import { describeRestored, KEPT_IN_QUARANTINE } from '../../terminal/describe-restored.js'
import { databaseOptions, noWakeOption } from '../../terminal/options.js'

interface RestoreOptions extends AppOptions, MomentOptions {
  readonly as?: string
  readonly network?: string | undefined
  readonly replace?: true
  readonly wake: boolean
  readonly yes?: true
}

/** `dbcluster db restore`. */
export const addRestoreCommand = (db: Command, init: ProcessInit): void => {
  momentOptions(databaseOptions(db.command('restore')), 'the last backup')
    .description('make a database from its backups and its history')
    .argument('<name>', 'name of the database that was backed up, such as users; it may have been deleted')
    .option('--as <name>', 'name of the new database, such as users-before (default: the same name)')
    .option('--network <id>', 'from the backups of this earlier network; `backup restore-all` shows its id')
    .option('--replace', 'replace the database that has this name now; asks first')
    .addOption(noWakeOption())
    .option('--yes', 'do not ask')
    .action((name: string, options: RestoreOptions) =>
      withBackups({ ...init, ...options }, (line) => restore(line, name, options)),
    )
}

const restore = async (line: BackupLine, name: string, options: RestoreOptions): Promise<void> => {
  const { as = name, network, replace = false, wake } = options
  const from = await line.findName(name)
  const target = await findTarget(line, as, from)
  let moment = momentOf(options)
  if (replace) {
    const choice = await chooseState(line, { ...from, name }, options)
    const consequence = `${as} will hold ${choice.text}, and nothing that was written later.\n${choice.remarks ?? ''}`
    if (options.yes === true) process.stderr.write(consequence)
    else await confirmName(as, `${consequence}${KEPT_IN_QUARANTINE}`)
    moment = choice.moment
  }
  const operation = {
    op: 'restore',
    database: from.database,
    as: target,
    replace,
    ...moment,
    ...(!wake && { wake }),
    ...(network !== undefined && { network }),
  } as const
  const done = await showJob(operation, { ask: line.ask, app: from.app, name: as })
  process.stdout.write(`${as} holds what ${name} held ${describeRestored(done)}\n`)
}

/** Determines which state of the database will be restored. Returns a `text` for the user to confirm, and the `moment` for the restore request. */
export const chooseState = async (
  { ask }: Pick<BackupLine, 'ask'>,
  { name, app, database }: DatabaseName & { readonly name: string },
  options: Pick<RestoreOptions, 'at' | 'before' | 'network'>,
): Promise<{ readonly text: string; readonly moment: Moment; readonly remarks?: string }> => {
  const { at, before, network } = options
  const moment = momentOf(options)
  const source = network === undefined ? name : `${name} of network ${network}`
  if (before !== undefined) return { text: `what ${source} held just before ${before}`, moment }
  const preview = await ask<'previewRestore'>(
    { op: 'previewRestore', database, ...moment, ...(network !== undefined && { network }) },
    app,
  ).catch(unlessTooOld)
  if (preview !== undefined) {
    const { time, generation, has_ended } = preview
    const text = `what ${source} held at ${time} (generation ${generation})`
    // Pin the restore to the previewed time, because a newer state may be stored while the user is deciding.
    // A deleted or replaced database (`has_ended`) gets no newer state, so it needs no pinning.
    return { text, moment: has_ended ? moment : { atMs: Date.parse(time) }, remarks: remarksOn(name, preview) }
  }
  const text =
    at === undefined ? `the last stored state of ${source}` : `what ${source} held at ${new Date(at).toISOString()}`
  if (network !== undefined) return { text, moment }
  const { backups } = await ask<'backupsOf'>({ op: 'backupsOf', database }, app)
  const backup = chooseBackup(backups, at ?? Number.POSITIVE_INFINITY)
  // If the database has a history of writes, restore to the requested time. Using the backup's time would lose the writes made after the backup.
  const hasHistory = backups.some(({ image, generation }) => image === true && generation === backup?.generation)
  if (backup === undefined || (hasHistory && at !== undefined)) return { text, moment }
  const backedUp = `what the backup of ${backup.taken_at} (generation ${backup.generation}) has`
  if (hasHistory)
    return { text: `${backedUp} (or a later state, if that backup is old or ${name} is not awake)`, moment }
  // Request the exact time of this backup, because a newer backup may appear before the user confirms.
  return { text: backedUp, moment: { atMs: Date.parse(backup.taken_at) } }
}

const remarksOn = (name: string, { is_present, notes }: RestorePreview): string =>
  [...notes, ...(is_present ? ['that is its present state; --at or --before go further back'] : [])]
    .map((remark) => `${name}: ${remark}\n`)
    .join('')

/** Ignores the error of a server without restore previews (before 0.4.0), so that the caller can list backups instead. Rethrows other errors. */
const unlessTooOld = (error: unknown): undefined => {
  if (!['UPGRADE_REQUIRED', 'ROUTE_NOT_FOUND'].includes(toDbClusterError(error).code)) throw error
}
