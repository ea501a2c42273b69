import {
  type BackupInfo,
  type BackupSummary,
  DbClusterError,
  type OperationResults,
  type TransferStatus,
  toDbClusterError,
} from '@dbcluster/protocol'
import type { Command } from 'commander'
import { type BackupLine, chooseDatabases, type NamedDatabase, withBackups } from '../../connection/backup-line.js'
import { chooseDataDir } from '../../connection/choose-data-dir.js'
import { followJob } from '../../connection/follow-job.js'
import type { JsonOptions, ProcessInit } from '../../connection/key-connection.js'
import { fetchPages } from '../../connection/list-pages.js'
import { withOperatorLine } from '../../connection/operator-line.js'
import { namesInMap, noteCopies } from '../../selection/left-out-copies.js'
import { atOption } from '../../selection/moment.js'
import { type FilterOptions, filterOptions, filtersOf } from '../../selection/selector.js'
import { databaseOptions, listOption, nodeOption } from '../../terminal/options.js'
import { ProgressLine } from '../../terminal/progress-line.js'
import { table } from '../../terminal/table.js'
import { formatAge, formatBytes } from '../../terminal/units.js'
import { acceptStore } from './accept-store.js'
import { checkBackups } from './check.js'
import type { EncryptOptions } from './encrypt.js'
import { releaseNames } from './release.js'
import { type RestoreAllOptions, restoreAll } from './restore-all.js'
import { unpackBackup } from './unpack.js'

interface BackupOptions extends JsonOptions, FilterOptions {
  readonly deleted?: true
}

/** `dbcluster backup`: makes, lists and checks backups. */
export const addBackupCommand = (program: Command, init: ProcessInit): void => {
  const backup = program.command('backup').description('make, list and check backups')

  filterOptions(databaseOptions(backup.command('list')))
    .description('the last backup of every database; with a name, all backups of that database')
    .argument('[name]', 'name of a database, such as users; it may have been deleted')
    .option('--deleted', 'only databases that are not in this network')
    .hook('preAction', refuseNamesWithFilters)
    .option('--json', 'as JSON')
    .action((name: string | undefined, options: BackupOptions) =>
      withBackups({ ...init, ...options }, async (line) => {
        const found = name === undefined ? await askForAll(line, options) : await askFor(line, name)
        const text = options.json === true ? JSON.stringify(found, undefined, 2) : describe(found, line)
        process.stdout.write(`${text}\n`)
      }),
    )

  filterOptions(databaseOptions(backup.command('now')))
    .description('copy databases now; those that have not changed since their last backup are not stored again')
    .argument('[names...]', 'name of each database, such as users (default: all)')
    .hook('preAction', refuseNamesWithFilters)
    .action((names: readonly string[], options: BackupOptions) =>
      withBackups({ ...init, ...options }, async (line) => {
        const all = async () => (await askForAll(line, options)).databases.filter(({ exists }) => exists)
        if (!(await backUpAll(line, await chooseDatabases(line, names, all)))) process.exitCode = 1
      }),
    )

  filterOptions(databaseOptions(backup.command('check')))
    .description(
      'read all backups from the store, compare their checksums, open the last one of each database, and replay its history',
    )
    .argument('[names...]', 'name of each database, such as users (default: all)')
    .hook('preAction', refuseNamesWithFilters)
    .option('--json', 'as JSON')
    .action((names: readonly string[], options: BackupOptions) =>
      withBackups({ ...init, ...options }, async (line) => {
        const databases = await chooseDatabases(line, names, async () => (await askForAll(line, options)).databases)
        if (!(await checkBackups(line, databases, options.json === true))) process.exitCode = 1
      }),
    )

  backup
    .command('accept-store')
    .description('let one node use the backup store that has replaced its own at the same path')
    .addOption(nodeOption())
    .action(async ({ dataDir }: { readonly dataDir?: string }) => acceptStore(await chooseDataDir(init, dataDir)))

  backup
    .command('unpack')
    .description('write a plain SQLite file with the content of a backup; needs no running node')
    .argument('<backup>', 'a file of the backup store that ends in .sqlite.gz')
    .argument('<file>', 'the new SQLite file')
    .option('--key-file <file>', 'the keys of an encrypted store')
    .action(unpackBackup)

  // Import the code of the backup stores on demand, so that other commands start faster.
  const encryption = () => import('./encrypt.js')
  backup
    .command('new-key')
    .description('write a new key for backup.encryption_key_file')
    .argument('<file>', 'the new key file')
    .action(async (file: string) => (await encryption()).writeNewKey(file))

  backup
    .command('encrypt')
    .description('encrypt all that the store has from before the present key; run it as the user of the node')
    .option('--config <file>', "a node's configuration, which names the store and the key file")
    .option('--set <key=value>', 'override a key, as the node itself does; may be repeated', listOption, [])
    .action(async (options: EncryptOptions) => {
      if (!(await (await encryption()).encryptStore(options, init.directory))) process.exitCode = 1
    })

  backup
    .command('restore-all')
    .description(
      'in a new network: bring back the API keys and all databases of the network whose backups the store has',
    )
    .addOption(nodeOption())
    .option('--network <id>', 'id of that network, if the store has backups of several')
    .addOption(atOption('the last one'))
    .action(({ dataDir, ...options }: RestoreAllOptions & { readonly dataDir?: string }) =>
      withOperatorLine({ ...init, dataDir }, async (line) => {
        if (!(await restoreAll(line, options))) process.exitCode = 1
      }),
    )

  backup
    .command('release')
    .description('give up names that `backup restore-all` has reserved, so that applications can create them empty')
    .argument('[names...]', 'such as myapp_users')
    .addOption(nodeOption())
    .option('--all', 'every name that is still reserved')
    .action((names: readonly string[], { dataDir, all }: { readonly dataDir?: string; readonly all?: true }) =>
      withOperatorLine({ ...init, dataDir }, (line) => releaseNames(line, names, all === true)),
    )
}

/** Refuses a command that selects databases both by name and by filter. Otherwise the filters would be silently ignored. */
const refuseNamesWithFilters = (command: Command): void => {
  const { app: _, deleted, ...options } = command.opts<BackupOptions>()
  if (command.args.length === 0 || (deleted !== true && Object.keys(filtersOf(options)).length === 0)) return
  throw new DbClusterError('INVALID_REQUEST', `both names (${command.args.join(', ')}) and filters select databases`, {
    hint: 'leave out one of them',
  })
}

const askForAll = async (line: BackupLine, options: BackupOptions): Promise<OperationResults['backups']> => {
  const operation = { op: 'backups', ...filtersOf(options), ...(options.deleted && { exists: false }) } as const
  const pages = await fetchPages<'backups'>(line.ask, operation)
  if (!options.deleted)
    await noteCopies(filtersOf(options), namesInMap(line.ask, (options.url ?? options.app) !== undefined))
  return { databases: pages.flatMap((page) => page.databases) }
}

const askFor = async (line: BackupLine, name: string): Promise<OperationResults['backupsOf']> => {
  const { app, database } = await line.findName(name)
  return line.ask({ op: 'backupsOf', database }, app)
}

const describe = (found: OperationResults['backups'] | OperationResults['backupsOf'], line: BackupLine): string =>
  'databases' in found ? describeDatabases(found.databases, line) : describeBackups(found.backups)

const describeDatabases = (databases: readonly BackupSummary[], { nameOf }: BackupLine): string =>
  table([
    ['DATABASE', 'BACKUPS', 'SIZE', 'LAST BACKUP'],
    ...databases.map(({ database, exists, backups, stored_bytes, last }) => [
      exists ? nameOf(database) : `${nameOf(database)} (not in this network)`,
      String(backups),
      formatBytes(stored_bytes),
      last === null ? 'none' : last.damaged === true ? 'DAMAGED' : formatAge(Date.now() - Date.parse(last.taken_at)),
    ]),
  ])

/** A table of backups, the newest first. KIND is `image` if the history can be replayed on the backup, and `copy` if not. */
const describeBackups = (backups: readonly BackupInfo[]): string =>
  table([
    ['TIME', 'SIZE', 'GENERATION', 'IN', 'KIND'],
    ...backups
      .toReversed()
      .map(({ taken_at, stored_bytes, generation, empty, quarantine, image, damaged }) => [
        taken_at,
        formatBytes(stored_bytes),
        empty === true ? `${generation} (no tables)` : String(generation),
        quarantine === undefined ? 'store' : 'quarantine',
        damaged === true ? 'DAMAGED' : image === true ? 'image' : 'copy',
      ]),
  ])

/** Backs up each database, and continues after a failure. @returns whether all succeeded */
const backUpAll = async (line: BackupLine, databases: readonly NamedDatabase[]): Promise<boolean> => {
  const failed: string[] = []
  for (const one of databases) {
    const { name } = one
    try {
      await backUp(line, one)
    } catch (thrown) {
      const { code, message, hint } = toDbClusterError(thrown)
      if (code === 'CANCELLED' || databases.length === 1) throw thrown
      failed.push(name)
      process.stderr.write(`${name}: ${message}\n${hint === undefined ? '' : `What to do: ${hint}\n`}`)
    }
  }
  if (failed.length > 0) process.stderr.write(`\nNot backed up: ${failed.join(', ')}\n`)
  return failed.length === 0
}

const backUp = async (line: BackupLine, { name, app, database }: NamedDatabase): Promise<void> => {
  const progress = new ProgressLine(process.stderr)
  const onProgress = ({ phase, bytes }: TransferStatus): void =>
    progress.show(`${name}: ${phase}${bytes === null ? '' : ` ${formatBytes(bytes)}`}`)
  const job = followJob({ op: 'backup', database }, { ask: line.ask, app, onProgress })
  const { is_new, backup } = await job.finally(() => progress.clear())
  const what =
    is_new === true
      ? `${formatBytes(backup?.stored_bytes ?? 0)} stored`
      : `unchanged since the backup of ${backup?.taken_at}`
  process.stdout.write(`${name}: ${what}\n`)
}
