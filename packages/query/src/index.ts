export { Eraser, type EraserComponents, RestoreTests, Throttle, withBytes } from '@dbcluster/jobs'
export { checkFreeSpace, FairScheduler, type LeaseHolder, openLeaseMemory, QueryGates } from '@dbcluster/replica'
export type { QueryComponents } from './server/components.js'
export type { GrantedLease, LeaseRenewal, LeaseReport, LeaseRequest } from './server/grant-lease.js'
export { InProgress } from './server/in-progress.js'
export {
  type DeclineReason,
  type LeasedRead,
  type LeasedReadComponents,
  leasedLevel,
  leasedRead,
} from './server/leased-read.js'
export { type ReadNowComponents, readNow } from './server/read-now.js'
export { QueryService } from './server/service.js'
export { PAGE_LOGS_FOLDER } from './sync/page-logs.js'
