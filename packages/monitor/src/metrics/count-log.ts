import type { LogFields } from '@dbcluster/protocol'
import { Counter, Histogram, type Registry } from 'prom-client'
import type { DatabaseLabels } from './database-labels.js'
import { instrumentsOf } from './instruments.js'
import type { LogTap } from './log-tap.js'

const WAKE_SECONDS = [0.1, 0.2, 0.3, 0.5, 0.75, 1, 1.5, 2, 3, 5, 8, 15, 30]
const REPLACE_SECONDS = [0.5, 1, 2, 5, 10, 20, 30, 60, 120, 300]
const REQUEST_SECONDS = [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60]

const seconds = ({ duration_ms }: LogFields): number => Number(duration_ms ?? 0) / 1_000
const text = (value: unknown): string => (typeof value === 'string' ? value : '')

/** Adds the metrics that follow lines of the log. These messages are promised (docs/troubleshooting.md). */
export const countLog = (tap: LogTap, registry: Registry, labels: DatabaseLabels): void => {
  const registers = [registry]
  const { counter } = instrumentsOf(registry)
  const requests = counter(
    'dbcluster_node_requests_total',
    'Operations that this node answered, by operation and outcome',
    ['operation', 'code'],
  )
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
  const leaderMoves = counter(
    'dbcluster_node_leader_moves_total',
    'Leaders that this node handed to another node, by reason',
    ['reason'],
  )
  const sleeps = counter('dbcluster_node_hibernations_total', 'Replicas on this node that fell asleep')
  const starts = counter('dbcluster_node_replica_starts_total', 'Starts of replicas on this node')
  const begun = counter('dbcluster_node_replacements_begun_total', 'Replacements of replicas that this node directed')
  const failed = counter(
    'dbcluster_node_replacements_failed_total',
    'Replacements that failed or were cancelled; they are tried again',
  )
  const orphans = counter('dbcluster_node_orphans_total', 'Directories that were set aside as orphans')
  tap.on('Request answered', (fields) => {
    // At the level debug, the node's HTTP API logs its answers with the same message.
    if ('route' in fields) return
    const [app, database, operation] = [text(fields.app), text(fields.database), text(fields.op) || 'unreadable']
    requests.inc({ operation, code: text(fields.code) })
    durations.observe({ operation }, seconds(fields))
    if (app !== '' && database !== '') queries.inc({ database: labels.of(`${app}_${database}`) })
  })
  tap.on('Database hibernated successfully', () => sleeps.inc())
  tap.on('Database woke up successfully', (fields) => wakes.observe(seconds(fields)))
  tap.on('Database instance started', () => starts.inc())
  tap.on('A replica must be replaced', () => begun.inc())
  tap.on('A replica joined', (fields) => replacements.observe(seconds(fields)))
  tap.on('A replacement was cancelled', () => failed.inc())
  tap.on('A failed node is not replaced', () => failed.inc())
  tap.on('Copying a sleeping replica', () => begun.inc())
  tap.on('A sleeping replica was copied', (fields) => replacements.observe(seconds(fields)))
  tap.on('A sleeping replica is not copied', () => failed.inc())
  tap.on('Orphaned data is set aside', () => orphans.inc())
  tap.on('A leader has moved', (fields) => leaderMoves.inc({ reason: text(fields.reason) }))
}
