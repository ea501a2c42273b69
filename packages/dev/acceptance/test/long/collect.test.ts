import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { startTestCluster, type TestCluster } from '@dbcluster/testkit'
import { afterAll, beforeAll } from '@jest/globals'
import { COLLECT_CLUSTER, describeCollectCommands } from '../suites/collect-commands.js'
import { testCollectModel } from '../suites/collect-model.js'

const store = mkdtempSync(join(tmpdir(), 'dbcluster-collect-'))
let cluster: TestCluster

beforeAll(async () => {
  const { sets, keys } = COLLECT_CLUSTER
  cluster = await startTestCluster({ keys, sets: [...sets, `backup.directory=${store}`] })
})
afterAll(async () => {
  await cluster?.stop()
  rmSync(store, { recursive: true, force: true })
})

describeCollectCommands(() => cluster)
testCollectModel(() => cluster)
