import { DbClusterError } from '@dbcluster/protocol'
import type { MultiaddrConnection, Upgrader } from '@libp2p/interface'
import { defaultLogger } from '@libp2p/logger'
import { peerIdFromString } from '@libp2p/peer-id'
import { tcp } from '@libp2p/tcp'
import { multiaddr } from '@multiformats/multiaddr'
import { BOUNDS } from '../bounds.js'
import { decodePrivateKey } from '../identity.js'
import { parsePeerAddress } from '../peers/address-book.js'
import { HELLO, privateNetwork } from '../pnet/private-network.js'
import { decodeError } from '../requests/error-frame.js'
import { type SecureLine, secure } from './secure.js'
import { OUTCOMES } from './serve-entrance.js'

/** One request at an entrance of a node. */
export interface EntranceRequest {
  /** The multiaddr of the node, with its peer id. */
  readonly node: string
  /** The key of the entrance. */
  readonly key: Uint8Array
  /** The identity of this side, in libp2p's protobuf form. */
  readonly privateKey: Uint8Array
  /** At most 4 KiB. It is sent only after the node has proven its peer id. */
  readonly payload: Uint8Array
}

/**
 * Sends one request to an entrance, and returns the answer.
 * @throws DbClusterError `NODE_UNREACHABLE` without a connection; `UNAUTHENTICATED` if the other side does not take the key;
 *   `NETWORK_MISMATCH` if it has another peer id; `OUTCOME_UNKNOWN` without an answer; and what the entrance threw
 */
export const requestAtEntrance = async (request: EntranceRequest): Promise<Uint8Array> => {
  const { address } = parsePeerAddress(request.node)
  const connection = await dial(address)
  const signal = AbortSignal.timeout(BOUNDS.entranceTimeoutMs)
  try {
    const { messages } = await shakeHands(connection, request, signal)
    const answer = await messages
      .write(request.payload, { signal })
      .then(() => messages.read({ signal }))
      .catch((cause: unknown) => {
        throw new DbClusterError('OUTCOME_UNKNOWN', `${address} did not answer`, { cause })
      })
    if (answer.get(0) === OUTCOMES.failed) throw decodeError(answer.subarray(1))
    return answer.subarray(1)
  } finally {
    connection.abort(new Error('the request has ended'))
  }
}

const dial = async (address: string): Promise<MultiaddrConnection> => {
  // libp2p's transport hands each connection to an upgrader. This one leaves it as it is.
  const upgrader = { upgradeOutbound: async (connection: unknown) => connection } as unknown as Upgrader
  // The socket keeps this signal, so it must not abort after the dial.
  const late = new AbortController()
  const timer = setTimeout(() => late.abort(), BOUNDS.dialTimeoutMs)
  const options = { upgrader, signal: late.signal }
  try {
    return (await tcp()({ logger: defaultLogger() }).dial(
      multiaddr(address),
      options,
    )) as unknown as MultiaddrConnection
  } catch (cause) {
    const { code, message } = cause as NodeJS.ErrnoException
    const reason = late.signal.aborted ? `no response in ${BOUNDS.dialTimeoutMs / 1_000} s` : (code ?? message)
    throw new DbClusterError('NODE_UNREACHABLE', `cannot connect to ${address}: ${reason}`, { cause })
  } finally {
    clearTimeout(timer)
  }
}

const shakeHands = async (
  plain: MultiaddrConnection,
  { node, key, privateKey }: EntranceRequest,
  signal: AbortSignal,
): Promise<SecureLine> => {
  const { address, peerId } = parsePeerAddress(node)
  const init = { privateKey: decodePrivateKey(privateKey), remotePeer: peerIdFromString(peerId), signal }
  try {
    const connection = (await privateNetwork({ keys: [key] })().protect(plain, { signal })) as MultiaddrConnection
    // By these bytes, the node finds the key.
    connection.send(HELLO)
    return await secure(connection, { ...init, messageMaxBytes: BOUNDS.entranceAnswerBytes })
  } catch (cause) {
    if ((cause as Error).name === 'UnexpectedPeerError')
      throw new DbClusterError('NETWORK_MISMATCH', `the peer at ${address} is not ${peerId}`, { cause })
    throw new DbClusterError('UNAUTHENTICATED', `${address} has ended the handshake`, { cause })
  }
}
