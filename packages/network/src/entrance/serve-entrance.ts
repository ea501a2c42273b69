import { toDbClusterError } from '@dbcluster/protocol'
import type { MultiaddrConnection, PrivateKey } from '@libp2p/interface'
import { byteStream } from '@libp2p/utils'
import { BOUNDS } from '../bounds.js'
import { HELLO } from '../pnet/private-network.js'
import { encodeError } from '../requests/error-frame.js'
import { secure } from './secure.js'

/**
 * A way to a node, on its usual port, for a peer that has no network key. A connection carries one request and its answer.
 * libp2p never sees it, so it reaches no protocol of the node.
 */
export interface Entrance {
  /** 32 bytes, which the peer uses instead of the network key. */
  readonly key: Uint8Array
  /** Called for each connection, before the costly part of its handshake. With false, the connection ends. */
  admits(): boolean
  /** What it throws travels back as the same error. @param from the peer id that the peer has proven */
  answer(from: string, payload: Uint8Array): Promise<Uint8Array>
}

/** The first byte of an answer. */
export const OUTCOMES = { answered: 0, failed: 1 } as const

/** Answers the one request of a connection. @throws Error if the peer is too slow, sends too much, or leaves */
export const serveEntrance = async (
  entrance: Entrance,
  connection: MultiaddrConnection,
  privateKey: PrivateKey,
): Promise<void> => {
  if (!entrance.admits()) return
  const signal = AbortSignal.timeout(BOUNDS.entranceTimeoutMs)
  const bytes = byteStream(connection)
  await bytes.read({ bytes: HELLO.length, signal })
  const messageMaxBytes = BOUNDS.entranceRequestBytes
  const { peerId, messages } = await secure(bytes.unwrap(), { privateKey, messageMaxBytes, signal })
  const request = await messages.read({ signal })
  const [outcome, payload] = await entrance.answer(peerId, request.subarray()).then(
    (answer) => [OUTCOMES.answered, answer] as const,
    (error: unknown) => [OUTCOMES.failed, encodeError(toDbClusterError(error))] as const,
  )
  await messages.write(Buffer.concat([Uint8Array.of(outcome), payload]), { signal })
  // The peer ends the connection. A reset from this side could discard the answer.
  await messages.read({ signal })
}
