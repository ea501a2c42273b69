import { findPortRanges, startTestCluster, type TestCluster } from '@dbcluster/testkit'
import { afterAll, beforeAll } from '@jest/globals'
import { describeCycles } from '../suites/cycles.js'
import { describeFailover } from '../suites/failover.js'
import { describeFreshReads } from '../suites/fresh-reads.js'

/** What clients get while replicas and nodes sleep, stand still and die. */
let cluster: TestCluster
beforeAll(async () => {
  const port = (await findPortRanges(1, 3))[0]?.start ?? 0
  cluster = await startTestCluster({
    sets: ['http.processes=1', 'database.hibernation_timeout=1h'],
    launcher: (index) => ['env', `DBCLUSTER_HTTP__LISTEN=127.0.0.1:${port + index}`],
  })
})
afterAll(() => cluster?.stop())

const the = (): TestCluster => cluster

describeCycles(the)
describeFreshReads(the)
describeFailover(the)
