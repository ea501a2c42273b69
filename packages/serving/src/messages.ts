import type { Channel } from '@dbcluster/base'
import type { ApiInit, Certificate } from '@dbcluster/gateway'
import type { UsageDelivery } from '@dbcluster/monitor/usage'
import type { ClientRequest, ClientResponse, LogFields } from '@dbcluster/protocol'
import type { GrantedLease, LeaseRenewal, LeaseReport, LeaseRequest } from '@dbcluster/query'
import type { ReaderPoolInit } from '@dbcluster/reader'
import type { Figures } from './metrics.js'

/** The settings that a serving process gets when it starts. */
export interface ServingInit {
  /** Every field is required, so that the compiler reports a setting that the node does not pass on. */
  readonly api: Required<Omit<ApiInit, 'dashboardDirectory'>>
  /** The node's limits for statements. */
  readonly sql: { readonly sqlMaxBytes: number; readonly parametersMax: number }
  /** Reads that may take long run in processes of this program. */
  readonly reader: ReaderPoolInit
  /** Whether log lines of level `debug` are wanted. */
  readonly debug: boolean
  /** A read that takes longer is logged, in milliseconds. @default 0: none is */
  readonly slowQueryMs?: number
}

/** The methods that a node calls in a serving process. */
export interface ServingMethods {
  /** @returns the URL that the process listens on. @throws DbClusterError `LISTEN_FAILED`, `CONFIG_INVALID` */
  start(init: ServingInit & { readonly certificate: Certificate | undefined; readonly peerId: string }): string
  /** The node follows the files, so that a process that starts while they are invalid gets the last valid pair. */
  setCertificate(certificate: Certificate): void
  /** Ends the leases on the file at this path, because another node may write. */
  revoke(path: string): void
  /** Closes the file at this path, because rqlited is about to close or replace it. */
  release(path: string): void
  collectMetrics(): Figures
  /** Sends the usage counts before the response. */
  flushUsage(): void
  /** Refuses new requests, answers those in progress, and exits. */
  stop(): void
}

/** The methods that a serving process calls in its node. */
export interface NodeMethods {
  /** Runs a client's request. It can be cancelled. */
  answer(request: ClientRequest): ClientResponse
  grant(request: LeaseRequest): GrantedLease | undefined
  renew(report: LeaseReport): LeaseRenewal | undefined
  /** The metrics of all serving processes together, as text for Prometheus. */
  summedMetrics(): string
  /** Why the node reaches no majority of its network; null if it does. */
  whyCutOff(): string | null
  addUsage(delivery: UsageDelivery): void
  log(line: { readonly level: LogLevel; readonly message: string; readonly fields: LogFields }): void
}

/** A serving process's end of the channel. */
export type NodeChannel = Channel<NodeMethods, ServingMethods>

export type LogLevel = 'error' | 'warn' | 'info' | 'debug'
