import { Counter, Histogram, Registry } from 'prom-client'
import { countLog, type LogCounters } from './count-log.js'
import { DatabaseLabels } from './database-labels.js'
import type { LogTap } from './log-tap.js'
import { type NodeGauges, registerGauges } from './register-gauges.js'
import { registerScrubMetrics } from './scrub-metrics.js'
import { type CountSync, registerSyncMetrics, type SyncTotals } from './sync-metrics.js'

const WAKE_SECONDS = [0.1, 0.2, 0.3, 0.5, 0.75, 1, 1.5, 2, 3, 5, 8, 15, 30]
const REPLACE_SECONDS = [0.5, 1, 2, 5, 10, 20, 30, 60, 120, 300]
const REQUEST_SECONDS = [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60]
const MESSAGE_KINDS = ['forward', 'lease', 'heartbeat'] as const
const RQLITED_KINDS = ['write', 'read', 'poll', 'other'] as const

/** What a node counts. */
export interface NodeMetrics extends LogCounters {
  readonly registry: Registry
  clientRequests(code: string, count: number): void
  rqlitedRequest(kind: (typeof RQLITED_KINDS)[number]): void
  traffic(kind: (typeof MESSAGE_KINDS)[number] | 'forwardedRequest', count: number): void
  watchSync(totals: SyncTotals): CountSync
  watch(gauges: NodeGauges): void
}

/** Makes the metrics of one node. Most counters follow the lines that pass the tap. */
export const createNodeMetrics = (logTap: LogTap, nowMs: () => number = Date.now): NodeMetrics => {
  const labels = new DatabaseLabels(nowMs)
  const registry = new Registry()
  const registers = [registry]
  const counter = (name: string, help: string): Counter => new Counter({ name, help, registers })
  const requests = new Counter({
    name: 'dbcluster_node_requests_total',
    help: 'Operations that this node answered, by operation and outcome',
    labelNames: ['operation', 'code'],
    registers,
  })
  const clientRequests = new Counter({
    name: 'dbcluster_node_client_requests_total',
    help: 'Requests with SQL that clients and gateways sent to this node, by outcome; each counts on one node only',
    labelNames: ['code'],
    registers,
  })
  const rqlitedRequests = new Counter({
    name: 'dbcluster_rqlited_requests_total',
    help: 'HTTP requests of this node to the rqlited processes of its replicas, by kind',
    labelNames: ['kind'],
    registers,
  })
  for (const kind of RQLITED_KINDS) rqlitedRequests.inc({ kind }, 0)
  const messages = new Counter({
    name: 'dbcluster_peer_messages_total',
    help: 'Messages that this node sent to other nodes for reads and writes, by kind',
    labelNames: ['kind'],
    registers,
  })
  for (const kind of MESSAGE_KINDS) messages.inc({ kind }, 0)
  const forwarded = new Counter({
    name: 'dbcluster_requests_forwarded_total',
    help: 'Requests with SQL that clients sent to this node, and for which another node returned the result',
    registers,
  })
  const queries = new Counter({
    name: 'dbcluster_node_database_requests_total',
    help: 'Operations that this node answered, by database',
    labelNames: ['database'],
    registers,
    collect() {
      for (const database of labels.expire()) this.remove({ database })
    },
  })
  const durations = new Histogram({
    name: 'dbcluster_node_request_duration_seconds',
    help: 'Time from an operation to its answer, within this node',
    labelNames: ['operation'],
    buckets: REQUEST_SECONDS,
    registers,
  })
  const wakes = new Histogram({
    name: 'dbcluster_node_wake_duration_seconds',
    help: 'Time from the request for a sleeping database until its replica on this node serves again',
    buckets: WAKE_SECONDS,
    registers,
  })
  const replacements = new Histogram({
    name: 'dbcluster_node_replacement_duration_seconds',
    help: 'Time from the decision to replace a replica until the new one has joined, for replacements that this node directed',
    buckets: REPLACE_SECONDS,
    registers,
  })
  const leaderMoves = new Counter({
    name: 'dbcluster_node_leader_moves_total',
    help: 'Leaders that this node handed to another node, by reason',
    labelNames: ['reason'],
    registers,
  })
  const sleeps = counter('dbcluster_node_hibernations_total', 'Replicas on this node that fell asleep')
  const starts = counter('dbcluster_node_replica_starts_total', 'Starts of replicas on this node')
  const begun = counter('dbcluster_node_replacements_begun_total', 'Replacements of replicas that this node directed')
  const failed = counter(
    'dbcluster_node_replacements_failed_total',
    'Replacements that failed or were cancelled; they are tried again',
  )
  const orphans = counter('dbcluster_node_orphans_total', 'Directories that were set aside as orphans')
  const metrics: NodeMetrics = {
    registry,
    request: ({ operation, database, code, ms }) => {
      requests.inc({ operation, code })
      durations.observe({ operation }, ms / 1_000)
      if (database !== '') queries.inc({ database: labels.of(database) })
    },
    clientRequests: (code, count) => clientRequests.inc({ code }, count),
    rqlitedRequest: (kind) => rqlitedRequests.inc({ kind }),
    traffic: (kind, count) => (kind === 'forwardedRequest' ? forwarded.inc(count) : messages.inc({ kind }, count)),
    slept: () => sleeps.inc(),
    woke: (ms) => wakes.observe(ms / 1_000),
    started: () => starts.inc(),
    replacementBegun: () => begun.inc(),
    replacementEnded: (ms) => replacements.observe(ms / 1_000),
    replacementFailed: () => failed.inc(),
    orphaned: () => orphans.inc(),
    leaderMoved: (reason) => leaderMoves.inc({ reason }),
    watchSync: (totals) => registerSyncMetrics(registry, totals),
    watch: (gauges) => {
      registerGauges(registry, gauges, labels)
      registerScrubMetrics(registry, gauges.scrub)
    },
  }
  countLog(logTap, metrics)
  return metrics
}
