import { type BackupSummary, splitInternalName } from '@dbcluster/protocol'
import { chooseDataDir } from './choose-data-dir.js'
import { type DatabaseName, findDatabaseName } from './database-name.js'
import { type AskNetwork, type ConnectionInit, withNetwork } from './key-connection.js'

/** A connection for working with backups. A gateway gives access to one application; a local node gives access to all. */
export interface BackupLine {
  readonly ask: AskNetwork
  /** Resolves a name from the command line to an app and a database. @throws DbClusterError `INVALID_NAME` */
  findName(given: string): DatabaseName | Promise<DatabaseName>
  /** Converts a full name (`app_database`) to the name that the user would type. */
  nameOf(fullName: string): string
}

/** A database, together with its name as the user would type it. */
export interface NamedDatabase extends DatabaseName {
  readonly name: string
}

/** Resolves `names` to databases. If `names` is empty, returns all databases from `list`. @throws DbClusterError `INVALID_NAME` */
export const chooseDatabases = async (
  line: BackupLine,
  names: readonly string[],
  list: () => Promise<readonly BackupSummary[]>,
): Promise<readonly NamedDatabase[]> =>
  names.length > 0
    ? Promise.all(names.map(async (name) => ({ name, ...(await line.findName(name)) })))
    : (await list()).map(({ database }) => ({ name: line.nameOf(database), ...splitInternalName(database) }))

/** Runs `task` with a connection for backup operations. @throws DbClusterError `CONFIG_INVALID`, `NODE_UNREACHABLE`, and the task's errors */
export const withBackups = async <T>(init: ConnectionInit, task: (line: BackupLine) => Promise<T>): Promise<T> => {
  const { app, url } = init
  if (url !== undefined) {
    const findName = (database: string): DatabaseName => ({ app: app ?? '', database })
    return withNetwork(init, (ask) => task({ ask, findName, nameOf: (full) => splitInternalName(full).database }))
  }
  const dataDir = await chooseDataDir(init, init.dataDir)
  const findName = async (given: string): Promise<DatabaseName> =>
    app === undefined ? findDatabaseName(dataDir, given) : { app, database: given }
  const nameOf = (full: string): string => (app === undefined ? full : splitInternalName(full).database)
  return withNetwork({ ...init, dataDir }, (ask) => task({ ask, findName, nameOf }))
}
