import type { Logger } from '@dbcluster/protocol/client'
import type { OptionNames } from './check-options.js'

/** Settings of the libp2p transport. */
export interface Libp2pTransportInit {
  /** Nodes to begin with, as multiaddrs that end in `/p2p/<peer id>`; others are learned from them. */
  readonly bootstrapPeers: readonly string[]
  /** The private network's key: the text of the swarm-key file, or its 32 bytes. */
  readonly networkKey: string | Uint8Array
  /** This member's own key (protobuf), for a peer id that stays. @default a fresh one */
  readonly privateKey?: Uint8Array
  /** Each node must prove its membership with one of these keys. `bootstrapPeers` then need no peer ids. @internal */
  readonly memberPublicKeys?: readonly Uint8Array[] | undefined
  /** How long `connect()`, or a call before any node was connected, waits for the first node. @default 10000 */
  readonly connectTimeoutMs?: number
  /** @default nothing is logged */
  readonly logger?: Logger
}

/** The names of {@link Libp2pTransportInit}. */
export const LIBP2P_OPTIONS: OptionNames<Libp2pTransportInit> = {
  bootstrapPeers: '',
  networkKey: '',
  privateKey: '',
  memberPublicKeys: '',
  connectTimeoutMs: '',
  logger: '',
}
