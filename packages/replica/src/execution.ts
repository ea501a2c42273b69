import type { Deadline } from '@dbcluster/base'
import type { Dialect } from '@dbcluster/sql'
import type { DatabaseComponents } from './components.js'
import type { SizeLimit } from './entries/size-limit.js'
import type { LocalDatabase } from './local-database.js'
import type { Timed } from './own-time.js'

/** The context in which one operation runs on this node's replica. */
export interface Execution extends Pick<DatabaseComponents, 'planner' | 'limits' | 'reader' | 'transfersDirectory'> {
  /** Rewrites statements before they go to rqlited, so that they work on all SQLite versions in the network. */
  readonly dialect: Dialect
  readonly database: LocalDatabase
  readonly clusterId: string
  /** The id of the file that the database began from, if there was one. */
  readonly seed?: string | undefined
  /** The sender of the request, as named by the credential's subject. The history records the sender of each write. */
  readonly caller: string
  /** Whether foreign keys are enforced. This is chosen when the database is created, but a transaction can turn enforcement off for itself. */
  readonly foreignKeys: boolean
  /** True if the database normally enforces foreign keys, but this transaction turns them off. @default false */
  readonly suspendsForeignKeys?: boolean
  /** The size limit that writes must respect. Absent if the database has no limit, or if the request only reads. */
  readonly sizeLimit?: SizeLimit
  readonly deadline: Deadline
  /** One object for each statement of the request. The statement's duration is recorded there. */
  readonly timed: readonly Timed[]
  /** Waits until the `FairScheduler` gives this caller a slot to run a request. @returns a function that frees the slot */
  takeSlot(): Promise<() => void>
}

/** Returns the execution with foreign key enforcement turned off. */
export const withoutForeignKeys = (execution: Execution): Execution =>
  execution.foreignKeys ? { ...execution, foreignKeys: false, suspendsForeignKeys: true } : execution
