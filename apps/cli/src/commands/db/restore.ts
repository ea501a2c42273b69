import { DbClusterError, type Moment, type RestorePreview } from '@dbcluster/protocol'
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
  momentOptions(databaseOptions(db.command('restore')), 'the latest state')
    .description('make a database from its backups and its history')
    .argument('<name>', 'name of the database that was backed up, such as users; it may have been deleted')
    .option('--as <name>', 'name of the new database, such as users-before (default: the same name)')
    .option('--network <id>', 'from the backups of this earlier network; `backup restore-all` shows its id')
    .option(
      '--replace',
      'replace the database that has this name now; asks first. Under its own name, it needs --at or --before',
    )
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
  let moment = replace ? {} : await momentOf(line.ask, options)
  if (replace) {
    const choice = await chooseState(line, { ...from, name }, { ...options, isOverItself: target === from.database })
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
  options: Pick<RestoreOptions, 'at' | 'before' | 'network'> & { readonly isOverItself?: boolean },
): Promise<{ readonly text: string; readonly moment: Moment; readonly remarks?: string }> => {
  const { at, before, network } = options
  const moment = await momentOf(ask, options)
  const source = network === undefined ? name : `${name} of network ${network}`
  if (before !== undefined) return { text: `what ${source} held just before ${before}`, moment }
  const preview = await ask<'previewRestore'>(
    { op: 'previewRestore', database, ...moment, ...(network !== undefined && { network }) },
    app,
  )
  const { time, generation, has_ended, is_present } = preview
  // The node refuses this too, but only after the question.
  if (at === undefined && is_present && options.isOverItself)
    throw new DbClusterError('INVALID_REQUEST', `the latest state of ${name} is its present state`, {
      hint: `give --at or --before. \`dbcluster backup list ${name}\` has the times of its backups`,
    })
  const text = `what ${source} held at ${time} (generation ${generation})`
  // Pin a requested time to the previewed one, because a newer state may be stored while the user is deciding.
  // A deleted or replaced database (`has_ended`) gets no newer state, so it needs no pinning.
  const isPinned = at !== undefined && !has_ended
  return { text, moment: isPinned ? { atMs: Date.parse(time) } : moment, remarks: remarksOn(name, preview) }
}

const remarksOn = (name: string, { is_present, notes }: RestorePreview): string =>
  [...notes, ...(is_present ? ['that is its present state; --at or --before go further back'] : [])]
    .map((remark) => `${name}: ${remark}\n`)
    .join('')
