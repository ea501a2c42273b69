import type { Logger } from '@dbcluster/protocol'
import type { Libp2pOptions } from 'libp2p'
import { ADMISSION_PROTOCOL as ADMISSION } from './admission/handshake.js'
import type { HandleOptions, IncomingMessage, MessageHandler } from './network.js'
import { NETWORK_KEY_BYTES as KEY_BYTES } from './swarm-key.js'

/** @deprecated A host runs the admission by itself; `onPeerConnected` reports the members. */
export const ADMISSION_PROTOCOL = ADMISSION

/** @deprecated Use `generateNetworkKey` and `parseSwarmKey`, which know the length. */
export const NETWORK_KEY_BYTES = KEY_BYTES

/** @deprecated Use {@link IncomingMessage}. */
export type GossipMessage = IncomingMessage

/** @deprecated Use {@link MessageHandler}. */
export type GossipHandler = MessageHandler

/** @deprecated Use {@link HandleOptions}. */
export type AllowOptions = Pick<HandleOptions, 'allow'>

/** @deprecated Give `createNetwork` only a logger. */
export interface NetworkComponents {
  readonly logger: Logger
  /** Keeps libp2p's notes about peers over restarts. @default memory, with a bound */
  readonly datastore?: NonNullable<Libp2pOptions['datastore']>
}
