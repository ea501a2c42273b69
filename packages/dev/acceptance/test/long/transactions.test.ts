import { PLAYS_ALL, REPEAT, startTestCluster, type TestCluster } from '@dbcluster/testkit'
import { afterAll, beforeAll } from '@jest/globals'
import { describeLibsql, LIBSQL_KEYS } from '../suites/libsql.js'
import { describeSqlCases } from '../suites/sql-cases.js'
import { describeSqlPage } from '../suites/sql-page.js'
import { testTransactionModel } from '../suites/transaction-model.js'

/** What transactions and single statements give on three nodes. */
let cluster: TestCluster
beforeAll(async () => {
  cluster = await startTestCluster({ sets: ['http.listen=127.0.0.1:0', 'http.processes=1'], keys: LIBSQL_KEYS })
})
afterAll(() => cluster?.stop())

const the = (): TestCluster => cluster

describeSqlPage(the)
describeSqlCases(the)
describeLibsql(the)
testTransactionModel(the, {
  rounds: REPEAT,
  ...(PLAYS_ALL ? { seeds: 20, databases: 4 } : { seeds: 10, databases: 2 }),
})
