import { Registry } from 'prom-client'
import { countLog } from './count-log.js'
import { DatabaseLabels } from './database-labels.js'
import { instrumentsOf } from './instruments.js'
import type { LogTap } from './log-tap.js'
import { type NodeGauges, registerGauges } from './register-gauges.js'
import { type CountSync, registerSyncMetrics, type SyncTotals } from './sync-metrics.js'

const MESSAGE_KINDS = ['forward', 'lease', 'heartbeat'] as const
const RQLITED_KINDS = ['write', 'read', 'poll', 'other'] as const

/** What a node counts. */
export interface NodeMetrics {
  readonly registry: Registry
  clientRequests(code: string, count: number): void
  rqlitedRequest(kind: (typeof RQLITED_KINDS)[number]): void
  traffic(kind: (typeof MESSAGE_KINDS)[number] | 'forwardedRequest', count: number): void
  wakeByWrite(reason: string): void
  watchSync(totals: SyncTotals): CountSync
  watch(gauges: NodeGauges): void
}

/** Makes the metrics of one node. Most counters follow the lines that pass the tap. */
export const createNodeMetrics = (logTap: LogTap, nowMs: () => number = Date.now): NodeMetrics => {
  const labels = new DatabaseLabels(nowMs)
  const registry = new Registry()
  const instruments = instrumentsOf(registry)
  const { counter } = instruments
  countLog(logTap, registry, labels)
  const clientRequests = counter(
    'dbcluster_node_client_requests_total',
    'Requests with SQL that clients and gateways sent to this node, by outcome; each counts on one node only',
    ['code'],
  )
  const rqlitedRequests = counter(
    'dbcluster_rqlited_requests_total',
    'HTTP requests of this node to the rqlited processes of its replicas, by kind',
    ['kind'],
  )
  for (const kind of RQLITED_KINDS) rqlitedRequests.inc({ kind }, 0)
  const messages = counter(
    'dbcluster_peer_messages_total',
    'Messages that this node sent to other nodes for reads and writes, by kind',
    ['kind'],
  )
  for (const kind of MESSAGE_KINDS) messages.inc({ kind }, 0)
  const forwarded = counter(
    'dbcluster_requests_forwarded_total',
    'Requests with SQL that clients sent to this node, and for which another node returned the result',
  )
  const wakes = counter(
    'dbcluster_write_wakes_total',
    'Writes that woke their database instead of using a shared log, by reason',
    ['reason'],
  )
  return {
    registry,
    wakeByWrite: (reason) => wakes.inc({ reason }),
    clientRequests: (code, count) => clientRequests.inc({ code }, count),
    rqlitedRequest: (kind) => rqlitedRequests.inc({ kind }),
    traffic: (kind, count) => (kind === 'forwardedRequest' ? forwarded.inc(count) : messages.inc({ kind }, count)),
    watchSync: (totals) => registerSyncMetrics(instruments, totals),
    watch: (gauges) => registerGauges(registry, gauges, labels),
  }
}
