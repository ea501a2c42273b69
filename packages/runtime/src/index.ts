export { freeBytes } from '@dbcluster/base'
export { systemClock } from './clock.js'
export { createFileExclusive, writeFileAtomic } from './files/atomic-file.js'
export { deriveKey } from './files/derive-key.js'
export { loadOrCreateIdentity, readIdentity } from './files/identity.js'
export { formatClusterKey, type KeysInit, loadNetworkKey, loadOrCreateKeys, type NetworkKeys } from './files/keys.js'
export { memberKeyOf, publicKeyOf } from './files/member-key.js'
export { formatSecret, generateSecret, keysOfSecret, type SecretSource } from './files/network-secret.js'
export { type NodeKeys, openNodeKeys, readNetworkKeys } from './files/node-keys.js'
export { ROTATION_STEPS, type RotationStep, rotateKey } from './files/rotate-key.js'
export { readSecretFile } from './files/secret-file.js'
export { createAuditLog } from './log/audit-log.js'
export { createLogger } from './log/create-logger.js'
export { DiskWatch } from './machine/disk-watch.js'
export { listeningPorts } from './machine/listening-ports.js'
export { measureMachine } from './machine/measure-machine.js'
export { guardMemory } from './machine/memory-guard.js'
export { measureProcessTree } from './machine/process-tree.js'
export {
  type DataDirectoryLock,
  isDataDirectoryLocked,
  LOCK_FILE,
  lockDataDirectory,
} from './process/data-directory-lock.js'
export { notifyReady } from './process/notify-ready.js'
export { isRunning, type ProcessIdentity, processStartTime } from './process/process-identity.js'
export { configurationFile, endWith, readArguments } from './process/program.js'
export { onShutdownSignals } from './process/shutdown-signals.js'
export { randomHex } from './random.js'
