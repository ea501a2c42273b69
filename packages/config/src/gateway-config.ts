import { join, resolve } from 'node:path'
import { type HostPort, isPlaceholderPeer, parseHostPort, toPeerMultiaddrs } from './addresses.js'
import { checkPeers } from './check-node-file.js'
import { checkTlsFiles, type HttpConfig, toHttpConfig } from './http-config.js'
import { type ConfigSources, loadFile, type Reporter } from './load-file.js'
import type { Loaded, LogConfig } from './node-config.js'
import { type GatewayFile, GatewayFileSchema } from './schema/gateway-schema.js'
import { NodeFileSchema } from './schema/node-schema.js'
import { withIpv6 } from './this-machine.js'

/** A gateway's configuration after defaults and checks: paths are absolute, durations in milliseconds. */
export interface GatewayConfig {
  readonly gateway: HttpConfig & {
    readonly listen: HostPort
    /** Without placeholders; may be empty, then the gateway never becomes ready. */
    readonly bootstrapPeers: readonly string[]
    readonly networkKeyFile: string
    /** Overrides the file. */
    readonly networkKey?: Uint8Array
    /** Absent: a node counts by its peer id. */
    readonly publicKeys?: readonly Uint8Array[]
    /** Absent: the gateway forgets the members when it stops. */
    readonly membersFile?: string
  }
  readonly log: LogConfig
}

/**
 * Reads a gateway's configuration.
 * @throws DbClusterError `CONFIG_INVALID` with every fault, in its message for people and in `details.faults` as data
 */
export const loadGatewayConfig = (sources: ConfigSources): Loaded<GatewayConfig> => {
  const program = { name: 'gateway', schema: GatewayFileSchema, others: [NodeFileSchema], check: checkGatewayFile }
  const { file, warnings } = loadFile(program, sources)
  const { gateway, log } = file
  const http = toHttpConfig(gateway, sources.directory)
  // systemd puts colons between several directories.
  const [cache] = sources.env?.CACHE_DIRECTORY?.split(':') ?? []
  const membersFile = gateway.members_file ?? (cache ? join(cache, 'members.json') : undefined)
  const listen = parseHostPort(gateway.listen ?? '') ?? { host: http.tls ? '0.0.0.0' : '127.0.0.1', port: 8080 }
  const publicKeys = gateway.public_key.map(toKey)
  const config = {
    gateway: {
      listen: publicKeys.length > 0 ? withIpv6(listen) : listen,
      bootstrapPeers: toPeerMultiaddrs(gateway.bootstrap_peers),
      networkKeyFile: resolve(sources.directory, gateway.network_key_file),
      ...(gateway.network_key !== undefined && { networkKey: toKey(gateway.network_key) }),
      ...(publicKeys.length > 0 && { publicKeys }),
      ...(membersFile !== undefined && { membersFile: resolve(sources.directory, membersFile) }),
      ...http,
    },
    log,
  }
  return { config, warnings: sources.env?.DBCLUSTER_NETWORK__SECRET ? [...warnings, HOLDS_SECRET] : warnings }
}

const HOLDS_SECRET =
  'environment DBCLUSTER_NETWORK__SECRET: a gateway does not use it, and anybody who has it can act as a node; give it to nodes only'

const toKey = (digits: string): Uint8Array => new Uint8Array(Buffer.from(digits.trim(), 'hex'))

const checkGatewayFile = ({ gateway }: GatewayFile, reporter: Reporter): void => {
  const path = ['gateway', 'bootstrap_peers']
  checkTlsFiles('gateway', gateway, reporter)
  checkPeers(gateway.bootstrap_peers, path, reporter)
  gateway.bootstrap_peers.forEach((peer, at) => {
    if (peer.includes('/p2p/') || gateway.public_key.length > 0) return
    const message = `${peer} has no peer id, so the gateway could not recognise a node there; set gateway.public_key (see \`dbcluster keys secret\`), or use a multiaddr that ends in /p2p/PEER_ID`
    reporter.fault(
      'MISSING_KEY',
      [
        [...path, at],
        ['gateway', 'public_key'],
      ],
      message,
    )
  })
  if (gateway.bootstrap_peers.every(isPlaceholderPeer))
    reporter.warn(
      [path],
      'there is no node to connect to, so /readyz will not become ready; put the multiaddr of a node here',
    )
}
