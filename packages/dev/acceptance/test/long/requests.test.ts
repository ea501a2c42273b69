import { ofAnySize, startTestCluster, type TestCluster } from '@dbcluster/testkit'
import { afterAll, beforeAll } from '@jest/globals'
import { describeBadInput } from '../suites/bad-input.js'
import { describeCounts } from '../suites/counts.js'
import { describeForbiddenSql } from '../suites/forbidden-sql.js'
import { describeHostileCorpus } from '../suites/hostile-corpus.js'
import { describeOrms } from '../suites/orms.js'
import { describeReplayedOrmSql } from '../suites/replayed-orm-sql.js'
import { describeTenants } from '../suites/tenants.js'
import { describeValues } from '../suites/values.js'

/** What requests of each API and ORM get, good ones and bad ones. */
let cluster: TestCluster
beforeAll(async () => {
  cluster = await startTestCluster(
    ofAnySize({
      sets: ['http.listen=127.0.0.1:0', 'http.processes=1'],
      keys: { other: { app: 'other', scope: 'admin' }, reader: { app: 'demo', scope: 'read' } },
    }),
  )
})
afterAll(() => cluster?.stop())

const the = (): TestCluster => cluster

// First, because a process that is large already would not have to grow.
describeTenants(the)
describeValues(the)
describeCounts(the)
describeForbiddenSql(the)
describeHostileCorpus(the)
describeOrms(the)
describeReplayedOrmSql(the)
describeBadInput(the)
