import type { AdminComponents, AuditTrail, CreationQueue, ReservedNames, Stamper, Stamps } from '@dbcluster/admin'
import type { JobRunner } from '@dbcluster/jobs'
import type { UsageCounter } from '@dbcluster/monitor/usage'
import type { AuditLog, RawForms } from '@dbcluster/protocol'
import type { LeaseMemory, LocalDatabases, Operations } from '@dbcluster/replica'
import type { Dialect } from '@dbcluster/sql'
import type { AcrossPages } from '../across/pages.js'
import type { Sleepers } from '../across/sleepers.js'
import type { LiveQueries } from '../live/live-queries.js'
import type { Router } from '../routing/router.js'
import type { PageLogs, SyncInit } from '../sync/page-logs.js'
import type { Lag } from './lag.js'

/** Everything that the query path works with. */
export interface QueryComponents extends Omit<AdminComponents, 'createLeases' | 'dialect'> {
  /** From `openLeaseMemory`. */
  readonly leaseMemory: LeaseMemory
  /** Counts the statements that clients send to this node. */
  readonly usage: Pick<UsageCounter, 'count' | 'countRequest'>
  readonly audit: AuditLog
  readonly sync: SyncInit
  /** Read the bodies of HTTP requests that peers forward, and write their responses. */
  readonly rawForms: RawForms
  /** The directory for the job records. Without it, a restart forgets all jobs. */
  readonly jobsDirectory: string | undefined
  /** The file for the names that are reserved for a network's restore. Without it, a restart forgets them. */
  readonly reservationsFile: string | undefined
}

/** The components, and the state that the node keeps between requests. */
export interface QueryNode extends QueryComponents, Pick<AdminComponents, 'createLeases'> {
  readonly databases: LocalDatabases
  readonly dialect: Dialect
  readonly operations: Operations
  readonly router: Router
  readonly lag: Lag
  readonly jobs: JobRunner
  readonly creations: CreationQueue
  readonly live: LiveQueries
  readonly across: AcrossPages
  readonly sleepers: Sleepers
  readonly pageLogs: PageLogs
  readonly stamps: Stamps
  readonly stamper: Stamper
  readonly reserved: ReservedNames
  readonly trail: AuditTrail
}
