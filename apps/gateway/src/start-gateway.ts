import { createLibp2pTransport, type Transport } from '@dbcluster/client/libp2p'
import type { GatewayConfig } from '@dbcluster/config'
import { type ApiInit, addProcessMetrics, startApi } from '@dbcluster/gateway'
import { type ErrorCode, isDbClusterError, type Logger } from '@dbcluster/protocol'
import { loadNetworkKey } from '@dbcluster/runtime'
import { followMembers } from './follow-members.js'
import { openMembersFile } from './members-file.js'
import { VERSION } from './version.js'

/** A running gateway. */
export interface RunningGateway {
  readonly url: string
  /** Reads the TLS certificate again. Never rejects. */
  reload(): Promise<void>
  /** Closes the HTTP server first, so that requests in progress can still reach the nodes. Idempotent. */
  stop(): Promise<void>
}

/** Builds a gateway and starts it. The nodes may start later. */
export const startGateway = async (config: GatewayConfig, logger: Logger): Promise<RunningGateway> => {
  const { bootstrapPeers, networkKey: givenKey, networkKeyFile, publicKeys, membersFile, ...http } = config.gateway
  const networkKey = givenKey ?? (await loadNetworkKey(networkKeyFile, logger))
  const transport = createLibp2pTransport({ bootstrapPeers, networkKey, memberPublicKeys: publicKeys, logger })
  const file = openMembersFile(membersFile, bootstrapPeers, logger)
  const stopFollowing = await followMembers({ network: transport.network, file, logger })
  // `Required` makes the compiler report a setting that is not passed on.
  const api: Required<Omit<ApiInit, 'dashboardDirectory'>> = { ...http, version: VERSION }
  const server = await startApi(api, { transport, logger, registry: addProcessMetrics() })
  logger.info('Gateway is listening', { url: server.url })
  const connecting = keepConnecting(transport, logger)
  return {
    url: server.url,
    reload: server.reloadCertificate,
    stop: async () => {
      await server.close()
      await stopFollowing()
      await transport.close()
      await connecting
    },
  }
}

/** Errors that end when an operator starts a node, or gives the nodes our network key. */
const TEMPORARY: ReadonlySet<ErrorCode> = new Set(['NODE_UNREACHABLE', 'NETWORK_MISMATCH'])

/** Logs each reason why no node responds once, until a node responds. The network layer does the redialing. */
const keepConnecting = async (transport: Transport, logger: Logger): Promise<void> => {
  let reported = ''
  for (;;) {
    try {
      await transport.connect()
      return logger.info('Connected to the network')
    } catch (error) {
      if (!isDbClusterError(error) || !TEMPORARY.has(error.code)) {
        if (isDbClusterError(error) && error.code === 'CANCELLED') return
        return logger.error('The network could not be started', { error })
      }
      if (error.message !== reported) logger.warn('No node answers', { reason: error.message, hint: error.hint })
      reported = error.message
    }
  }
}
