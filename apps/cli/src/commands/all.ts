import type { Command } from 'commander'
import type { ProcessInit } from '../connection/key-connection.js'
import { addBackupCommand } from './backup/backup.js'
import { addCapacityCommand } from './capacity/capacity.js'
import { addConfigCommand } from './config.js'
import { addDashboardCommand } from './dashboard.js'
import { addDbCommand } from './db/db.js'
import { addDevCommand } from './dev.js'
import { addDoctorCommand } from './doctor/doctor.js'
import { addJobsCommand } from './jobs.js'
import { addKeysCommand } from './keys/keys.js'
import { addMcpCommand } from './mcp.js'
import { addMigrateCommand } from './migrate/migrate.js'
import { addNetworkCommand } from './network.js'
import { addNodeCommand } from './node/node.js'
import { addRqliteCommand } from './rqlite.js'
import { addScrubCommand } from './scrub.js'
import { addSetupCommands } from './setup.js'
import { addStatusCommand } from './status.js'
import { addTopCommand } from './top/top.js'

/** Adds every command. @param programs the files of this command and of the node */
export const addCommands = (
  program: Command,
  environment: ProcessInit,
  programs: { readonly command: string; readonly node: string },
): void => {
  const { directory } = environment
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
}
