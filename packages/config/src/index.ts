export { type HostPort, isLoopback, parseMultiaddr } from './addresses.js'
export type { ConfigFault } from './faults.js'
export { type GatewayConfig, loadGatewayConfig } from './gateway-config.js'
export { configReference, gatewayJsonSchema, nodeJsonSchema } from './json-schema.js'
export type { ConfigSources } from './load-file.js'
export {
  loadNodeConfig,
  type NodeConfig,
  type PortRange,
} from './node-config.js'
export { type ParsedSet, parseSets } from './parse-sets.js'
export { chooseRaftListenHost } from './raft-listen-host.js'
export { loadSharedSettings, type SharedFile, type SharedSettings } from './shared-settings.js'
