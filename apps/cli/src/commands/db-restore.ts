import { chooseBackup, DbClusterError } from '@dbcluster/protocol'
import { type Command, InvalidArgumentError } from 'commander'
import { askUser } from './ask-user.js'
import { type BackupLine, withBackups } from './backup-line.js'
import type { DatabaseName } from './database-name.js'
import { describeRestored } from './describe-restored.js'
import { followTransfer } from './follow-transfer.js'
import { printNotes } from './import-report.js'
import type { ConnectionOptions, ProcessInit } from './key-connection.js'
import { databaseOptions } from './options.js'
import { ProgressLine } from './progress-line.js'
import { formatBytes } from './units.js'

interface RestoreOptions extends ConnectionOptions {
  readonly app?: string
  readonly as?: string
  readonly at?: number | undefined
  readonly network?: string | undefined
  readonly replace?: true
  readonly yes?: true
}

/** `dbcluster db restore`. */
export const addRestoreCommand = (db: Command, init: ProcessInit): void => {
  databaseOptions(db.command('restore'))
    .description('make a database from a backup')
    .argument('<name>', 'name of the database that was backed up, such as users; it may have been deleted')
    .option('--as <name>', 'name of the new database, such as users-before (default: the same name)')
    .option(
      '--at <time>',
      'from the last backup at this time, such as 2026-12-17T16:30Z (default: the last one)',
      timeOption,
    )
    .option('--network <id>', 'from the backups of this earlier network; `backup restore-all` shows its id')
    .option('--replace', 'replace the database that has this name now; asks first')
    .option('--yes', 'do not ask')
    .action((name: string, options: RestoreOptions) =>
      withBackups({ ...init, ...options }, (line) => restore(line, name, options)),
    )
}

const restore = async (line: BackupLine, name: string, options: RestoreOptions): Promise<void> => {
  const { as = name, at, network, replace = false } = options
  const from = await line.findName(name)
  // A full name has an underscore. A name without one belongs to the app of the backup.
  const to = as.includes('_') ? await line.findName(as) : { app: from.app, database: as }
  if (to.app !== from.app) throw otherApp(as, from.app)
  const atMs = replace && options.yes !== true ? await confirm(line, { name: as, from, at, network }) : at
  const progress = new ProgressLine(process.stderr)
  const time = atMs === undefined ? {} : { atMs }
  const begun = line.ask<'restore'>(
    {
      op: 'restore',
      database: from.database,
      as: to.database,
      replace,
      ...time,
      ...(network !== undefined && { network }),
    },
    from.app,
  )
  try {
    const done = await followTransfer(begun, {
      ask: line.ask,
      app: from.app,
      onProgress: ({ phase, bytes }) =>
        progress.show(`${as}: ${phase}${bytes === null ? '' : ` ${formatBytes(bytes)}`}`),
    })
    progress.clear()
    printNotes(process.stderr, as, done.notes ?? [])
    process.stdout.write(`${as} holds what ${name} held ${describeRestored(done)}\n`)
  } finally {
    progress.clear()
  }
}

/**
 * Asks for the name of the database that goes.
 * @returns the time of the backup that the user has agreed to: a newer one may appear while the question waits
 * @throws DbClusterError `CANCELLED`
 */
const confirm = async (
  line: BackupLine,
  {
    name,
    from,
    at,
    network,
  }: Pick<RestoreOptions, 'at' | 'network'> & { readonly name: string; readonly from: DatabaseName },
): Promise<number | undefined> => {
  const list = () => line.ask<'backupsOf'>({ op: 'backupsOf', database: from.database }, from.app)
  // An earlier network makes no more backups, so the choice cannot change while the question waits.
  const backup =
    network === undefined ? chooseBackup((await list()).backups, at ?? Number.POSITIVE_INFINITY) : undefined
  // The node says why there is none.
  if (backup === undefined && network === undefined) return at
  const which = backup === undefined ? `network ${network}` : `${backup.taken_at} (generation ${backup.generation})`
  const typed = await askUser(
    `${name} will hold what the backup of ${which} has, and nothing that was written later.\n` +
      'The nodes keep what it holds now for 7 days (database.quarantine_retention).\n' +
      `Type the name of the database to go on (${name}): `,
  )
  if (typed !== name) {
    throw new DbClusterError('CANCELLED', `${JSON.stringify(typed)} is not ${name}: nothing was done`, {
      hint: 'in a script, --yes answers the question',
    })
  }
  return backup === undefined ? at : Date.parse(backup.taken_at)
}

const otherApp = (name: string, app: string): DbClusterError =>
  new DbClusterError('INVALID_REQUEST', `${name} belongs to another app than the backup`, {
    hint: `choose a name that begins with ${app}_`,
  })

const timeOption = (text: string): number => {
  const timeMs = Date.parse(text)
  if (!Number.isNaN(timeMs)) return timeMs
  throw new InvalidArgumentError('Expected a time such as 2026-12-17T16:30Z.')
}
