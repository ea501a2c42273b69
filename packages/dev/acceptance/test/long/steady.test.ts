import { startTestCluster, type TestCluster } from '@dbcluster/testkit'
import { afterAll, beforeAll } from '@jest/globals'
import { describeBadInput } from '../suites/bad-input.js'
import { describeCounts } from '../suites/counts.js'
import { describeManyCreations } from '../suites/creation.js'
import { describeForbiddenSql } from '../suites/forbidden-sql.js'
import { describeHostileCorpus } from '../suites/hostile-corpus.js'
import { describeOrms } from '../suites/orms.js'
import { describeReplayedOrmSql } from '../suites/replayed-orm-sql.js'
import { describeValues } from '../suites/values.js'
import { describeValuesModel } from '../suites/values-model.js'
import { REPEAT } from '../support/repeat.js'

/** Three nodes and a gateway that nothing happens to; `../steady.test.ts` has the rest. */
let cluster: TestCluster
beforeAll(async () => {
  cluster = await startTestCluster({
    sets: ['http.listen=127.0.0.1:0', 'http.processes=1'],
    keys: { other: { app: 'other', scope: 'admin' } },
  })
})
afterAll(() => cluster?.stop())

const the = (): TestCluster => cluster

// Early, while little else runs: it starts more processes at once than all others.
describeManyCreations(the)
describeValues(the)
describeValuesModel(the, { rounds: REPEAT, seedsPerRound: 40 })
describeCounts(the)
describeForbiddenSql(the)
describeHostileCorpus(the)
describeOrms(the)
describeReplayedOrmSql(the)
describeBadInput(the)
