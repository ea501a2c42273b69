import { availableParallelism } from 'node:os'
import { resolve } from 'node:path'
import { parseDuration } from '@dbcluster/protocol'
import type { Static } from '@sinclair/typebox'
import type { HostPort } from './addresses.js'
import { toBytes } from './bytes.js'
import type { Reporter } from './load-file.js'
import type { HttpSection } from './schema/http.js'

/** How HTTP is served, by a gateway or by a node. Paths are absolute, durations in milliseconds. */
export interface HttpConfig {
  readonly bodyMaxBytes: number
  readonly maxConnections: number
  /** Requests of one credential under way at once. */
  readonly keyConcurrency: number
  /** Bodies and unread answers, all together. */
  readonly bufferedMaxBytes: number
  /** Absent: plain HTTP. */
  readonly tls: { readonly certFile: string; readonly keyFile: string } | undefined
  readonly queryTimeoutMs: number
  readonly transactionTimeoutMs: number
  /** `*` stands for any. */
  readonly corsOrigins: readonly string[]
  /** Absent: databases have no host names. */
  readonly databaseDomain: string | undefined
}

type HttpFile = Omit<Static<typeof HttpSection>, 'listen' | 'processes'>

/** @param directory that relative paths count from */
export const toHttpConfig = (file: HttpFile, directory: string): HttpConfig => {
  const { tls_cert_file: cert, tls_key_file: key } = file
  return {
    bodyMaxBytes: toBytes(file.max_body),
    maxConnections: file.max_connections,
    keyConcurrency: file.concurrent_requests,
    bufferedMaxBytes: toBytes(file.max_buffered),
    tls:
      cert === undefined || key === undefined
        ? undefined
        : { certFile: resolve(directory, cert), keyFile: resolve(directory, key) },
    queryTimeoutMs: parseDuration(String(file.query_timeout)) ?? 0,
    transactionTimeoutMs: parseDuration(String(file.transaction_timeout)) ?? 0,
    corsOrigins: file.cors_origins,
    databaseDomain: file.database_domain,
  }
}

/** Beyond these the node's main process is the limit. */
const PROCESSES_MAX = 4

/** With up to two processors, the messages between processes cost more than a second processor gives, unless nearly all requests are reads. */
const defaultProcesses = (processors = availableParallelism()): number =>
  processors <= 2 ? 1 : Math.min(processors, PROCESSES_MAX)

/** The `http` section of a node; undefined if it does not listen. */
export const toNodeHttp = (
  http: Static<typeof HttpSection>,
  listen: HostPort | undefined,
  directory: string,
): (HttpConfig & { readonly listen: HostPort; readonly processes: number }) | undefined => {
  if (listen === undefined) return undefined
  const processes = http.processes === 0 ? defaultProcesses() : http.processes
  return { listen, processes, ...toHttpConfig(http, directory) }
}

/** A certificate without its key, or the other way round, is a fault. */
export const checkTlsFiles = (name: 'gateway' | 'http', file: HttpFile, reporter: Reporter): void => {
  for (const [one, other] of [
    ['tls_cert_file', 'tls_key_file'],
    ['tls_key_file', 'tls_cert_file'],
  ] as const) {
    if (file[one] === undefined || file[other] !== undefined) continue
    reporter.fault('MISSING_KEY', [[name, one]], `found ${one} without ${other}, expected both or neither`)
  }
}
