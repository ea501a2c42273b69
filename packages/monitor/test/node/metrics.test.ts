import type { Logger } from '@dbcluster/protocol'
import { afterEach, describe, expect, test } from '@jest/globals'
import type { Registry } from 'prom-client'
import { LogTap } from '../../src/metrics/log-tap.js'
import { createNodeMetrics } from '../../src/metrics/node-metrics.js'
import { serveMetrics } from '../../src/metrics/serve-metrics.js'
import { QUIET_GAUGES } from './quiet-gauges.js'

const nothing = (): void => undefined
const SILENT: Logger = { error: nothing, warn: nothing, info: nothing, debug: nothing, child: () => SILENT }

const logRequest = (tap: LogTap, database: string): void =>
  tap.wrap(SILENT).debug('Request answered', { op: 'query', app: 'demo', database, code: 'ok', duration_ms: 1 })

const endings: (() => Promise<void>)[] = []
afterEach(async () => {
  for (const end of endings.splice(0)) await end()
})

/** Port 0 lets the system choose; then it has to be asked which, so the tests look for one that is free. */
const served = async (...sources: readonly Pick<Registry, 'metrics'>[]): Promise<string> => {
  for (let port = 20_000 + Math.floor(Math.random() * 10_000); ; port += 1) {
    try {
      endings.push(await serveMetrics(sources, { host: '127.0.0.1', port }))
      return `http://127.0.0.1:${port}`
    } catch (error) {
      if ((error as { readonly code?: string }).code !== 'LISTEN_FAILED') throw error
    }
  }
}

describe('metrics of a node', () => {
  test('count what is logged, by the messages that are promised, and are served as Prometheus reads them', async () => {
    const tap = new LogTap()
    const metrics = createNodeMetrics(tap)
    metrics.watch({
      ...QUIET_GAUGES,
      databases: () => 7,
      clockSkewMs: () => -2_000,
      backups: () => ({
        ...QUIET_GAUGES.backups(),
        history: { lagMs: 2_500, gaps: 1, segments: 9, storedBytes: 800 },
        requests: { put: 4, list: 3, get: 0, delete: 1 },
      }),
      health: () => ({ unavailable: 1, replicasMissing: 4 }),
      sizes: async () => new Map([['demo_users', 4_096]]),
      disk: async () => ({ free: 10, size: 100 }),
      replicas: () => new Map([['active', 3]]),
    })
    const logger = tap.wrap(SILENT).child({ part: 'any' })
    const answered = { op: 'query', app: 'demo', database: 'users', code: 'ok', duration_ms: 2 }
    logger.debug('Request answered', answered)
    logger.debug('Request answered', { ...answered, code: 'TIMEOUT' })
    logger.debug('Request answered', { route: '/v1/database/query', status: 200, duration_ms: 3 })
    logger.info('Database hibernated successfully', { database: 'demo_users' })
    logger.info('Database woke up successfully', { database: 'demo_users', duration_ms: 400 })
    logger.info('A replica must be replaced', {})
    logger.info('A replica joined', { duration_ms: 1_500 })
    logger.warn('A failed node is not replaced', {})
    logger.info('Orphaned data is set aside', {})
    logger.info('A leader has moved', { reason: 'load' })
    logger.info('constructor', {})

    const response = await fetch(`${await served(metrics.registry, { metrics: async () => 'of_http 1\n' })}/metrics`)
    expect(response.status).toBe(200)
    expect(response.headers.get('content-type')).toMatch(/^text\/plain; version=0\.0\.4/)
    const lines = (await response.text()).split('\n')
    expect(lines.filter((line) => line.includes('unreadable'))).toEqual([])
    expect(lines).toEqual(
      expect.arrayContaining([
        'dbcluster_node_history_lag_seconds 2.5',
        'dbcluster_node_backup_store_requests_total{kind="list"} 3',
        'dbcluster_node_history_gaps_total 1',
        'dbcluster_node_history_segments_total 9',
        'dbcluster_node_history_stored_bytes_total 800',
        'dbcluster_node_requests_total{operation="query",code="ok"} 1',
        'dbcluster_node_requests_total{operation="query",code="TIMEOUT"} 1',
        'dbcluster_node_database_requests_total{database="demo_users"} 2',
        'dbcluster_node_hibernations_total 1',
        'dbcluster_node_wake_duration_seconds_bucket{le="0.3"} 0',
        'dbcluster_node_wake_duration_seconds_bucket{le="0.5"} 1',
        'dbcluster_node_replacements_begun_total 1',
        'dbcluster_node_replacement_duration_seconds_sum 1.5',
        'dbcluster_node_replacements_failed_total 1',
        'dbcluster_node_orphans_total 1',
        'dbcluster_node_leader_moves_total{reason="load"} 1',
        'dbcluster_node_databases 7',
        'dbcluster_node_clock_skew_seconds -2',
        'dbcluster_node_connected_nodes 0',
        'dbcluster_node_repairs{state="stuck"} 0',
        'dbcluster_node_databases_unavailable 1',
        'dbcluster_node_replicas_missing 4',
        'dbcluster_node_database_size_bytes{database="demo_users"} 4096',
        'dbcluster_node_disk_free_bytes 10',
        'dbcluster_node_disk_size_bytes 100',
        'dbcluster_node_admitted 1',
        'dbcluster_node_members 1',
        'dbcluster_node_replicas{status="active"} 3',
        'of_http 1',
      ]),
    )
  })

  test('have a bounded number of labels, however many databases there are', async () => {
    const tap = new LogTap()
    const metrics = createNodeMetrics(tap)
    for (let at = 0; at < 300; at += 1) logRequest(tap, String(at))
    const text = await metrics.registry.metrics()
    expect(text.match(/^dbcluster_node_database_requests_total\{/gm)).toHaveLength(201)
    expect(text).toContain('dbcluster_node_database_requests_total{database="other"} 100')
  })

  test('give the labels of databases that were not used for an hour to others', async () => {
    let nowMs = 0
    const tap = new LogTap()
    const metrics = createNodeMetrics(tap, () => nowMs)
    for (let at = 0; at < 200; at += 1) logRequest(tap, String(at))
    nowMs = 3_700_000
    logRequest(tap, '5')
    await metrics.registry.metrics()
    logRequest(tap, 'new')
    expect((await metrics.registry.metrics()).match(/^dbcluster_node_database_requests_total\{.*/gm)).toEqual([
      'dbcluster_node_database_requests_total{database="demo_5"} 2',
      'dbcluster_node_database_requests_total{database="demo_new"} 1',
    ])
  })

  test('are all that is served there', async () => {
    const url = await served()
    expect((await fetch(url)).status).toBe(404)
    expect((await fetch(`${url}/metrics`, { method: 'POST' })).status).toBe(404)
    await expect(serveMetrics([], { host: '127.0.0.1', port: Number(new URL(url).port) })).rejects.toThrow(
      expect.objectContaining({ code: 'LISTEN_FAILED' }),
    )
  })
})
