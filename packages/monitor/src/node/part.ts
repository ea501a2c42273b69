import type { DatabaseRecord, Logger, MonitorOperation } from '@dbcluster/protocol'
import type { Answers } from '../answers.js'
import type { CapacityReport } from '../capacity/report.js'
import type { HealthComponents } from '../health/components.js'
import type { RestoreTestsStatus, Vitals } from '../health/situation.js'
import type { LogTap } from '../metrics/log-tap.js'
import type { NodeMetrics } from '../metrics/node-metrics.js'
import type { PlacesStatus } from '../metrics/place-metrics.js'
import type { BackupsStatus } from '../metrics/register-gauges.js'
import type { Reports, ReportsComponents } from '../reports.js'
import type { ScrubCoordinator } from '../scrub/components.js'

/** The keys of a node's configuration that the monitor reads (docs/configuration.md). */
interface WatchedConfig {
  readonly node: {
    readonly name: string
    readonly dataDir: string
    readonly advertiseAddress: string
  }
  readonly database: {
    readonly maxDatabases: number
    readonly replacementsAtOnce: number
    readonly maxAwake: number
    readonly replicationFactor: number
    readonly hibernationTimeoutMs: number
    /** @default 0 */
    readonly scrubIntervalMs?: number
  }
  readonly backup?:
    | {
        readonly store: object
        readonly history?: { readonly intervalMs: number; readonly mergeIntervalMs?: number } | undefined
      }
    | undefined
  readonly limits: { readonly databasesPerApp: number }
  readonly alerts: { readonly webhookUrl: string | undefined }
  readonly log: { readonly slowQueryMs: number }
}

interface WatchedCoordinator extends Omit<HealthComponents['coordinator'], 'ownReplica'> {
  readonly ask: ScrubCoordinator['ask']
  readonly record: ScrubCoordinator['record']
  readonly records: ScrubCoordinator['records']
  readonly doubtedMembers: Vitals['doubtedMembers']
  readonly places: PlacesStatus | undefined
  database(name: string): DatabaseRecord | undefined
  countDatabases(app?: string): number
  ownReplica(name: string): {
    readonly leads?: boolean
    readonly awakeBecause?: string | undefined
    readonly stopped?: { readonly clusterId: string; readonly run: number; readonly lastIndex: number } | undefined
  }
}

type WatchedNetwork = HealthComponents['network'] &
  ReportsComponents['network'] & {
    stats(): { readonly guestsDisconnected: number }
    handle(protocol: string, handler: Reports['handle'], options: { allow(peerId: string): boolean }): unknown
  }

/** What one process uses. */
interface ProcessUse {
  readonly pid: number
  readonly startTime: string
  readonly memoryBytes: number
  readonly peakBytes: number
  readonly processorMs: number
}

/** The measurements of the operating system, as `@dbcluster/runtime` makes them. */
interface Machine {
  measureMachine(directory: string): Promise<Pick<CapacityReport, 'memory' | 'processor' | 'disk'>>
  measureProcessTree(roots: readonly number[]): Promise<readonly ProcessUse[]>
  readonly listeningPorts: () => Promise<(host: string) => readonly number[]>
}

/** The parts of a node that its monitor watches. */
export interface MonitorComponents extends Pick<HealthComponents, 'admissionWait'> {
  readonly config: WatchedConfig
  /** The release of dbcluster. */
  readonly version: string
  readonly rqliteVersion: string
  readonly coordinator: WatchedCoordinator
  readonly network: WatchedNetwork
  readonly machine: Machine
  /** Pairs of ports for replicas: how many the ranges have, and how many are free beside those that programs listen on. */
  readonly ports: { readonly total: number; free(taken: Readonly<Record<'http' | 'raft', readonly number[]>>): number }
  readonly replicas: {
    /** Undefined unless the replica is awake. */
    get(name: string): { readonly pid?: number | undefined; readonly writeRunningMs?: () => number } | undefined
    /** Path of its SQLite file. */
    file(name: string): string
  }
  /** Bytes of a replica's directory, and of its data alone. `sleep` is a text that differs for each sleep. */
  readonly sizes: Record<'of' | 'dataOf', (name: string, sleep?: string) => Promise<number>>
  readonly gates: {
    of(name: string): { readonly inFlight: number; readonly lastQueryAt: Date | undefined }
    readonly refusals: number
  }
  /** Undefined without a store for them. */
  readonly backups: { status(): BackupsStatus } | undefined
  /** Undefined on a node that tests no restores. */
  readonly restoreTests: { status(): RestoreTestsStatus } | undefined
  /** Has the advertised name while that does not resolve. */
  readonly ownName: { readonly unresolved: string | undefined }
  readonly logTap: LogTap
  readonly metrics: Pick<NodeMetrics, 'clientRequests' | 'watch'>
  readonly logger: Logger
  /** The time of the network. */
  readonly clock: { readonly skewMs: number; readonly nowMs: () => number }
}

/** What the parts of the monitor share. */
export interface Watched extends MonitorComponents {
  readonly reports: Reports
}

/** Usage, health or capacity. It starts when the node has joined the network, and stops before the node leaves. */
export interface MonitorPart<O extends MonitorOperation['op']> {
  readonly answers: Answers<O>
  start(): void
  stop(): void | Promise<void>
}
