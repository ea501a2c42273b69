export { freeBytes } from '@dbcluster/base'
export { systemClock } from './clock.js'
export { type AtomicFileInit, createFileExclusive, writeFileAtomic } from './files/atomic-file.js'
export { deriveKey } from './files/derive-key.js'
export { type Identity, loadOrCreateIdentity, readIdentity } from './files/identity.js'
export { formatClusterKey, type KeysInit, loadNetworkKey, loadOrCreateKeys, type NetworkKeys } from './files/keys.js'
export { type NodeKeys, type NodeKeysInit, openNodeKeys } from './files/node-keys.js'
export { ROTATION_STEPS, type RotateKeyInit, type RotationStep, rotateKey } from './files/rotate-key.js'
export { readSecretFile } from './files/secret-file.js'
export { type AuditLogInit, type ClosableAuditLog, createAuditLog } from './log/audit-log.js'
export { createLogger, type LoggerInit, type LogLevel } from './log/create-logger.js'
export type { LineFormat } from './log/format-line.js'
export { DiskWatch } from './machine/disk-watch.js'
export { listeningPorts } from './machine/listening-ports.js'
export { type Machine, measureMachine } from './machine/measure-machine.js'
export { measureProcessTree, type ProcessUse } from './machine/process-tree.js'
export {
  type DataDirectoryLock,
  isDataDirectoryLocked,
  LOCK_FILE,
  lockDataDirectory,
} from './process/data-directory-lock.js'
export { notifyReady } from './process/notify-ready.js'
export { currentProcess, isRunning, type ProcessIdentity, processStartTime } from './process/process-identity.js'
export { configurationFile, endWith, type ProgramArguments, readArguments } from './process/program.js'
export { onShutdownSignals, type ShutdownHandlers } from './process/shutdown-signals.js'
export { randomHex } from './random.js'
