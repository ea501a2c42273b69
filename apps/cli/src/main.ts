#!/usr/bin/env node
import { fileURLToPath } from 'node:url'
import { Command, CommanderError } from 'commander'
import { addBackupCommand } from './commands/backup/backup.js'
import { addCapacityCommand } from './commands/capacity/capacity.js'
import { addConfigCommand } from './commands/config.js'
import { addDashboardCommand } from './commands/dashboard.js'
import { addDbCommand } from './commands/db/db.js'
import { addDevCommand } from './commands/dev.js'
import { addDoctorCommand } from './commands/doctor/doctor.js'
import { addJobsCommand } from './commands/jobs.js'
import { addKeysCommand } from './commands/keys/keys.js'
import { addMcpCommand } from './commands/mcp.js'
import { addMigrateCommand } from './commands/migrate/migrate.js'
import { addNetworkCommand } from './commands/network.js'
import { addNodeCommand } from './commands/node/node.js'
import { addRqliteCommand } from './commands/rqlite.js'
import { addScrubCommand } from './commands/scrub.js'
import { addSetupCommands } from './commands/setup.js'
import { addStatusCommand } from './commands/status.js'
import { addTopCommand } from './commands/top/top.js'
import { systemConfigOf } from './connection/system-paths.js'
import { exitWithoutProbes, useDefaultUrl } from './connection/urls.js'
import { clustersFolderOf } from './dev/running-clusters.js'
import { reportError } from './terminal/report-error.js'
import { VERSION } from './version.js'

/** Where the command was typed: npm and pnpm change to the directory of the package. */
const directory = process.env.INIT_CWD ?? process.cwd()

const environment = {
  directory,
  clustersFolder: clustersFolderOf(import.meta.url, process.env),
  serviceConfig: systemConfigOf('node'),
  credential: process.env.DBCLUSTER_API_KEY,
}

const programs = {
  command: fileURLToPath(import.meta.url),
  node: fileURLToPath(new URL('./node.js', import.meta.url)),
}

const program = new Command('dbcluster')
  .description('Isolated, replicated SQLite databases on demand')
  .version(VERSION)
  .showHelpAfterError('(--help lists commands and options)')

addDevCommand(program, environment, programs.node)
addSetupCommands(program, { ...environment, programs })
addRqliteCommand(program, directory)
addDashboardCommand(program, environment)
addKeysCommand(program, environment)
addConfigCommand(program, directory)
addDoctorCommand(program, directory)
addStatusCommand(program, environment)
addNodeCommand(program, environment)
addNetworkCommand(program, environment)
addCapacityCommand(program, environment)
addScrubCommand(program, environment)
addBackupCommand(program, environment)
addDbCommand(program, environment)
addJobsCommand(program, environment)
addMigrateCommand(program, environment)
addTopCommand(program, environment)
addMcpCommand(program, environment)
useDefaultUrl(program, process.env.DBCLUSTER_URL)
const onEnded = exitWithoutProbes(program)

// The reader of a pipe, such as `head`, has seen enough.
process.stdout.on('error', (error: NodeJS.ErrnoException) => {
  if (error.code !== 'EPIPE') throw error
  process.exit()
})

try {
  await program.parseAsync()
} catch (error) {
  if (!(error instanceof CommanderError)) reportError(error)
  process.exitCode = 1
}
onEnded()
