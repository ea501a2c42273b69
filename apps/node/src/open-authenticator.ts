import { join } from 'node:path'
import { type Authenticator, loadAuthenticator, OPERATOR_PURPOSE, TOKEN_PURPOSE } from '@dbcluster/auth'
import type { NodeConfig } from '@dbcluster/config'
import type { Coordinator } from '@dbcluster/coordinator'
import type { Network } from '@dbcluster/network'
import type { Logger } from '@dbcluster/protocol'
import { deriveKey } from '@dbcluster/runtime'
import { MajorityContact } from './majority-contact.js'
import { whyCutOff } from './why-cut-off.js'

interface Parts {
  readonly keys: { readonly clusterKey: Uint8Array; readonly acceptedClusterKeys: readonly Uint8Array[] }
  readonly coordinator: Coordinator
  readonly network: Network
  readonly logger: Logger
  readonly onStop: (cleanup: () => void) => void
  /** The time of the network. */
  readonly nowMs: () => number
}

/** Checks credentials against the configuration, the metadata and the cluster keys. @throws DbClusterError `CONFIG_INVALID` */
export const openAuthenticator = async (
  { node, auth: { maxIsolationMs, ...auth } }: NodeConfig,
  { keys, coordinator, network, logger, nowMs, onStop }: Parts,
): Promise<Authenticator> => {
  const secretsFor = (purpose: string): readonly Uint8Array[] =>
    [keys.clusterKey, ...keys.acceptedClusterKeys].map((key) => deriveKey(key, purpose, 32))
  const authenticator = await loadAuthenticator({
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
  const contact = new MajorityContact({
    file: join(node.dataDir, 'last-contact'),
    limitMs: maxIsolationMs,
    hasContact: () => coordinator.hasCaughtUp && whyCutOff(coordinator, network) === undefined,
  })
  onStop(await contact.watch())
  return contact.guard(authenticator)
}
