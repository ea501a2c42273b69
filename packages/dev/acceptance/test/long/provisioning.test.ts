import { startTestCluster, type TestCluster } from '@dbcluster/testkit'
import { afterAll, beforeAll } from '@jest/globals'
import { describeMigrateCommand } from '../suites/migrate-command.js'
import { describeSignUps, SIGN_UP_SETS } from '../suites/sign-up.js'

let cluster: TestCluster

beforeAll(async () => {
  cluster = await startTestCluster({ sets: SIGN_UP_SETS, keys: { writer: { app: 'demo', scope: 'write' } } })
})
afterAll(() => cluster?.stop())

describeMigrateCommand(() => cluster)
describeSignUps(() => cluster)
