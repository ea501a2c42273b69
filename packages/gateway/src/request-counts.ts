import type { MetricValueWithName } from 'prom-client'

/** Labels of a completed request. Their values are bounded: they never contain database names or credentials. */
export interface RequestLabels {
  readonly route: string
  readonly method: string
  readonly status: number
}

/** One line of a metric. */
export type Sample = MetricValueWithName<string>

/** The requests of one route and method. */
interface Series {
  readonly labels: Omit<RequestLabels, 'status'>
  readonly byStatus: Map<number, number>
  /** Each bucket counts all requests that took at most its time. */
  readonly buckets: readonly { readonly maxSeconds: number; count: number }[]
  count: number
  seconds: number
}

/** The buckets range from the latency that a gateway may add to the time limit of a transaction. */
const BUCKETS_SECONDS = [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60]

/**
 * Counts requests and their durations. The counter and the histogram of prom-client would each check the labels and join them to a key
 * for every request, which takes up to a tenth of the time that the HTTP API needs.
 */
export class RequestCounts {
  readonly #byRoute = new Map<string, readonly Series[]>()

  add({ route, method, status }: RequestLabels, seconds: number): void {
    const series =
      this.#byRoute.get(route)?.find(({ labels }) => labels.method === method) ?? this.#begin(route, method)
    series.byStatus.set(status, (series.byStatus.get(status) ?? 0) + 1)
    series.count += 1
    series.seconds += seconds
    for (const bucket of series.buckets) if (seconds <= bucket.maxSeconds) bucket.count += 1
  }

  /** The samples of a counter by route, method and status. */
  totals(): Sample[] {
    return this.#all().flatMap(({ labels, byStatus }) =>
      [...byStatus].map(([status, value]) => ({ labels: { ...labels, status: String(status) }, value })),
    )
  }

  /** The samples of the histogram `name`, by route and method. */
  durations(name: string): Sample[] {
    return this.#all().flatMap(({ labels, buckets, count, seconds }) => [
      ...[...buckets, { maxSeconds: '+Inf', count }].map((bucket) => ({
        metricName: `${name}_bucket`,
        labels: { le: bucket.maxSeconds, ...labels },
        value: bucket.count,
      })),
      { metricName: `${name}_sum`, labels, value: seconds },
      { metricName: `${name}_count`, labels, value: count },
    ])
  }

  clear(): void {
    this.#byRoute.clear()
  }

  #begin(route: string, method: string): Series {
    const buckets = BUCKETS_SECONDS.map((maxSeconds) => ({ maxSeconds, count: 0 }))
    const series: Series = { labels: { route, method }, byStatus: new Map(), buckets, count: 0, seconds: 0 }
    this.#byRoute.set(route, [...(this.#byRoute.get(route) ?? []), series])
    return series
  }

  #all(): readonly Series[] {
    return [...this.#byRoute.values()].flat()
  }
}
