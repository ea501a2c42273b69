import { randomUUID } from 'node:crypto'
import { createHttpTransport, type OperationOf } from '@dbcluster/client'
import { checkAppName, DbClusterError, type OperationName, type OperationResults } from '@dbcluster/protocol'
import type { Environment } from './choose-data-dir.js'
import { withOperatorLine } from './operator-line.js'

/** The command-line options that say how to connect to the network. */
export interface ConnectionOptions {
  /** The data directory of a node on this machine. */
  readonly dataDir: string | undefined
  /** The URL of a gateway to use instead of a local node. */
  readonly url: string | undefined
}

/** The options that `databaseOptions` adds to a command. */
export interface AppOptions extends ConnectionOptions {
  readonly app?: string
}

/** Those options, for a command that also has `--json`. */
export interface JsonOptions extends AppOptions {
  readonly json?: true
}

/** The values that commands get from the environment of the process. */
export interface ProcessInit extends Environment {
  /**
   * The API key or token to send to a gateway.
   * It comes from an environment variable, because a command-line argument would be visible to every user of the machine.
   */
  readonly credential: string | undefined
}

/** All that a command needs to connect. */
export interface ConnectionInit extends ConnectionOptions, ProcessInit {
  /** The app that owns the databases. May be omitted if the credential or a database's full name identifies the app. */
  readonly app?: string | undefined
  /** Describes the required credential, for the error of {@link withNetwork}. @default a credential with the scope admin */
  readonly needs?: string
}

/** Sends one operation to the network. `app` selects the app on a direct connection to a node. With a gateway, the credential decides the app. */
export type AskNetwork = <O extends OperationName>(
  operation: OperationOf<O>,
  app?: string,
) => Promise<OperationResults[O]>

const TIMEOUT_MS = 30_000

/**
 * Runs `task` with a connection to the network. With `url`, it connects to a gateway. Otherwise it connects to a local node as an operator.
 * @param init the options. If `app` is set, the credential must belong to that app
 * @throws DbClusterError `CONFIG_INVALID`, `KEY_MISSING`, `NODE_UNREACHABLE`
 */
export const withNetwork = async <T>(init: ConnectionInit, task: (ask: AskNetwork) => Promise<T>): Promise<T> => {
  const { url, app } = init
  if (url === undefined) return await withOperatorLine(init, (line) => task(line.ask))
  const key = requireCredential(init.credential, init.needs ?? 'a credential with the scope admin')
  const credential = app === undefined ? key : `${checkAppName(app)}:${key}`
  const transport = createHttpTransport({ url })
  try {
    return await task(async <O extends OperationName>(operation: OperationOf<O>) => {
      return (await transport.call<O>(operation, { credential, requestId: randomUUID(), timeoutMs: TIMEOUT_MS })).result
    })
  } finally {
    await transport.close()
  }
}

/** Returns the credential for a gateway. @throws DbClusterError `CONFIG_INVALID` if DBCLUSTER_API_KEY is not set */
export const requireCredential = (credential: string | undefined, what: string): string => {
  if (credential !== undefined && credential !== '') return credential
  throw new DbClusterError('CONFIG_INVALID', `a gateway needs ${what}`, {
    hint: 'set DBCLUSTER_API_KEY in the environment, or use --data-dir on a machine that has a node',
  })
}
