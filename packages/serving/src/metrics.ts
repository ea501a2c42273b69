import { setTimeout } from 'node:timers/promises'
import { addProcessMetrics } from '@dbcluster/gateway'
import { AggregatorRegistry, Counter, Registry } from 'prom-client'

/** The metrics of a process, in the form that prom-client can aggregate. */
export type Figures = ReturnType<Registry['getMetricsAsArray']>

/** Distinguishes CPU, memory and event loop of serving processes from those of the node itself. */
const PREFIX = 'dbcluster_http_'
/** Anyone may request metrics, so they are collected at most once in this time. */
const COLLECT_EVERY_MS = 1_000
/** If a process takes longer, its last known metrics are used. */
const COLLECT_LIMIT_MS = 1_000

/** Counts why reads leave the short way, and why they go to the node. */
export const createReadCounters = (): Readonly<Record<'long' | 'declined', Counter<'reason'>>> => {
  const counter = (name: string, help: string): Counter<'reason'> =>
    new Counter({ name: `${PREFIX}${name}_reads_total`, help, labelNames: ['reason'], registers: [] })
  return {
    long: counter('long', 'Single reads that were not answered at once from the file, by the reason'),
    declined: counter('declined', 'Reads that a serving process has left to the node, by the reason'),
  }
}

/** The metrics of one serving process. `metrics()` returns the sums of all processes, because any process may get `GET /metrics`. */
export class ServingRegistry extends Registry {
  readonly #requestSums: () => Promise<string>

  constructor(requestSums: () => Promise<string>) {
    super()
    this.#requestSums = requestSums
    addProcessMetrics(this, PREFIX)
  }

  override metrics(): Promise<string> {
    return this.#requestSums()
  }
}

/** Adds up the metrics of all processes, including those that have ended. */
export class SummedMetrics {
  readonly #latest = new Map<() => Promise<Figures | undefined>, Figures>()
  #ended: Figures = []
  #collected: { readonly atMs: number; readonly text: Promise<string> } | undefined

  /**
   * Includes a process.
   * @param collect requests the metrics of the process
   * @returns the function to call when the process has ended
   */
  add(collect: () => Promise<Figures | undefined>): () => void {
    this.#latest.set(collect, [])
    return () => {
      // Counters stay in the sums. Prometheus would treat a falling sum as a counter that was reset.
      const counters = (this.#latest.get(collect) ?? []).filter(({ type }) => String(type) !== 'gauge')
      this.#latest.delete(collect)
      this.#ended = AggregatorRegistry.aggregate([this.#ended, counters]).getMetricsAsArray()
    }
  }

  /** Text for Prometheus, up to a second old. */
  text(): Promise<string> {
    const nowMs = performance.now()
    if (this.#collected === undefined || nowMs - this.#collected.atMs >= COLLECT_EVERY_MS)
      this.#collected = { atMs: nowMs, text: this.#collect() }
    return this.#collected.text
  }

  async #collect(): Promise<string> {
    const collecting = [...this.#latest.keys()].map(async (collect) => {
      const figures = await collect()
      if (figures !== undefined && this.#latest.has(collect)) this.#latest.set(collect, figures)
    })
    await Promise.race([Promise.all(collecting), setTimeout(COLLECT_LIMIT_MS, undefined, { ref: false })])
    return AggregatorRegistry.aggregate([this.#ended, ...this.#latest.values()]).metrics()
  }
}
