import type { LogFields } from '@dbcluster/protocol'
import type { LogTap } from './log-tap.js'

/** The metrics that follow lines of the log. */
export interface LogCounters {
  request(of: {
    readonly operation: string
    readonly database: string
    readonly code: string
    readonly ms: number
  }): void
  slept(): void
  woke(ms: number): void
  started(): void
  replacementBegun(): void
  replacementEnded(ms: number): void
  replacementFailed(): void
  orphaned(): void
  leaderMoved(reason: string): void
}

type Count = (metrics: LogCounters, fields: LogFields) => void

const ms = ({ duration_ms }: LogFields): number => Number(duration_ms ?? 0)
const text = (value: unknown): string => (typeof value === 'string' ? value : '')

/** Messages that are promised (docs/troubleshooting.md), and what each counts as. */
const COUNTS: Readonly<Record<string, Count>> = {
  'Request answered': (metrics, fields) => {
    // At the level debug, the node's HTTP API logs its answers with the same message.
    if ('route' in fields) return
    const database = text(fields.database)
    const app = text(fields.app)
    metrics.request({
      operation: text(fields.op) === '' ? 'unreadable' : text(fields.op),
      database: database === '' || app === '' ? '' : `${app}_${database}`,
      code: text(fields.code),
      ms: ms(fields),
    })
  },
  'Database hibernated successfully': (metrics) => metrics.slept(),
  'Database woke up successfully': (metrics, fields) => metrics.woke(ms(fields)),
  'Database instance started': (metrics) => metrics.started(),
  'A replica must be replaced': (metrics) => metrics.replacementBegun(),
  'A replica joined': (metrics, fields) => metrics.replacementEnded(ms(fields)),
  'A replacement was cancelled': (metrics) => metrics.replacementFailed(),
  'A failed node is not replaced': (metrics) => metrics.replacementFailed(),
  'Copying a sleeping replica': (metrics) => metrics.replacementBegun(),
  'A sleeping replica was copied': (metrics, fields) => metrics.replacementEnded(ms(fields)),
  'A sleeping replica is not copied': (metrics) => metrics.replacementFailed(),
  'Orphaned data is set aside': (metrics) => metrics.orphaned(),
  'A leader has moved': (metrics, fields) => metrics.leaderMoved(text(fields.reason)),
}

/** Counts what is logged. */
export const countLog = (tap: LogTap, metrics: LogCounters): void => {
  for (const [message, count] of Object.entries(COUNTS)) tap.on(message, (fields) => count(metrics, fields))
}
