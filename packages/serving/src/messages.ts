import type { ApiInit } from '@dbcluster/gateway'
import type { UsageDelivery } from '@dbcluster/monitor/usage'
import type { ClientRequest, ClientResponse, ErrorBody, LogFields } from '@dbcluster/protocol'
import type { Grant, GrantRequest } from '@dbcluster/query'
import type { ReaderPoolInit } from '@dbcluster/reader'
import type { Figures } from './metrics.js'

/** What a serving process is told when it starts. */
export interface ServingInit {
  /** Required: a setting that an operator makes must not get lost on the way. */
  readonly api: Required<Omit<ApiInit, 'dashboardDirectory'>>
  /** Bounds of statements, as the node has them. */
  readonly sql: { readonly sqlMaxBytes: number; readonly parametersMax: number }
  /** Reads that may take long run in processes of this program. */
  readonly reader: ReaderPoolInit
  /** Whether log lines of level `debug` are wanted. */
  readonly debug: boolean
  /** A read that takes longer is logged, in milliseconds. @default 0: none is */
  readonly slowQueryMs?: number
}

/** What a node tells a process that serves its HTTP API. A question has an `id`, its answer the same number as `to`. */
export type NodeMessage =
  | { readonly type: 'start'; readonly id: number; readonly init: ServingInit }
  | { readonly type: 'answer'; readonly to: number; readonly response: ClientResponse }
  | { readonly type: 'grant'; readonly to: number; readonly grant: Grant | undefined }
  /** rqlited is about to close or replace this file. */
  | { readonly type: 'release'; readonly id: number; readonly path: string }
  | { readonly type: 'collectMetrics'; readonly id: number }
  /** The process sends its counts of usage, and then `done`. */
  | { readonly type: 'flushUsage'; readonly id: number }
  | { readonly type: 'sums'; readonly to: number; readonly text: string }
  /** No new requests: the process ends when those under way are answered. */
  | { readonly type: 'stop'; readonly id: number }

/** What the process tells the node. */
export type ServingMessage =
  | { readonly type: 'ask'; readonly id: number; readonly request: ClientRequest }
  /** Nobody waits for the answer to this question any more. */
  | { readonly type: 'cancel'; readonly id: number }
  | { readonly type: 'askGrant'; readonly id: number; readonly request: GrantRequest }
  | { readonly type: 'listening'; readonly to: number; readonly url: string }
  | { readonly type: 'failed'; readonly to: number; readonly error: ErrorBody }
  | { readonly type: 'done'; readonly to: number }
  | { readonly type: 'metrics'; readonly to: number; readonly figures: Figures }
  | { readonly type: 'usage'; readonly delivery: UsageDelivery }
  /** Asks for the metrics of all serving processes together. */
  | { readonly type: 'askSums'; readonly id: number }
  | { readonly type: 'log'; readonly level: LogLevel; readonly message: string; readonly fields: LogFields | undefined }

export type LogLevel = 'error' | 'warn' | 'info' | 'debug'
