export { FairTurns } from './admission/fair-turns.js'
export type { AdmissionLimits, LocalReplicas, QueryComponents, QueryLimits, QueryNetwork } from './components.js'
export { Deadline } from './deadline.js'
export {
  createQueryGates,
  createQueryService,
  DEFAULT_ADMISSION_LIMITS,
  DEFAULT_QUERY_LIMITS,
  type LocalReplica,
} from './deprecated.js'
export { type DatabaseActivity, QueryGates } from './gates.js'
export { type Grant, type GrantRequest, monotonicMs } from './grants.js'
export { readRows } from './reads/read-file.js'
export { readStatement } from './reads/read-statement.js'
export { type Answering, type IncomingRequest, QueryService } from './service.js'
export { Pace } from './transfers/pace.js'
export { withBytes } from './transfers/part-file.js'
export { checkRoom } from './transfers/room.js'
