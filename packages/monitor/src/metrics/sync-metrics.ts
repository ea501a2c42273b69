import type { Instruments } from './instruments.js'

const PAGE_KINDS = ['changes', 'export', 'bridge'] as const

/** The logs of pages on a node. */
export type SyncTotals = () => { readonly logs: number; readonly bytes: number }
/** Counts sent pages, or comparisons. */
export type CountSync = (kind: (typeof PAGE_KINDS)[number] | 'comparison', count: number) => void

/** Adds the metrics of embedded replicas. */
export const registerSyncMetrics = ({ gauge, counter }: Instruments, totals: SyncTotals): CountSync => {
  gauge('dbcluster_sync_logs', 'Databases whose embedded replicas sync from this node', () => totals().logs)
  gauge('dbcluster_sync_log_bytes', 'Size of the logs of pages on this node', () => totals().bytes)
  const pages = counter(
    'dbcluster_sync_pages_total',
    'Pages that this node sent to embedded replicas: changes, first files (export), and whole files again (bridge)',
    ['kind'],
  )
  for (const kind of PAGE_KINDS) pages.inc({ kind }, 0)
  const comparisons = counter(
    'dbcluster_sync_comparisons_total',
    'Syncs for which this node had to read the whole database',
  )
  return (kind, count) => (kind === 'comparison' ? comparisons.inc(count) : pages.inc({ kind }, count))
}
