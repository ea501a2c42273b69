import { REPEAT, startTestCluster, type TestCluster } from '@dbcluster/testkit'
import { afterAll, beforeAll } from '@jest/globals'
import { describeManyCreations } from '../suites/creation.js'
import { describeNarrowTokens } from '../suites/narrow-tokens.js'
import { describeValuesModel } from '../suites/values-model.js'

/** Three nodes and a gateway that nothing happens to; `../steady.test.ts` has the rest. */
let cluster: TestCluster
beforeAll(async () => {
  cluster = await startTestCluster({
    sets: ['http.listen=127.0.0.1:0', 'http.processes=2'],
  })
})
afterAll(() => cluster?.stop())

const the = (): TestCluster => cluster

// Early, while little else runs: it starts more processes at once than all others.
describeManyCreations(the)
describeNarrowTokens(the)
describeValuesModel(the, { rounds: REPEAT, seedsPerRound: 20 })
