import { LIMITS } from '@dbcluster/protocol'
import type { HostedReplica } from '@dbcluster/rqlite'
import type { AdmissionLimits, LocalReplicas, QueryComponents, QueryLimits } from './components.js'
import { QueryGates } from './gates.js'
import { QueryService } from './service.js'

/** @deprecated Use `new QueryGates(replicas)`. */
export const createQueryGates = (replicas: Pick<LocalReplicas, 'get'>): QueryGates => new QueryGates(replicas)

/** @deprecated Use `new QueryService(components)`. */
export const createQueryService = (components: QueryComponents): QueryService => new QueryService(components)

/** @deprecated Use `HostedReplica` of `@dbcluster/rqlite`. */
export type LocalReplica = HostedReplica

/** @deprecated Use the section `sql` of what `loadNodeConfig` of `@dbcluster/config` returns. */
export const DEFAULT_QUERY_LIMITS: QueryLimits = {
  statementsMax: LIMITS.statementsPerRequest,
  resultRowsMax: LIMITS.resultRows,
  resultBytesMax: LIMITS.resultBytes,
}

/** @deprecated Use the section `limits` of what `loadNodeConfig` of `@dbcluster/config` returns. */
export const DEFAULT_ADMISSION_LIMITS: AdmissionLimits = {
  keyRatePerSecond: 10_000,
  keyConcurrency: 200,
  databaseRatePerSecond: 0,
  databaseConcurrency: 1_000,
  databasesPerApp: 10_000,
  importMaxBytes: 4 * 1024 ** 3,
}
