import type { KeyObject } from 'node:crypto'
import { DbClusterError } from '@dbcluster/protocol'
import type { PrivateKey } from '@libp2p/interface'
import { multiaddr } from '@multiformats/multiaddr'
import { MEMBER_KEY_BYTES, type MemberKeys, toMemberKey, toVerifyingKey } from './admission/member-keys.js'
import { BOUNDS } from './bounds.js'
import type { Entrance } from './entrance/serve-entrance.js'
import { decodePrivateKey, ephemeralPrivateKey } from './identity.js'
import { lacksPeerId, type PeerAddress, parsePeerAddress } from './peers/address-book.js'
import { NETWORK_KEY_BYTES } from './swarm-key.js'

/** What a node adds to its responses to the health checks of members. Peers that expect nothing ignore it. */
interface HealthNotes {
  own(): Uint8Array
  /** Gets each note that is not empty. @param tookMs the time from the request to the response */
  onNote(peerId: string, note: Uint8Array, tookMs: number): void
  /** Registers the function that checks all peers at once. */
  onStale(checkAll: () => void): void
}

/** Settings of a host. Times in milliseconds. */
export interface NetworkInit {
  /** `client`: doesn't listen, gossip or route; it only dials and asks. */
  readonly mode: 'node' | 'client'
  /** libp2p's protobuf form. @default a fresh identity */
  readonly privateKey?: Uint8Array
  /** 32 bytes, from a swarm-key file. */
  readonly networkKey: Uint8Array
  /** Other network keys that are accepted from peers, while the network's key is being exchanged. @default none */
  readonly acceptedNetworkKeys?: readonly Uint8Array[]
  /**
   * Secrets of 32 bytes that only nodes hold, derived from the cluster key; needed in node mode. The first is this
   * host's own; the others, two at most, are accepted while it is being exchanged.
   */
  readonly memberKeys?: readonly Uint8Array[]
  /** In client mode: a node is used only after it has proven its membership with one of these keys. @default none */
  readonly publicKeys?: readonly Uint8Array[] | undefined
  /** The entrances that are open now, for peers without the network key. Called for each connection. @default none */
  readonly entrances?: () => readonly Entrance[]
  /** Multiaddrs; ignored in client mode. */
  readonly listenAddresses: readonly string[]
  /** Multiaddrs told to others instead of the listening ones. */
  readonly announceAddresses?: readonly string[]
  /** The name or IP address at which others reach this node. It is announced first. @default none */
  readonly advertisedHost?: string
  /** Multiaddrs; a connection to each is kept up. In client mode, each must end in `/p2p/…`. */
  readonly bootstrapPeers: readonly string[]
  /** Connections of wanted peers do not count. @default 50 */
  readonly maxConnections?: number
  /**
   * Bytes held for all peers that are no members, together: parts of frames, requests that handlers are busy with,
   * answers that wait to be read. Beyond it whoever causes most of it is disconnected. @default 536_870_912
   */
  readonly guestMaxBytes?: number
  /** How often to look for more peers. @default 30_000 */
  readonly discoveryIntervalMs?: number
  /** How often each peer is checked. @default 10_000 */
  readonly healthCheckIntervalMs?: number
  /** @default none */
  readonly healthNotes?: HealthNotes
  /** A peer is `silent` at most this long after a request with `onSilent`. It has two thirds of the time to answer a probe. @default 1_500 */
  readonly silenceMs?: number
}

/** Settings after defaults and checks. */
export interface NetworkConfig {
  readonly mode: 'node' | 'client'
  readonly privateKey: PrivateKey
  /** This host's own first. */
  readonly networkKeys: readonly [Uint8Array, ...Uint8Array[]]
  /** Undefined in client mode. */
  readonly memberKeys: MemberKeys | undefined
  readonly publicKeys: readonly KeyObject[]
  readonly entrances: () => readonly Entrance[]
  readonly listenAddresses: readonly string[]
  readonly announceAddresses: readonly string[]
  readonly advertisedHost: string | undefined
  readonly bootstrapPeers: readonly PeerAddress[]
  /** The bootstrap peers that were given without a peer id. */
  readonly soughtAddresses: readonly string[]
  readonly maxConnections: number
  readonly guestMaxBytes: number
  readonly discoveryIntervalMs: number
  readonly healthCheckIntervalMs: number
  readonly healthNotes: HealthNotes | undefined
  readonly silenceMs: number
}

/** @throws DbClusterError `KEY_INVALID` or `CONFIG_INVALID` naming the setting and its value */
export const resolveConfig = (init: NetworkInit): NetworkConfig => {
  const networkKeys = [init.networkKey, ...(init.acceptedNetworkKeys ?? [])] as const
  const wrong = networkKeys.find((key) => key.length !== NETWORK_KEY_BYTES)
  if (wrong !== undefined) {
    throw new DbClusterError('KEY_INVALID', `a network key has ${wrong.length} bytes instead of 32`, {
      hint: 'read it from a swarm-key file with parseSwarmKey',
    })
  }
  const publicKeys = init.publicKeys ?? []
  // Without a peer id, only a proof of membership shows who has answered.
  const sought = init.mode === 'node' || publicKeys.length > 0 ? init.bootstrapPeers.filter(lacksPeerId) : []
  return {
    mode: init.mode,
    privateKey: init.privateKey === undefined ? ephemeralPrivateKey() : decodePrivateKey(init.privateKey),
    networkKeys,
    memberKeys: init.mode === 'client' ? undefined : memberKeys(init.memberKeys ?? []),
    publicKeys: publicKeys.map(toVerifyingKey),
    entrances: init.entrances ?? (() => []),
    listenAddresses: init.mode === 'client' ? [] : addresses('listenAddresses', init.listenAddresses),
    announceAddresses: addresses('announceAddresses', init.announceAddresses ?? []),
    advertisedHost: init.advertisedHost,
    bootstrapPeers: init.bootstrapPeers.filter((peer) => !sought.includes(peer)).map(parsePeerAddress),
    soughtAddresses: sought.map((address) => multiaddr(address).toString()),
    maxConnections: positive('maxConnections', init.maxConnections ?? 50),
    guestMaxBytes: positive('guestMaxBytes', init.guestMaxBytes ?? BOUNDS.guestBytes),
    discoveryIntervalMs: positive('discoveryIntervalMs', init.discoveryIntervalMs ?? 30_000),
    healthNotes: init.healthNotes,
    healthCheckIntervalMs: positive('healthCheckIntervalMs', init.healthCheckIntervalMs ?? 10_000),
    silenceMs: positive('silenceMs', init.silenceMs ?? 1_500),
  }
}

const memberKeys = (secrets: readonly Uint8Array[]): MemberKeys => {
  const [own, ...accepted] = secrets
  const faulty = secrets.find((secret) => secret.length !== MEMBER_KEY_BYTES)
  if (own !== undefined && faulty === undefined) return [toMemberKey(own), ...accepted.map(toMemberKey)]
  const what = faulty === undefined ? 'a node was given no member key' : `a member key has ${faulty.length} bytes`
  throw new DbClusterError('KEY_INVALID', what, {
    hint: `derive ${MEMBER_KEY_BYTES} bytes from the cluster key; a client needs none`,
  })
}

const addresses = (setting: string, values: readonly string[]): readonly string[] => {
  for (const value of values) {
    try {
      multiaddr(value)
    } catch (cause) {
      throw new DbClusterError('CONFIG_INVALID', `${setting}: "${value}" is not a multiaddr`, {
        hint: 'an address to listen on looks like /ip4/0.0.0.0/tcp/4001',
        cause,
      })
    }
  }
  return values
}

const positive = (setting: string, value: number): number => {
  if (Number.isInteger(value) && value > 0) return value
  throw new DbClusterError('CONFIG_INVALID', `${setting} is ${value}, but must be a whole number above 0`)
}
