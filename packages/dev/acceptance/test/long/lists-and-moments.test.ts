import { ofAnySize, startTestCluster, type TestCluster } from '@dbcluster/testkit'
import { afterAll, beforeAll } from '@jest/globals'
import { describeHistoryCommands } from '../suites/history-commands.js'
import { describeLists, LIST_KEYS } from '../suites/lists.js'
import { describeMoments } from '../suites/moments.js'
import { createSwitchedStore } from '../support/history/switched-store.js'

const store = await createSwitchedStore()
let cluster: TestCluster

beforeAll(async () => {
  const sets = [store.set, 'backup.merge_interval=1s', 'database.hibernation_timeout=1h']
  cluster = await startTestCluster(ofAnySize({ sets, keys: LIST_KEYS }))
})
afterAll(async () => {
  await cluster?.stop()
  await store.remove()
})

describeLists(() => cluster)
describeHistoryCommands(() => cluster)
describeMoments(() => cluster, store)
