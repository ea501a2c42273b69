import { DbClusterError, type Logger } from '@dbcluster/protocol'
import { peerIdFromString } from '@libp2p/peer-id'
import { CODE_P2P, type Multiaddr, multiaddr } from '@multiformats/multiaddr'
import { BOUNDS } from '../bounds.js'
import { PeerMap } from './peer-map.js'

/** A multiaddr in two parts: where, and who. */
export interface PeerAddress {
  readonly peerId: string
  /** Without `/p2p/…`. */
  readonly address: string
}

/**
 * Takes a multiaddr that ends in `/p2p/PEER` apart.
 * @throws DbClusterError `CONFIG_INVALID` when it isn't one
 */
export const parsePeerAddress = (text: string): PeerAddress => {
  const invalid = (what: string, cause?: unknown): DbClusterError =>
    new DbClusterError('CONFIG_INVALID', `"${text}" ${what}`, { hint: ADDRESS_HINT, cause })
  try {
    const parsed = multiaddr(text)
    const peerId = peerIdIn(parsed)
    if (peerId !== undefined) return { peerId: peerIdFromString(peerId).toString(), address: bareAddress(parsed) }
  } catch (cause) {
    throw invalid('is not the multiaddr of a peer', cause)
  }
  throw invalid('has no peer id at its end (/p2p/…)')
}

/** Whether a text is the multiaddr of a TCP port, without a peer id. */
export const lacksPeerId = (text: string): boolean => {
  try {
    return multiaddr(text).getComponents().at(-1)?.name === 'tcp'
  } catch {
    return false
  }
}

const ADDRESS_HINT =
  'a peer address looks like /ip4/192.0.2.1/tcp/4001/p2p/12D3Koo…; a node prints its own when it starts'

const peerIdIn = (address: Multiaddr): string | undefined =>
  address.getComponents().findLast((component) => component.code === CODE_P2P)?.value

/** The address without the peer it leads to. */
export const bareAddress = (address: Multiaddr): string => address.decapsulateCode(CODE_P2P).toString()

/** Those of the given multiaddrs that lead to this peer, without `/p2p/…`; records of other nodes may hold anything. */
export const usableAddresses = (peerId: string, multiaddrs: readonly string[], logger: Logger): readonly string[] =>
  multiaddrs.flatMap((text) => {
    try {
      const parsed = multiaddr(text)
      if ((peerIdIn(parsed) ?? peerId) === peerId) return [bareAddress(parsed)]
    } catch {
      // Told below.
    }
    logger.debug('Ignored an address', { peer: peerId, address: text })
    return []
  })

/** Addresses by peer. Bounded: unwanted peers and the oldest learned addresses are forgotten first. */
export class AddressBook {
  readonly #peers = new PeerMap(
    () => ({
      /** Given by the application, in its order; always kept. */
      wanted: [] as readonly string[],
      /** Learned on the way, newest first. */
      learned: [] as readonly string[],
    }),
    (_, { wanted }) => wanted.length > 0,
  )

  /** Sets the addresses that the application gives for a peer; an empty list forgets those given before. */
  want(peerId: string, addresses: readonly string[]): void {
    this.#peers.of(peerId).wanted = addresses.slice(0, BOUNDS.addressesPerPeer)
  }

  learn(peerId: string, addresses: readonly string[]): void {
    const peer = this.#peers.of(peerId)
    peer.learned = [...new Set([...addresses, ...peer.learned])].slice(0, BOUNDS.addressesPerPeer)
  }

  /** Without `/p2p/…`, the given ones first. */
  of(peerId: string): readonly string[] {
    const { wanted = [], learned = [] } = this.#peers.get(peerId) ?? {}
    return [...new Set([...wanted, ...learned])]
  }
}
