import { collectDefaultMetrics, Gauge, type Metric, Registry } from 'prom-client'
import { RequestCounts, type RequestLabels, type Sample } from './request-counts.js'

/** The metrics of a gateway. */
export interface GatewayMetrics {
  readonly registry: Registry
  /** Records the start of a request. The returned function records its end and returns its duration in milliseconds. */
  begin(): (labels: RequestLabels) => number
}

const METHODS: readonly string[] = ['GET', 'POST', 'DELETE', 'HEAD', 'OPTIONS']

/** Sampling interval for event loop lag. The default of prom-client wakes an idle process 100 times per second. */
const EVENT_LOOP_INTERVAL_MS = 100

/**
 * Adds the metrics of this process: memory, CPU and event loop. Call it once per process and prefix.
 * @param prefix is put before the metric names of prom-client
 */
export const addProcessMetrics = (register: Registry = new Registry(), prefix = ''): Registry => {
  collectDefaultMetrics({ register, prefix, eventLoopMonitoringPrecision: EVENT_LOOP_INTERVAL_MS })
  return register
}

/** @param registry where they are kept, @default a new one */
export const createMetrics = (registry: Registry = new Registry()): GatewayMetrics => {
  const counts = new RequestCounts()
  registerCounted(registry, counts, {
    type: 'counter',
    name: 'dbcluster_gateway_requests_total',
    help: 'HTTP requests answered, by route template, method and status',
    labelNames: ['route', 'method', 'status'],
    samples: () => counts.totals(),
  })
  registerCounted(registry, counts, {
    type: 'histogram',
    name: 'dbcluster_gateway_request_duration_seconds',
    help: 'Time from the request to its answer',
    labelNames: ['route', 'method'],
    samples: (name) => counts.durations(name),
  })
  let inFlight = 0
  new Gauge({
    name: 'dbcluster_gateway_requests_in_flight',
    help: 'HTTP requests that have no answer yet',
    registers: [registry],
    collect() {
      this.set(inFlight)
    },
  })
  return {
    registry,
    begin: () => {
      const startedAt = performance.now()
      inFlight += 1
      return ({ route, method: requestMethod, status }) => {
        const method = METHODS.includes(requestMethod) ? requestMethod : 'other'
        const durationMs = performance.now() - startedAt
        inFlight -= 1
        counts.add({ route, method, status }, durationMs / 1_000)
        return durationMs
      }
    },
  }
}

/** A metric whose samples come from {@link RequestCounts}. */
interface CountedMetric {
  readonly type: 'counter' | 'histogram'
  readonly name: string
  readonly help: string
  readonly labelNames: readonly string[]
  samples(name: string): Sample[]
}

/** A registry needs only `get` and `reset` of a metric, although its type lists the classes of prom-client. */
const registerCounted = (registry: Registry, counts: RequestCounts, metric: CountedMetric): void => {
  const get = async (): Promise<unknown> => {
    // A registry for OpenMetrics changes the name of a counter.
    const { name, help, type, samples } = metric
    return { name, help, type, values: samples(name), aggregator: 'sum' }
  }
  registry.registerMetric(Object.assign(metric, { get, reset: () => counts.clear() }) as unknown as Metric)
}
