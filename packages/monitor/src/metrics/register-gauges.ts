import type { NodeInfo, StoreRequests } from '@dbcluster/protocol'
import { Gauge, type Registry } from 'prom-client'
import type { RestoreTestsStatus } from '../health/situation.js'
import { DATABASE_LABELS_MAX, type DatabaseLabels } from './database-labels.js'
import { instrumentsOf } from './instruments.js'
import { type PlacesStatus, registerPlaces } from './place-metrics.js'
import { registerScrubMetrics, type ScrubGauges } from './scrub-metrics.js'

/** How the databases of the whole network are, as one node sees it. */
export interface DatabasesHealth {
  /** Databases without a majority of their replicas. */
  readonly unavailable: number
  /** Replicas that are lost, failed or out of reach, or not placed yet; of all databases together. */
  readonly replicasMissing: number
}

/** How the backups that one node makes are doing. */
export interface BackupsStatus {
  /** Databases whose last backup failed. */
  readonly failing: number
  /** Failed attempts since the start of the node. */
  readonly failures: number
  /** How long the store has lacked a backup that is due. */
  readonly lateMs: number
  /** The ids of the store, and whether the node remembers another one. */
  readonly store?: { readonly ids: readonly string[]; readonly isWrong: boolean }
  /** Since the start of the node. Absent: the store is no bucket. */
  readonly requests?: StoreRequests
  /** The databases that the node has found set back since its start. */
  readonly setBacks?: { readonly count: number; readonly lastAtMs: number }
  /** Absent: the node keeps no history. The counts are since its start. */
  readonly history?: {
    /** Age of the oldest write that the node has not stored. */
    readonly lagMs: number
    readonly gaps: number
    readonly lastGapAtMs?: number
    readonly segments: number
    readonly storedBytes: number
  }
}

/** What a node's gauges are read from, at each scrape. */
export interface NodeGauges {
  /** Replicas on this node by what they do: `active`, `stopped` (asleep), `starting`, … */
  replicas(): ReadonlyMap<string, number>
  /** Undefined while the node starts or stops. */
  places(): PlacesStatus | undefined
  /** Requests that were refused with `DATABASE_WAKING`. */
  wakesRefused(): number
  /** Databases that this node knows of. */
  databases(): number
  health(): DatabasesHealth
  /** Databases that lack a migration of their template. */
  behind(): number
  /** Databases whose majority is in one of several zones. */
  inOneZone(): number
  readonly scrub: ScrubGauges
  /** Replicas on this node that are stuck in a write. */
  stuckWrites(): number
  /** The share of the network's room for databases that is free. Undefined while too few nodes take replicas. */
  room(): number | undefined
  /** Bytes on disk of replicas on this node, by database. A node with many leaves out those that sleep and are not among `used`. */
  sizes(used?: readonly string[]): Promise<ReadonlyMap<string, number>>
  /** The file system of the data directory, in bytes. */
  disk(): Promise<{ readonly free: number; readonly size: number }>
  clockSkewMs(): number
  isNameUnresolved(): boolean
  restoreTests(): RestoreTestsStatus | undefined
  diskCopies(): Readonly<Record<'old' | 'cloned' | 'setBacks', number>>
  /** Whether this node is a member of the network. */
  admitted(): boolean
  /** The level in use. */
  level(): number
  /** This node's release, the newest level that it knows, and its rqlite. */
  versions(): { readonly version: string; readonly level: number; readonly rqlite_version: string }
  /** Members of the network, this node included. */
  members(): number
  /** Nodes that it is connected to. */
  connectedNodes(): number
  /** How the backups are doing that this node makes; all 0 without a store for them. */
  backups(): BackupsStatus
  /** Applications and gateways disconnected for what they made it hold, since it was started. */
  guestsDisconnected(): number
  /** What this node publishes about its repairs and its balancer. */
  placement(): Pick<NodeInfo, 'repairs' | 'balancer'> | undefined
}

/** Adds the gauges of a node to its metrics. */
export const registerGauges = (registry: Registry, gauges: NodeGauges, labels: DatabaseLabels): void => {
  const instruments = instrumentsOf(registry)
  const { gauge, total } = instruments
  gauge('dbcluster_node_databases', 'Databases that this node knows of', gauges.databases)
  gauge(
    'dbcluster_node_databases_unavailable',
    'Databases of the network without a majority of their replicas, as this node sees it',
    () => gauges.health().unavailable,
  )
  gauge(
    'dbcluster_node_replicas_missing',
    'Replicas that databases of the network lack, as this node sees it',
    () => gauges.health().replicasMissing,
  )
  gauge(
    'dbcluster_node_writes_stuck',
    'Replicas on this node that have been applying one write for over 30 s',
    gauges.stuckWrites,
  )
  gauge(
    'dbcluster_node_database_room_ratio',
    'Share of the databases that max_databases allows in the network that can still be created',
    () => gauges.room() ?? 1,
  )
  gauge(
    'dbcluster_node_clock_skew_seconds',
    'How far the clock of this node is ahead of the other nodes; 0 within a second',
    () => gauges.clockSkewMs() / 1_000,
  )
  gauge('dbcluster_node_name_unresolved', '1 while the advertised name of this node does not resolve, else 0', () =>
    Number(gauges.isNameUnresolved()),
  )
  for (const [name, help, key] of [
    ['dbcluster_node_old_disks', 'Members that wait with an older copy of their disk', 'old'],
    ['dbcluster_node_clones', 'Members that run on two machines', 'cloned'],
    [
      'dbcluster_node_databases_set_back',
      'Databases that this node has recently found behind their backups',
      'setBacks',
    ],
  ] as const)
    gauge(name, help, () => gauges.diskCopies()[key])
  gauge('dbcluster_node_admitted', '1 while this node is a member of the network, else 0', () =>
    Number(gauges.admitted()),
  )
  gauge('dbcluster_node_network_level', 'The level in use. It rises when all members are upgraded', gauges.level)
  registerPlaces(instruments, gauges.places, gauges.wakesRefused)
  gauge('dbcluster_node_members', 'Members of the network, this node included', gauges.members)
  gauge('dbcluster_node_connected_nodes', 'Other members that this node is connected to', gauges.connectedNodes)
  gauge(
    'dbcluster_node_disk_free_bytes',
    'Free space on the file system of the data directory',
    async () => (await gauges.disk()).free,
  )
  gauge(
    'dbcluster_node_disk_size_bytes',
    'Size of the file system of the data directory',
    async () => (await gauges.disk()).size,
  )
  gauge(
    'dbcluster_node_backups_failing',
    'Databases whose last backup by this node failed',
    () => gauges.backups().failing,
  )
  gauge(
    'dbcluster_node_backup_failures',
    'Attempts of this node to make a backup that failed, since it was started',
    () => gauges.backups().failures,
  )
  gauge(
    'dbcluster_node_backup_late_seconds',
    'How long the store has lacked a backup that this node should have made',
    () => gauges.backups().lateMs / 1_000,
  )
  gauge(
    'dbcluster_node_restore_test_age_seconds',
    'Time since this node has finished a test of a restore; -1 before the first',
    () => (gauges.restoreTests()?.last?.ageMs ?? -1_000) / 1_000,
  )
  gauge(
    'dbcluster_node_restore_tests_failing',
    'Databases whose last test of a restore by this node failed',
    () => gauges.restoreTests()?.failed.length ?? 0,
  )
  gauge(
    'dbcluster_node_restore_test_late_seconds',
    'How long this node has tried to finish a test of a restore',
    () => (gauges.restoreTests()?.lateMs ?? 0) / 1_000,
  )
  gauge('dbcluster_node_backup_store_wrong', '1 while the backup store lacks the id that this node remembers', () =>
    Number(gauges.backups().store?.isWrong === true),
  )
  total(
    'dbcluster_node_backup_store_requests_total',
    'Requests of this node to the bucket for backups, with their repetitions',
    {
      label: 'kind',
      read: () => Object.entries(gauges.backups().requests ?? {}),
    },
  )
  gauge(
    'dbcluster_node_history_lag_seconds',
    'Age of the oldest write that this node has not stored in the history',
    () => (gauges.backups().history?.lagMs ?? 0) / 1_000,
  )
  const ofHistory = (name: string, help: string, field: 'gaps' | 'segments' | 'storedBytes'): void =>
    total(name, help, () => gauges.backups().history?.[field] ?? 0)
  ofHistory('dbcluster_node_history_gaps_total', 'Gaps that this node found in the histories that it stores', 'gaps')
  ofHistory('dbcluster_node_history_segments_total', 'Segments of histories that this node stored', 'segments')
  ofHistory('dbcluster_node_history_stored_bytes_total', 'Compressed size of those segments', 'storedBytes')
  gauge(
    'dbcluster_node_guests_disconnected',
    'Applications and gateways disconnected for the memory that they made this node hold, since it was started',
    gauges.guestsDisconnected,
  )
  gauge(
    'dbcluster_node_databases_behind',
    'Databases of the network that lack a migration of their template',
    gauges.behind,
  )
  gauge(
    'dbcluster_node_databases_in_one_zone',
    'Databases of the network that have the majority of their replicas in one of several zones',
    gauges.inOneZone,
  )
  gauge('dbcluster_node_balancing', '1 while the balancer has replicas to move away from this node, else 0', () =>
    Number((gauges.placement()?.balancer ?? 'off') !== 'off'),
  )
  gauge('dbcluster_node_repairs', 'Databases in the repair queue of this node, by state. Each is counted by one node', {
    label: 'state',
    read: () => {
      const repairs = gauges.placement()?.repairs
      return (['waiting', 'running', 'stuck', 'done'] as const).map((state) => [state, repairs?.[state] ?? 0] as const)
    },
  })
  new Gauge({
    name: 'dbcluster_node_info',
    help: 'Always 1. The labels have the release of this node, the newest level that it knows, and its rqlite',
    labelNames: ['version', 'level', 'rqlite_version'],
    registers: [registry],
  }).set(gauges.versions(), 1)
  gauge('dbcluster_node_replicas', 'Replicas placed on this node, by status', {
    label: 'status',
    read: gauges.replicas,
  })
  gauge(
    'dbcluster_node_database_size_bytes',
    'Disk space of the replicas on this node, by database, logs and snapshots included',
    {
      label: 'database',
      read: async () =>
        [...(await gauges.sizes(labels.databases))].map(
          ([database, bytes], at) => [at < DATABASE_LABELS_MAX ? database : 'other', bytes] as const,
        ),
    },
  )
  registerScrubMetrics(instruments, gauges.scrub)
}
