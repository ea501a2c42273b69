import { randomUUID } from 'node:crypto'
import type { OperationOf, Transport } from '@dbcluster/client'
import { DbClusterError, isDbClusterError, type OperationName, type OperationResults } from '@dbcluster/protocol'
import { chooseDataDir, type Environment } from './choose-data-dir.js'
import { type DatabaseName, findDatabaseName } from './database-name.js'
import { withNode } from './node-connection.js'

/** The request timeout. It is longer than a node needs for its slowest operation. */
const ANSWER_MS = 65_000

/** A connection to the node of one data directory, with the rights of an operator. */
export interface OperatorLine {
  /** The peer id of the connected node. */
  readonly peerId: string
  /** Sends an operation to the node and returns the result. @throws DbClusterError the error in the node's response, or `NODE_UNREACHABLE` */
  ask<O extends OperationName>(operation: OperationOf<O>, app?: string): Promise<OperationResults[O]>
  /** Resolves a name from the command line to an app and a database. @throws DbClusterError `INVALID_NAME` */
  findName(given: string): Promise<DatabaseName>
}

/**
 * Connects to a local node as an operator, runs `task`, and closes the connection.
 * @throws DbClusterError `NODE_UNREACHABLE` if the node is not running, `NETWORK_MISMATCH`, `KEY_MISSING`, `KEY_INVALID`, and the task's errors
 */
export const withOperatorLine = async <T>(
  from: Environment & { readonly dataDir: string | undefined },
  task: (line: OperatorLine) => Promise<T>,
): Promise<T> => {
  const dataDir = await chooseDataDir(from, from.dataDir)
  return await withNode(dataDir, 'libp2p', ({ access, transport }) =>
    task({
      peerId: access.peerId,
      ask: (operation, app) => ask(transport, operation, { credential: access.operatorToken(app), app }),
      findName: (given) => findDatabaseName(dataDir, given),
    }),
  )
}

const ask = async <O extends OperationName>(
  transport: Transport,
  operation: OperationOf<O>,
  { credential, app }: { readonly credential: string; readonly app: string | undefined },
): Promise<OperationResults[O]> => {
  try {
    return (await transport.call<O>(operation, { credential, requestId: randomUUID(), timeoutMs: ANSWER_MS })).result
  } catch (error) {
    throw withFullName(error, operation, app)
  }
}

/** Rewrites `DATABASE_NOT_FOUND` to show the full name (`app_database`) that an operator uses. Other errors are unchanged. */
export const withFullName = (error: unknown, operation: object, app: string | undefined): unknown => {
  if (!isDbClusterError(error) || error.code !== 'DATABASE_NOT_FOUND' || !('database' in operation)) return error
  const isSource = 'from' in operation && error.message.includes(JSON.stringify(operation.from))
  const missing = isSource ? operation.from : operation.database
  return new DbClusterError('DATABASE_NOT_FOUND', `there is no database ${app}_${missing}`, {
    hint: '`dbcluster db list` shows the names of all databases',
    cause: error,
  })
}
