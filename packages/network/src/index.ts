import './polyfill.js'

// For the SDK, whose only dependency is this package.
export { decodeMessage, encodeMessage } from '@dbcluster/protocol'
export { memberPublicKey } from './admission/member-keys.js'
export type { NetworkInit } from './config.js'
export { createNetwork } from './create-network.js'
export { requestAtEntrance } from './entrance/request-at-entrance.js'
export type { Entrance } from './entrance/serve-entrance.js'
export { generateIdentity, peerIdOf } from './identity.js'
export type { IncomingMessage, Network, RequestHandler } from './network.js'
export { privateNetwork } from './pnet/private-network.js'
export { formatSwarmKey, generateNetworkKey, parseSwarmKey } from './swarm-key.js'
