import type { Backups } from '@dbcluster/backup'
import type { NodeConfig } from '@dbcluster/config'
import type { Coordinator } from '@dbcluster/coordinator'
import type { Answers, Reports } from '@dbcluster/monitor'
import type { Network } from '@dbcluster/network'
import type { PortAllocator } from '@dbcluster/ports'
import type { Logger, MonitorOperation } from '@dbcluster/protocol'
import type { QueryGates } from '@dbcluster/query'
import type { ReplicaHost, ReplicaSizes } from '@dbcluster/rqlite'
import type { LogTap } from '../metrics/log-tap.js'
import type { NodeMetrics } from '../metrics/node-metrics.js'

/** What the parts of the monitor watch. */
export interface Watched {
  readonly config: NodeConfig
  readonly coordinator: Coordinator
  readonly network: Network
  readonly ports: PortAllocator
  readonly replicas: ReplicaHost
  readonly sizes: ReplicaSizes
  readonly gates: QueryGates
  readonly backups: Backups | undefined
  readonly logTap: LogTap
  readonly metrics: Pick<NodeMetrics, 'clientRequests'>
  readonly logger: Logger
  readonly reports: Reports
}

/** Usage, health or capacity. It starts when the node has joined the network, and stops before the node leaves. */
export interface MonitorPart<O extends MonitorOperation['op']> {
  readonly answers: Answers<O>
  start(): void
  stop(): void | Promise<void>
}
