import { startTestCluster, type TestCluster } from '@dbcluster/testkit'
import { afterAll, beforeAll } from '@jest/globals'
import { BALANCER_SETS, describeBalancer } from '../suites/balancer.js'
import { describeReplacement } from '../suites/replacement.js'

/** Replicas move between four nodes: for the balance, on demand, and after a death. */
let cluster: TestCluster
beforeAll(async () => {
  // A machine that is busy must not look like one that is dead.
  const sets = ['database.hibernation_timeout=0', 'discovery.health_check_interval=3s', 'log.level=info']
  cluster = await startTestCluster({ nodes: 4, gateway: false, sets: [...sets, ...BALANCER_SETS] })
})
afterAll(() => cluster?.stop())

const the = (): TestCluster => cluster

describeBalancer(the)
describeReplacement(the)
