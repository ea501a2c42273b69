import type { AdmissionLimits } from '@dbcluster/admin'
import { Throttle } from '@dbcluster/jobs'
import { type JsonRows, LIMITS } from '@dbcluster/protocol'
import type { Caller, FileReader, ReadJob } from '@dbcluster/reader'
import {
  checkFreeSpace,
  FairScheduler,
  type LocalReplicas,
  QueryGates,
  type QueryLimits,
  read,
  readOne,
} from '@dbcluster/replica'
import type { HostedReplica } from '@dbcluster/rqlite'
import type { QueryComponents } from './server/defaults.js'
import type { GrantedLease, LeaseRequest } from './server/grant-lease.js'
import { QueryService } from './server/service.js'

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

/** @deprecated Use `FairScheduler`. */
export class FairTurns extends FairScheduler {}

/** @deprecated Use `Throttle`. */
export class Pace extends Throttle {
  /** @deprecated Use `wait`. */
  turn(options?: { readonly overLibp2p?: boolean }): Promise<void> {
    return this.wait(options)
  }
}

/** @deprecated Use `checkFreeSpace`. */
export const checkRoom = checkFreeSpace

/** @deprecated Use `GrantedLease`. */
export type Grant = GrantedLease

/** @deprecated Use `LeaseRequest`. */
export type GrantRequest = LeaseRequest

/** @deprecated Use `leasedRead`, or `read` of a `FileReader`. */
export const readRows = (
  reader: Pick<FileReader, 'read'>,
  { file, statement, limits: { rowsMax, bytesMax } }: ReadJob,
  deadline: Caller,
): Promise<JsonRows | undefined> => {
  const context = { reader, deadline, limits: { resultRowsMax: rowsMax, resultBytesMax: bytesMax } }
  const lease = { file, released: { aborted: false } }
  return readOne((reads) => read(context, lease, reads), statement) as Promise<JsonRows | undefined>
}
