export { withBytes } from './admin/transfers/part-file.js'
export { Throttle } from './admin/transfers/throttle.js'
export { Deadline } from './database/deadline.js'
export { checkFreeSpace } from './database/disk.js'
export { FairScheduler } from './database/fair-scheduler.js'
export { type DatabaseActivity, QueryGates } from './database/gates.js'
export { readRows } from './database/reads/read.js'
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
} from './deprecated.js'
export type { AdmissionLimits, LocalReplicas, QueryComponents, QueryLimits, QueryNetwork } from './server/components.js'
export { type GrantedLease, type LeaseRequest, monotonicMs } from './server/grant-lease.js'
export { type Answering, type IncomingRequest, QueryService } from './server/service.js'
