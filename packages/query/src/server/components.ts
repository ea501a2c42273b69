import type { UsageCounter } from '@dbcluster/monitor/usage'
import type { AuditLog } from '@dbcluster/protocol'
import type { AdminComponents, AdminNode } from '../admin/components.js'

/** Everything that the query path works with. */
export interface QueryComponents extends AdminComponents {
  /** Counts the statements that clients send to this node. Without it, nothing is counted. */
  readonly usage?: Pick<UsageCounter, 'count' | 'countRequest'> | undefined
  readonly audit: AuditLog
}

/** The components, and the state that the node keeps between requests. */
export interface QueryNode extends QueryComponents, AdminNode {}
