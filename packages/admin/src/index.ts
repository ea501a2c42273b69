export { AuditTrail, aboutCall, type Call, outcomeOf } from './audit-trail.js'
export { failuresOf, nameOfNode } from './backups/backup-failures.js'
export { backupsOf, restoreNetwork } from './backups/backups.js'
export { changeReservations } from './backups/change-reservations.js'
export { type CopiedState, type CopyComponents, type CopyOptions, copyWhole } from './backups/copy-whole.js'
export { listBackups, listBackupsOf } from './backups/list-backups.js'
export { firstGenerationOf, notOwnPast, ownPastOf, type PastCopy } from './backups/own-past.js'
export { type RestorableComponents, restorableOnceRemoved } from './backups/restorable.js'
export type { AdminComponents, AdmissionLimits, StoreComponents } from './components.js'
export { compareSchemas, type Definition } from './databases/compare-schemas.js'
export { checkMayCreate, checkQuota, ensureDatabase, type Quota, quotaOf } from './databases/create-database.js'
export { deleteDatabase } from './databases/delete-database.js'
export { moveReplica } from './databases/move-replica.js'
export { invite, operateDatabase, operateNode } from './databases/operate.js'
export { checkExpiry, readChange } from './databases/read-change.js'
export { ReservedNames } from './databases/reserved-names.js'
export { changeSettings, requireSettings, settingsResult } from './databases/settings.js'
export { checkHasExisted, existing, notFound, notKnownYet } from './find-database.js'
export { type DescribeOptions, describeEntry } from './history/describe-entry.js'
export { listHistory } from './history/list-history.js'
export { type RebuildComponents, type Rebuilt, rebuild } from './history/rebuild.js'
export { recoverVersion, withVersions } from './history/replayed-versions.js'
export { shipEnded, shipHistory, shipLastWrites, shipQuarantined } from './history/ship-history.js'
export { checkKeyQuota, type KeyComponents } from './keys/create-key.js'
export { createToken } from './keys/create-token.js'
export {
  checkManagesKeys,
  createDatabaseKey,
  type KeyListComponents,
  type KeyNaming,
  type KeyOperation,
  keysNaming,
  manageKeys,
} from './keys/keys.js'
export { resumeKeys } from './keys/restore-keys.js'
export { isJobOf, type JobListComponents, listJobs, runningJobsOfApp } from './list-jobs.js'
export { listDatabases, nodesUp } from './lists.js'
export { hasSeed, withNetwork } from './seed-network.js'
export { isDrained, judge, quarantineLeft } from './status/drained-node.js'
export { locate } from './status/locate.js'
export { callMonitor, whoami } from './status/monitor.js'
export { answerNetworkStatus, networkStatus } from './status/network-status.js'
export { databaseStatus, inventory, sleepOrWake } from './status/status.js'
