import { randomUUID } from 'node:crypto'
import { createHttpTransport, type OperationOf } from '@dbcluster/client'
import { checkAppName, DbClusterError, type OperationName, type OperationResults } from '@dbcluster/protocol'
import type { Environment } from './choose-data-dir.js'
import { withOperatorLine } from './operator-line.js'

/** How the command line says to reach the network. */
export interface ConnectionOptions {
  /** The data directory of a node on this machine. */
  readonly dataDir: string | undefined
  /** A gateway, instead of a node. */
  readonly url: string | undefined
}

/** What the commands take from the process. */
export interface ProcessInit extends Environment {
  /**
   * For a gateway: an API key or token. It comes from the environment, because every user of the machine can read the
   * arguments of a process.
   */
  readonly credential: string | undefined
}

export type ConnectionInit = ConnectionOptions & ProcessInit

/** Sends one operation to the network. An operator passes `app`; a gateway takes the app from the credential. */
export type AskNetwork = <O extends OperationName>(
  operation: OperationOf<O>,
  app?: string,
) => Promise<OperationResults[O]>

const TIMEOUT_MS = 30_000

/**
 * Connects to the network for one task: with `url`, through a gateway; otherwise to a local node, as an operator.
 * @param init `needs` describes the required credential for an error message. With `app`, a gateway refuses the credentials of other apps
 * @throws DbClusterError `CONFIG_INVALID`, `KEY_MISSING`, `NODE_UNREACHABLE`
 */
export const withNetwork = async <T>(
  init: ConnectionInit & { readonly needs?: string; readonly app?: string | undefined },
  task: (ask: AskNetwork) => Promise<T>,
): Promise<T> => {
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

/** @throws DbClusterError `CONFIG_INVALID` if DBCLUSTER_API_KEY is not set */
export const requireCredential = (credential: string | undefined, what: string): string => {
  if (credential !== undefined && credential !== '') return credential
  throw new DbClusterError('CONFIG_INVALID', `a gateway needs ${what}`, {
    hint: 'set DBCLUSTER_API_KEY in the environment, or use --data-dir on a machine that has a node',
  })
}
