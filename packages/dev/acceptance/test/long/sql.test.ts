import { startTestCluster, type TestCluster } from '@dbcluster/testkit'
import { afterAll, beforeAll } from '@jest/globals'
import { describeSqlCases } from '../suites/sql-cases.js'
import { describeSqlPage } from '../suites/sql-page.js'

let cluster: TestCluster
beforeAll(async () => {
  cluster = await startTestCluster({ gateway: false, sets: ['http.listen=127.0.0.1:0', 'http.processes=1'] })
})
afterAll(() => cluster?.stop())

const the = (): TestCluster => cluster

describeSqlPage(the)
describeSqlCases(the)
