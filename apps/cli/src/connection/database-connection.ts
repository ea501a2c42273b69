import { type Client, createClient, createClientOver } from '@dbcluster/client'
import { chooseDataDir } from './choose-data-dir.js'
import { findDatabaseName } from './database-name.js'
import { type ConnectionInit, requireCredential } from './key-connection.js'
import { type NodeConnection, withNode } from './node-connection.js'

/** How a command reaches the data of one database. */
export interface DatabaseConnectionInit extends ConnectionInit {
  /** The application that owns the database. Optional if the credential or the database's full name identifies it. */
  readonly app?: string | undefined
}

/** A database that a command works on. */
export interface ConnectedDatabase {
  /** Sees all databases of the application. */
  readonly client: Client
  /** The application's name for the database. */
  readonly name: string
}

/**
 * Connects to a database for one task, with the SDK: through a gateway with the application's credential, else through a
 * node of this machine with the rights of an operator. It does not create the database.
 * @param given the application's name for the database (`users`); without `url` and `app`, the name that
 * {@link findDatabaseName} takes
 * @throws DbClusterError `CONFIG_INVALID`, `INVALID_NAME`, `KEY_MISSING`, `NODE_UNREACHABLE`, and what the task throws
 */
export const withDatabase = async <T>(
  given: string,
  init: DatabaseConnectionInit,
  task: (connected: ConnectedDatabase) => Promise<T>,
): Promise<T> => {
  const { url, app } = init
  if (url === undefined) {
    const dataDir = await chooseDataDir(init, init.dataDir)
    const { app: owner, database } =
      app === undefined ? await findDatabaseName(dataDir, given) : { app, database: given }
    return await withNode(dataDir, 'http', (node) => task({ client: clientOf(node, owner), name: database }))
  }
  const apiKey = requireCredential(init.credential, 'an API key of the application')
  const client = createClient({ url, apiKey, ...(app === undefined ? {} : { app }) })
  try {
    return await task({ client, name: given })
  } finally {
    await client.close()
  }
}

/** An operator's token is valid for a minute, so each call gets a new one. */
const clientOf = ({ transport, access }: NodeConnection, app: string): Client =>
  createClientOver({
    connect: () => transport.connect(),
    call: (operation, options) => transport.call(operation, { ...options, credential: access.operatorToken(app) }),
    status: () => transport.status(),
    close: () => transport.close(),
  })
