import type { Server } from 'node:net'
import { peerIdOf, requestAtEntrance } from '@dbcluster/network'
import { DbClusterError, decodeMessage, type ErrorCode, encodeMessage, isDbClusterError } from '@dbcluster/protocol'
import { PORTS_ANSWER, WELCOME, type Welcome } from './messages.js'
import { offerPort, probePort } from './port-probe.js'
import { entranceKeyOf, hashOf, type Token } from './token.js'

/** A machine that joins. The first request binds the token to its identity, so store that before. */
export interface Joiner {
  readonly token: Token
  /** In libp2p's protobuf form. */
  readonly privateKey: Uint8Array
}

/** A port that one of the two machines does not reach on the other. */
export interface ClosedPort {
  readonly of: 'joiner' | 'inviter'
  readonly host: string
  readonly port: number
  readonly reason: string
}

/**
 * Has the inviter dial ports of this machine, and dials a Raft port of the inviter.
 * @param ports at most 8
 * @throws DbClusterError `LISTEN_FAILED` before the token is used; then as {@link fetchWelcome}
 */
export const checkPorts = async (
  joiner: Joiner,
  host: string,
  ports: readonly number[],
): Promise<readonly ClosedPort[]> => {
  const servers: Server[] = []
  try {
    for (const port of ports) servers.push(await listen(joiner, host, port))
    const { faults, raft } = PORTS_ANSWER.check(await send(joiner, { type: 'ports', host, ports }))
    const inviter = joiner.token.inviter.split('/').at(-1) ?? ''
    const outcomes = [
      ...ports.map((port, at) => ({ of: 'joiner', host, port, reason: faults[at] }) as const),
      ...(raft ? [{ of: 'inviter', ...raft, reason: await probePort(raft.host, raft.port, inviter) } as const] : []),
    ]
    return outcomes.flatMap(({ reason, ...port }) => (typeof reason === 'string' ? { ...port, reason } : []))
  } finally {
    for (const server of servers) server.close()
  }
}

/**
 * Gets the keys, the peers and the shared settings.
 * @throws DbClusterError `UNAUTHENTICATED` for a token that is unknown or has expired, `FORBIDDEN` for one that another machine has
 *   used, `NETWORK_MISMATCH` if the other side has another peer id, `NODE_UNREACHABLE`, `OUTCOME_UNKNOWN`
 */
export const fetchWelcome = async (joiner: Joiner): Promise<Welcome> =>
  WELCOME.check(await send(joiner, { type: 'welcome' }))

const listen = ({ privateKey }: Joiner, host: string, port: number): Promise<Server> =>
  offerPort(host, port, peerIdOf(privateKey)).catch((cause: NodeJS.ErrnoException) => {
    throw new DbClusterError('LISTEN_FAILED', `cannot listen on port ${port} of ${host}: ${cause.code}`, {
      hint: 'stop the program that listens there (`ss -ltnp` names it), or choose another port with --set',
      cause,
    })
  })

/** For the errors of the connection. Those of the inviter bring their hints. */
const HINTS: Partial<Record<ErrorCode, string>> = {
  NODE_UNREACHABLE: 'check that the inviting node runs, and that its firewall lets this machine reach that port',
  UNAUTHENTICATED:
    'the node there does not know this token, or has seen it too often in the last minute. Run `dbcluster invite` again',
  NETWORK_MISMATCH: 'another machine answers at the address of the inviting node. It did not get the secret',
  OUTCOME_UNKNOWN: 'run the same command again',
}

const send = async ({ token, privateKey }: Joiner, request: object): Promise<unknown> => {
  const { inviter: node, ...claim } = token
  const [key, payload] = [entranceKeyOf(hashOf(token.secret)), encodeMessage({ ...request, ...claim })]
  try {
    return decodeMessage(await requestAtEntrance({ node, key, privateKey, payload }))
  } catch (error) {
    if (!isDbClusterError(error) || error.hint !== undefined) throw error
    throw new DbClusterError(error.code, error.message, { hint: HINTS[error.code], cause: error })
  }
}
