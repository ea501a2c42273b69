import type { Deadline } from '@dbcluster/base'
import type { Dialect } from '@dbcluster/sql'
import type { DatabaseComponents } from './components.js'
import type { SizeLimit } from './entries/size-limit.js'
import type { LocalDatabase } from './local-database.js'
import type { Timed } from './own-time.js'

/** One operation on the replica of this node. */
export interface Execution extends Pick<DatabaseComponents, 'planner' | 'limits' | 'reader' | 'transfersDirectory'> {
  /** Rewrites each statement that may go to rqlited for the SQLite versions of the network. */
  readonly dialect: Dialect
  readonly database: LocalDatabase
  readonly clusterId: string
  /** The subject of the request's credential, for the history. */
  readonly caller: string
  /** Whether foreign keys are enforced: as chosen when the database was created, unless this transaction suspends them. */
  readonly foreignKeys: boolean
  /** The database enforces foreign keys, but this transaction does without them. @default false */
  readonly suspendsForeignKeys?: boolean
  /** The level of the network. */
  readonly level: number
  /** Absent if the database has no size limit, or if the request only reads. */
  readonly sizeLimit?: SizeLimit
  readonly deadline: Deadline
  /** The statements of the request, in which their run times are recorded. */
  readonly timed: readonly Timed[]
  /** Waits for one of the caller's slots in the `FairScheduler`. @returns a function that frees the slot */
  takeSlot(): Promise<() => void>
}

/** The same execution, for a transaction that does without foreign keys. */
export const withoutForeignKeys = (execution: Execution): Execution =>
  execution.foreignKeys ? { ...execution, foreignKeys: false, suspendsForeignKeys: true } : execution
