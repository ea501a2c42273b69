export type { AdmissionLimits } from '@dbcluster/admin'
export { Deadline, monotonicMs } from '@dbcluster/base'
export { Eraser, type EraserComponents, Throttle, withBytes } from '@dbcluster/jobs'
export type { LeaseHolder, LocalReplicas, QueryLimits, QueryNetwork } from '@dbcluster/replica'
export {
  checkFreeSpace,
  type DatabaseActivity,
  FairScheduler,
  type LeaseMemory,
  openLeaseMemory,
  QueryGates,
  readStatement,
} from '@dbcluster/replica'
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
export type { QueryComponents } from './server/defaults.js'
export type { GrantedLease, LeaseRenewal, LeaseReport, LeaseRequest } from './server/grant-lease.js'
export { type ConcurrencyLimit, InProgress } from './server/in-progress.js'
export type { LeaseService } from './server/lease-service.js'
export { type LeasedRead, type LeasedReadComponents, leasedLevel, leasedRead } from './server/leased-read.js'
export { type Answering, type IncomingRequest, QueryService } from './server/service.js'
