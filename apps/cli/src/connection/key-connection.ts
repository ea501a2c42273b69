import { randomUUID } from 'node:crypto'
import { createHttpTransport, type OperationOf } from '@dbcluster/client'
import { checkAppName, DbClusterError, type OperationName, type OperationResults } from '@dbcluster/protocol'
import type { Workplace } from './choose-data-dir.js'
import { withOperatorLine } from './operator-line.js'

/** How the command line says to reach the network. */
export interface ConnectionOptions {
  /** The data directory of a node on this machine. */
  readonly dataDir: string | undefined
  /** A gateway, instead of a node. */
  readonly url: string | undefined
}

/** What the commands take from the process. */
export interface ProcessInit extends Workplace {
  /**
   * For a gateway: an API key or token. It comes from the environment, because every user of the machine can read the
   * arguments of a process.
   */
  readonly credential: string | undefined
}

export type ConnectionInit = ConnectionOptions & ProcessInit

/** Asks one thing of the network. Operators name the app that it is about, a gateway takes it from the credential. */
export type AskNetwork = <O extends OperationName>(
  operation: OperationOf<O>,
  app?: string,
) => Promise<OperationResults[O]>

const TIMEOUT_MS = 30_000

/**
 * Connects to the network for one task: through a gateway with an administrator's credential, else to the node of a data
 * directory as an operator.
 * @param init `needs` describes the credential, where another one will do. A gateway refuses the credential of another `app`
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
