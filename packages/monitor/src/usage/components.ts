import type { DatabaseRecord, Principal } from '@dbcluster/protocol'
import type { Reports } from '../reports.js'
import type { DatabaseSource } from '../selection.js'
import type { UsageLedger } from './usage-ledger.js'

/** What a node knows of its own replica of a database. */
export interface HostedActivity {
  /** Why it does not agree to sleep. */
  awakeBecause(name: string): string | null
  /** RFC 3339. */
  lastQuery(name: string): string | null
  /** The size of its SQLite database. Cheap enough to ask for every replica. */
  dataBytes(name: string): Promise<number>
  /** The size of all its files. */
  diskBytes(name: string): Promise<number>
}

/** What the answers about usage need of a node. Databases have their full names here. */
export interface UsageComponents extends DatabaseSource {
  readonly peerId: string
  readonly reports: Pick<Reports, 'define'>
  readonly ledger: UsageLedger
  readonly own: HostedActivity
  /** How many replicas of a database are stuck in a write, on all nodes. */
  readonly stuckReplicas: (name: string) => number
  /** At least the databases whose health passes a test, and those with a stuck write. Undefined if they are many. */
  readonly candidates: (passes: (sample: DatabaseRecord) => boolean) => readonly string[] | undefined
  /** The record of a database that exists. */
  database(name: string): DatabaseRecord | undefined
  /** How many databases an app has, or all apps together. */
  count(app: string | undefined): number
  /** Peer ids of the nodes that are up, with this one. */
  reachable(): ReadonlySet<string>
  /** Resolves when the ledger has the counts of all processes of this node. */
  flush(): Promise<void>
  /** The steps of SQLite's plan for a statement, by a peek. @param database the app's own name */
  explain(principal: Principal, database: string, sql: string): Promise<readonly string[]>
  /** The names of the tables and columns of a database, by a peek. */
  readonly schemaNames: (principal: Principal, database: string) => Promise<readonly string[]>
  /** The time, in milliseconds since 1970. */
  nowMs(): number
}
