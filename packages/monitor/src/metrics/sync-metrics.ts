import { Counter, Gauge, type Registry } from 'prom-client'

const PAGE_KINDS = ['changes', 'export', 'bridge'] as const

/** The logs of pages on a node. */
export type SyncTotals = () => { readonly logs: number; readonly bytes: number }
/** Counts sent pages, or comparisons. */
export type CountSync = (kind: (typeof PAGE_KINDS)[number] | 'comparison', count: number) => void

/** Adds the metrics of embedded replicas. */
export const registerSyncMetrics = (registry: Registry, totals: SyncTotals): CountSync => {
  const registers = [registry]
  const gauge = (name: string, help: string, read: () => number): Gauge =>
    new Gauge({
      name,
      help,
      registers,
      collect() {
        this.set(read())
      },
    })
  gauge('dbcluster_sync_logs', 'Databases whose embedded replicas sync from this node', () => totals().logs)
  gauge('dbcluster_sync_log_bytes', 'Size of the logs of pages on this node', () => totals().bytes)
  const pages = new Counter({
    name: 'dbcluster_sync_pages_total',
    help: 'Pages that this node sent to embedded replicas: changes, first files (export), and whole files again (bridge)',
    labelNames: ['kind'],
    registers,
  })
  for (const kind of PAGE_KINDS) pages.inc({ kind }, 0)
  const comparisons = new Counter({
    name: 'dbcluster_sync_comparisons_total',
    help: 'Syncs for which this node had to read the whole database',
    registers,
  })
  return (kind, count) => (kind === 'comparison' ? comparisons.inc(count) : pages.inc({ kind }, count))
}
