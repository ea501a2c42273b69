/** Features that need three nodes and a store for backups, and that leave this store intact. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { startTestCluster, type TestCluster } from '@dbcluster/testkit'
import { afterAll, beforeAll } from '@jest/globals'
import { describeApplicationSql } from '../suites/application-sql.js'
import { describeErasure } from '../suites/erasure.js'
import { describeFleet } from '../suites/fleet.js'
import { describeIdempotency } from '../suites/idempotency.js'
import { describeVectors } from '../suites/vectors.js'

const store = mkdtempSync(join(tmpdir(), 'dbcluster-backups-'))
let cluster: TestCluster

beforeAll(async () => {
  cluster = await startTestCluster({
    sets: [`backup.directory=${store}`, 'backup.history_interval=200ms', 'http.listen=127.0.0.1:0', 'http.processes=2'],
    keys: {
      one: { app: 'demo', scope: 'read', databases: ['tenant-c'] },
      configured: { app: 'demo', scope: 'write', databases: ['gone', 'stays'] },
    },
  })
})
afterAll(async () => {
  await cluster?.stop()
  rmSync(store, { recursive: true, force: true })
})

describeFleet(() => cluster, store)
describeErasure(() => cluster, store)
describeIdempotency(() => cluster)
describeVectors(() => cluster)
describeApplicationSql(() => cluster)
