#!/usr/bin/env node
import { fileURLToPath } from 'node:url'
import { Command, CommanderError } from 'commander'
import { addChangesCommand } from './commands/db/changes.js'
import { addCollectCommand } from './commands/db/collect.js'
import { systemConfigOf } from './connection/system-paths.js'
import { exitWithoutProbes, useDefaultUrl } from './connection/urls.js'
import { clustersFolderOf } from './dev/running-clusters.js'
import { devClusterOf } from './dev/variables.js'
import { reportError } from './terminal/report-error.js'
import { VERSION } from './version.js'

/** Where the command was typed: npm and pnpm change to the directory of the package. */
const directory = process.env.INIT_CWD ?? process.cwd()

// As for a node, an empty variable is not set. Commander would take it for the current directory.
if (process.env.DBCLUSTER_NODE__DATA_DIR === '') delete process.env.DBCLUSTER_NODE__DATA_DIR

const environment = {
  directory,
  clustersFolder: clustersFolderOf(import.meta.url, process.env),
  serviceConfig: systemConfigOf('node'),
  devDataDir: devClusterOf(process.env)?.dataDir,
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

const [group, name] = process.argv.slice(2)
// Scripts repeat these two commands, and a run without changes is short. Loading all other commands would be a large part of it.
if (group === 'db' && (name === 'collect' || name === 'changes')) {
  const db = program.command('db')
  addCollectCommand(db, environment)
  addChangesCommand(db, environment)
} else {
  const { addCommands } = await import('./commands/all.js')
  addCommands(program, environment, programs)
}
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
