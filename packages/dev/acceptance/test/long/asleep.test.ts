import { startTestCluster, type TestCluster } from '@dbcluster/testkit'
import { afterAll, beforeAll, beforeEach, describe } from '@jest/globals'
import { describeKilledInBetween } from '../suites/killed-in-between.js'
import { describeManyWakes } from '../suites/many-wakes.js'
import { describeReadsAsleep } from '../suites/reads-asleep.js'
import { describeSleepOnDemand } from '../suites/sleep-on-demand.js'
import { describeStolenPorts } from '../suites/stolen-ports.js'
import { describeStores } from '../suites/stores.js'
import { describeVerifiedReads } from '../suites/verified-reads.js'
import { deleteAll } from '../support/rows.js'

/** Three nodes and a gateway whose databases sleep when they are told to. */
let cluster: TestCluster
beforeAll(async () => {
  cluster = await startTestCluster({
    sets: ['database.hibernation_timeout=0', 'http.listen=127.0.0.1:0', 'http.processes=2'],
  })
})
afterAll(() => cluster?.stop())

const the = (): TestCluster => cluster

describeReadsAsleep(the)
describeVerifiedReads(the)

describe('without other databases', () => {
  beforeEach(() => deleteAll(cluster))
  describeSleepOnDemand(the)
  describeStolenPorts(the)
  describeKilledInBetween(the)
  describeManyWakes(the)
})

describe('at the end', () => {
  beforeAll(() => deleteAll(cluster))
  describeStores(the)
})
