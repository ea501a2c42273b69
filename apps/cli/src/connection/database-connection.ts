import { type Client, createClient, createClientOver } from '@dbcluster/client'
import { chooseDataDir } from './choose-data-dir.js'
import { findDatabaseName } from './database-name.js'
import { type ConnectionInit, requireCredential } from './key-connection.js'
import { type NodeConnection, withNode } from './node-connection.js'

/** A database that a command works on. */
export interface ConnectedDatabase {
  /** A client for the whole application, and not only for this database. */
  readonly client: Client
  /** The name of the database without the app prefix, such as `users`. */
  readonly name: string
}

/**
 * Runs `task` with an SDK client for a database. Does not create the database.
 * With `url`, the client connects to a gateway and uses the application's credential. Without `url`, it connects to a local node as an operator.
 * @param given the database's name, such as `users`. If neither `url` nor `app` is set, {@link findDatabaseName} resolves the name
 * @throws DbClusterError `CONFIG_INVALID`, `INVALID_NAME`, `KEY_MISSING`, `NODE_UNREACHABLE`, and what the task throws
 */
export const withDatabase = async <T>(
  given: string,
  init: ConnectionInit,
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

/** Creates a client that signs a new operator token for each call, because a token expires after one minute. */
const clientOf = ({ transport, access }: NodeConnection, app: string): Client =>
  createClientOver({
    connect: () => transport.connect(),
    call: (operation, options) => transport.call(operation, { ...options, credential: access.operatorToken(app) }),
    status: () => transport.status(),
    close: () => transport.close(),
  })
