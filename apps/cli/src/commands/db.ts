import type { Command } from 'commander'
import { addBranchCommand } from './db-branch.js'
import { addCreateCommand } from './db-create.js'
import { addDeleteCommand } from './db-delete.js'
import { addDiffCommand } from './db-diff.js'
import { addFileCommands } from './db-files.js'
import { addHistoryCommand } from './db-history.js'
import { addLifeCommands } from './db-life.js'
import { addListCommand } from './db-list.js'
import { addMoveCommand } from './db-move.js'
import { addPromoteCommand } from './db-promote.js'
import { addQueryCommand } from './db-query.js'
import { addRecoverCommand } from './db-recover.js'
import { addRestoreCommand } from './db-restore.js'
import { addSetCommand } from './db-set.js'
import { addShellCommand } from './db-shell.js'
import { addUsageCommand } from './db-usage.js'
import { addWatchCommand } from './db-watch.js'
import type { ProcessInit } from './key-connection.js'
import { withOperatorLine } from './operator-line.js'
import { integerOption, nodeOption } from './options.js'

interface DataOption {
  readonly dataDir?: string
}

/** `dbcluster db`: works with databases, and manages them for operators. */
export const addDbCommand = (program: Command, place: ProcessInit): void => {
  const db = program.command('db').description('use and manage databases')

  addShellCommand(db, place)
  addQueryCommand(db, place)
  addCreateCommand(db, place)
  addWatchCommand(db, place)
  addFileCommands(db, place)
  addListCommand(db, place)
  addUsageCommand(db, place)
  addLifeCommands(db, place)
  addSetCommand(db, place)
  addHistoryCommand(db, place)
  addRestoreCommand(db, place)
  addBranchCommand(db, place)
  addDiffCommand(db, place)
  addPromoteCommand(db, place)
  addDeleteCommand(db, place)

  db.command('set-replication')
    .description('change how many replicas a database has')
    .argument('<name>', 'app and name of the database, such as myapp_users')
    .argument('<replicas>', 'new number of replicas', integerOption(1, 15))
    .addOption(nodeOption())
    .action((name: string, replicationFactor: number, { dataDir }: DataOption) =>
      withOperatorLine({ ...place, dataDir }, async (line) => {
        const { app, database } = await line.findName(name)
        await line.ask({ op: 'setReplication', database, replicationFactor }, app)
        process.stdout.write(
          `${name} gets ${replicationFactor} ${replicationFactor === 1 ? 'replica' : 'replicas'}; \`dbcluster db status ${name}\` shows the progress\n`,
        )
      }),
    )

  addMoveCommand(db, place)
  addRecoverCommand(db, place)
}
