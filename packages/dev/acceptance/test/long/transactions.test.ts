import { REPEAT, startTestCluster, type TestCluster } from '@dbcluster/testkit'
import { afterAll, beforeAll } from '@jest/globals'
import { testTransactionModel } from '../suites/transaction-model.js'

let cluster: TestCluster
beforeAll(async () => {
  cluster = await startTestCluster({ sets: ['http.listen=127.0.0.1:0', 'http.processes=1'] })
})
afterAll(() => cluster?.stop())

testTransactionModel(() => cluster, { rounds: REPEAT, seeds: 20, databases: 4 })
