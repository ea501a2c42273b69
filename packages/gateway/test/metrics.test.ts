import { afterEach, expect, jest, test } from '@jest/globals'
import { AggregatorRegistry, Counter, Histogram, Registry } from 'prom-client'
import { createMetrics } from '../src/metrics.js'

afterEach(() => void jest.restoreAllMocks())

const samplesIn = async (registry: Registry): Promise<readonly string[]> =>
  (await registry.metrics())
    .split('\n')
    .filter((line) => line !== '' && !/HELP|in_flight/.test(line))
    .sort()

const doubled = async (registry: Registry): Promise<Registry> =>
  AggregatorRegistry.aggregate([await registry.getMetricsAsJSON(), await registry.getMetricsAsJSON()])

test.each([Registry.PROMETHEUS_CONTENT_TYPE, Registry.OPENMETRICS_CONTENT_TYPE])(
  'requests are counted, summed and reset as by the classes of prom-client, for %s',
  async (type) => {
    const [ours, theirs] = [new Registry(), new Registry()]
    for (const registry of [ours, theirs]) registry.setContentType(type as never)
    const metrics = createMetrics(ours)
    const common = { help: '-', labelNames: ['route', 'method', 'status'], registers: [theirs] }
    const buckets = [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60]
    const counter = new Counter({ name: 'dbcluster_gateway_requests_total', ...common })
    const histogram = new Histogram({ name: 'dbcluster_gateway_request_duration_seconds', buckets, ...common })
    for (const [route, method, status, durationMs] of [
      ['/a', 'POST', 200, 0],
      ['/a', 'POST', 200, 250],
      ['/b', 'POST', 200, 7],
      ['/a', 'GET', 405, 1],
      ['/a', 'POST', 504, 61_000],
    ] as const) {
      jest.spyOn(performance, 'now').mockReturnValueOnce(0).mockReturnValueOnce(durationMs)
      metrics.begin()({ route, method, status })
      counter.inc({ route, method, status })
      histogram.observe({ route, method }, durationMs / 1_000)
    }
    expect(await samplesIn(ours)).toEqual(await samplesIn(theirs))
    expect(await samplesIn(await doubled(ours))).toEqual(await samplesIn(await doubled(theirs)))
    for (const registry of [ours, theirs]) registry.resetMetrics()
    expect(await samplesIn(ours)).toEqual(await samplesIn(theirs))
  },
)
