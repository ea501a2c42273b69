import { join, resolve } from 'node:path'
import { type HostPort, isPlaceholderPeer, parseHostPort } from './addresses.js'
import { checkPeers } from './check-node-file.js'
import { checkTlsFiles, type HttpConfig, toHttpConfig } from './http-config.js'
import { type ConfigSources, loadFile, type Reporter } from './load-file.js'
import type { Loaded, LogConfig } from './node-config.js'
import { type GatewayFile, GatewayFileSchema } from './schema/gateway-schema.js'
import { NodeFileSchema } from './schema/node-schema.js'

/** A gateway's configuration after defaults and checks: paths are absolute, durations in milliseconds. */
export interface GatewayConfig {
  readonly gateway: HttpConfig & {
    readonly listen: HostPort
    /** Without placeholders; may be empty, then the gateway never becomes ready. */
    readonly bootstrapPeers: readonly string[]
    readonly networkKeyFile: string
    /** Absent: the gateway forgets the members when it stops. */
    readonly membersFile?: string
    /** @deprecated Use `bodyMaxBytes`. */
    readonly maxBodyBytes: number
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
  const config = {
    gateway: {
      listen: parseHostPort(gateway.listen) ?? { host: '0.0.0.0', port: 8080 },
      bootstrapPeers: gateway.bootstrap_peers.filter((peer) => !isPlaceholderPeer(peer)),
      networkKeyFile: resolve(sources.directory, gateway.network_key_file),
      ...(membersFile !== undefined && { membersFile: resolve(sources.directory, membersFile) }),
      maxBodyBytes: http.bodyMaxBytes,
      ...http,
    },
    log,
  }
  return { config, warnings }
}

const checkGatewayFile = ({ gateway }: GatewayFile, reporter: Reporter): void => {
  const path = ['gateway', 'bootstrap_peers']
  checkTlsFiles('gateway', gateway, reporter)
  checkPeers(gateway.bootstrap_peers, path, reporter)
  if (gateway.bootstrap_peers.every(isPlaceholderPeer))
    reporter.warn(
      [path],
      'there is no node to connect to, so /readyz will not become ready; put the multiaddr of a node here',
    )
}
