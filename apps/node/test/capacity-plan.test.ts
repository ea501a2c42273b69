import { loadNodeConfig } from '@dbcluster/config'
import { type CapacityReport, calculateCapacity } from '@dbcluster/monitor/capacity'
import { expect, test } from '@jest/globals'

const REPORT: CapacityReport = {
  ...{ name: 'large', draining: false, replicas: 0, awake: 0, places: 100, ports: { total: 999, free: 999 } },
  ...{ host: 'large', diskLow: false, awakePeak: 0, maxAwake: 4 },
  memory: { pool: '', totalBytes: 256e9, freeBytes: 250e9 },
  processor: { pool: '', cores: 16 },
  disk: { pool: '', totalBytes: 2e12, freeBytes: 1e12 },
  ...{ memoryUse: null, processorUse: null, diskGrowthBytesPerSecond: null, sizes: null },
}

test.each([1, 320, 321, 4_480, 4_481, 10_000_000])(
  'the configuration of a plan for %i databases loads without a warning',
  (databases) => {
    const settings = { replicationFactor: 5, sleeps: true, replacementsAtOnce: 4, databasesPerApp: 10_000 }
    const facts = { reports: new Map([['a', REPORT]]), silent: [], databases: [], settings, nowMs: 0 }
    const { plan } = calculateCapacity(facts, { databases })
    const { config, warnings } = loadNodeConfig({ text: plan?.configuration, directory: '/' })
    expect(warnings).toEqual([])
    expect(config.database).toMatchObject({ replicationFactor: 5, maxDatabases: plan?.per_node.places.total })
    expect(config.database.raftPorts.end).toBeLessThan(32_768)
  },
)
