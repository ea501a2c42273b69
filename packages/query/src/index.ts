export { Deadline, monotonicMs } from '@dbcluster/base'
export type { AdmissionLimits } from './admin/components.js'
export type { LocalReplicas, QueryLimits, QueryNetwork } from './database/components.js'
export { checkFreeSpace } from './database/disk.js'
export { FairScheduler } from './database/fair-scheduler.js'
export { type DatabaseActivity, QueryGates } from './database/gates.js'
export type { LeaseHolder } from './database/leases/lease-holders.js'
export { type LeaseMemory, openLeaseMemory } from './database/leases/lease-memory.js'
export { readStatement } from './database/reads/read-statement.js'
export {
  checkRoom,
  createQueryGates,
  createQueryService,
  DEFAULT_ADMISSION_LIMITS,
  DEFAULT_QUERY_LIMITS,
  FairTurns,
  type Grant,
  type GrantRequest,
  type LocalReplica,
  Pace,
  readRows,
} from './deprecated.js'
export { Eraser, type EraserComponents } from './erasure/eraser.js'
export { withBytes } from './jobs/files/part-file.js'
export { Throttle } from './jobs/files/throttle.js'
export type { QueryComponents } from './server/defaults.js'
export type { GrantedLease, LeaseRenewal, LeaseReport, LeaseRequest } from './server/grant-lease.js'
export { type ConcurrencyLimit, InProgress } from './server/in-progress.js'
export type { LeaseService } from './server/lease-service.js'
export { type LeasedRead, type LeasedReadComponents, leasedLevel, leasedRead } from './server/leased-read.js'
export { type Answering, type IncomingRequest, QueryService } from './server/service.js'
