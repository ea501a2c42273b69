import { Counter, collectDefaultMetrics, Gauge, Histogram, Registry } from 'prom-client'

/** Labels of a completed request. Their values are bounded: they never contain database names or credentials. */
export interface RequestLabels {
  readonly route: string
  readonly method: string
  readonly status: number
}

/** The metrics of a gateway. */
export interface GatewayMetrics {
  readonly registry: Registry
  /** Records the start of a request. The returned function records its end and returns its duration in milliseconds. */
  begin(): (labels: RequestLabels) => number
}

const METHODS: readonly string[] = ['GET', 'POST', 'DELETE', 'HEAD', 'OPTIONS']
/** The buckets range from the latency that a gateway may add to the time limit of a transaction. */
const BUCKETS_SECONDS = [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60]

/** Sampling interval for event loop lag. The default of prom-client wakes an idle process 100 times per second. */
const EVENT_LOOP_INTERVAL_MS = 100

/**
 * Adds the metrics of this process: memory, CPU and event loop. Call it once per process.
 * @param prefix is put before the metric names of prom-client
 */
export const addProcessMetrics = (register: Registry = new Registry(), prefix = ''): Registry => {
  collectDefaultMetrics({ register, prefix, eventLoopMonitoringPrecision: EVENT_LOOP_INTERVAL_MS })
  return register
}

/** @param registry where they are kept, @default a new one */
export const createMetrics = (registry: Registry = new Registry()): GatewayMetrics => {
  const requests = new Counter({
    name: 'dbcluster_gateway_requests_total',
    help: 'HTTP requests answered, by route template, method and status',
    labelNames: ['route', 'method', 'status'],
    registers: [registry],
  })
  const duration = new Histogram({
    name: 'dbcluster_gateway_request_duration_seconds',
    help: 'Time from the request to its answer',
    labelNames: ['route', 'method'],
    buckets: BUCKETS_SECONDS,
    registers: [registry],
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
        duration.observe({ route, method }, durationMs / 1_000)
        requests.inc({ route, method, status: String(status) })
        return durationMs
      }
    },
  }
}
