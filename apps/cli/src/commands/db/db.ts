import type { Command } from 'commander'
import type { ConnectionOptions, ProcessInit } from '../../connection/key-connection.js'
import { withOperatorLine } from '../../connection/operator-line.js'
import { integerOption, nodeOption } from '../../terminal/options.js'
import { addBehindCommand } from './behind.js'
import { addBranchCommand } from './branch.js'
import { addChangesCommand } from './changes.js'
import { addCollectCommand } from './collect.js'
import { addCreateCommand } from './create.js'
import { addDeleteCommand } from './delete.js'
import { addDiffCommand } from './diff.js'
import { addFileCommands } from './files.js'
import { addHistoryCommand } from './history.js'
import { addListCommand } from './list.js'
import { addMoveCommand } from './move.js'
import { addPromoteCommand } from './promote.js'
import { addQueryCommand } from './query.js'
import { addRecoverCommand } from './recover.js'
import { addRestoreCommand } from './restore.js'
import { addSetCommand } from './set.js'
import { addShellCommand } from './shell.js'
import { addStatusCommands } from './status.js'
import { addUsageCommand } from './usage.js'
import { addWatchCommand } from './watch.js'

/** `dbcluster db`: works with databases, and manages them for operators. */
export const addDbCommand = (program: Command, environment: ProcessInit): void => {
  const db = program.command('db').description('use and manage databases')

  addShellCommand(db, environment)
  addQueryCommand(db, environment)
  addCollectCommand(db, environment)
  addChangesCommand(db, environment)
  addCreateCommand(db, environment)
  addWatchCommand(db, environment)
  addFileCommands(db, environment)
  addListCommand(db, environment)
  addUsageCommand(db, environment)
  addStatusCommands(db, environment)
  addSetCommand(db, environment)
  addHistoryCommand(db, environment)
  addRestoreCommand(db, environment)
  addBranchCommand(db, environment)
  addDiffCommand(db, environment)
  addBehindCommand(db, environment)
  addPromoteCommand(db, environment)
  addDeleteCommand(db, environment)

  db.command('set-replication')
    .description('change how many replicas a database has')
    .argument('<name>', 'app and name of the database, such as myapp_users')
    .argument('<replicas>', 'new number of replicas', integerOption(1, 15))
    .addOption(nodeOption())
    .action((name: string, replicationFactor: number, { dataDir }: ConnectionOptions) =>
      withOperatorLine({ ...environment, dataDir }, async (line) => {
        const { app, database } = await line.findName(name)
        await line.ask({ op: 'setReplication', database, replicationFactor }, app)
        process.stdout.write(
          `${name} gets ${replicationFactor} ${replicationFactor === 1 ? 'replica' : 'replicas'}; \`dbcluster db status ${name}\` shows the progress\n`,
        )
      }),
    )

  addMoveCommand(db, environment)
  addRecoverCommand(db, environment)
}
