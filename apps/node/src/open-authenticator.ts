import { type Authenticator, loadAuthenticator, OPERATOR_PURPOSE, TOKEN_PURPOSE } from '@dbcluster/auth'
import type { NodeConfig } from '@dbcluster/config'
import type { Coordinator } from '@dbcluster/coordinator'
import type { Logger } from '@dbcluster/protocol'
import { deriveKey } from '@dbcluster/runtime'

interface Parts {
  readonly keys: { readonly clusterKey: Uint8Array; readonly acceptedClusterKeys: readonly Uint8Array[] }
  readonly coordinator: Coordinator
  readonly logger: Logger
  /** The time of the network. */
  readonly nowMs: () => number
}

/** Checks credentials against the configuration, the metadata and the cluster keys. @throws DbClusterError `CONFIG_INVALID` */
export const openAuthenticator = (
  { auth }: NodeConfig,
  { keys, coordinator, logger, nowMs }: Parts,
): Promise<Authenticator> => {
  const secretsFor = (purpose: string): readonly Uint8Array[] =>
    [keys.clusterKey, ...keys.acceptedClusterKeys].map((key) => deriveKey(key, purpose, 32))
  return loadAuthenticator({
    ...auth,
    findKey: (id) => coordinator.key(id),
    findDatabase: (name) => coordinator.record(name),
    networkId: () => coordinator.roster?.networkId,
    operatorSecrets: secretsFor(OPERATOR_PURPOSE),
    tokenSecrets: secretsFor(TOKEN_PURPOSE),
    logger,
    nowMs,
    machineMs: () => Date.now(),
  })
}
