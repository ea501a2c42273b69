import type { MultiaddrConnection, PeerId, PrivateKey, Upgrader } from '@libp2p/interface'
import { noise } from '@libp2p/noise'
import { peerIdFromPrivateKey } from '@libp2p/peer-id'
import { lpStream } from '@libp2p/utils'

/** Messages to and from a peer that has proven its peer id. */
export interface SecureLine {
  readonly peerId: string
  readonly messages: ReturnType<typeof lpStream>
}

/** Settings of {@link secure}. */
export interface SecureInit {
  readonly privateKey: PrivateKey
  /** The handshake fails with any other peer, before this side has sent its own identity. */
  readonly remotePeer?: PeerId
  /** A larger message from the peer ends the connection. */
  readonly messageMaxBytes: number
  readonly signal: AbortSignal
}

/** Runs libp2p's Noise handshake on a connection, without a muxer and without protocols. */
export const secure = async (connection: MultiaddrConnection, init: SecureInit): Promise<SecureLine> => {
  const { privateKey, messageMaxBytes, ...options } = init
  const encrypter = noise()({
    privateKey,
    peerId: peerIdFromPrivateKey(privateKey),
    logger: { forComponent: () => connection.log },
    // Noise uses it only to negotiate a muxer.
    upgrader: {} as Upgrader,
  })
  const side = connection.direction === 'inbound' ? 'secureInbound' : 'secureOutbound'
  const secured = await encrypter[side](connection, { ...options, skipStreamMuxerNegotiation: true })
  const bounds = { maxDataLength: messageMaxBytes, maxBufferSize: 2 * messageMaxBytes }
  return { peerId: secured.remotePeer.toString(), messages: lpStream(secured.connection, bounds) }
}
