/** With DBCLUSTER_WRITE_FIXTURES=1, this runs one node instead of three, and writes the fixtures of `../stored-data.test.ts`. */
import { earlierRelease } from '@dbcluster/testkit'
import { test } from '@jest/globals'
import { expectData, FORMATS, saveFixture, writeData } from '../suites/stored-data.js'
import { expectHistories, writeHistories } from '../suites/stored-history.js'
import { inTurn } from '../support/repeat.js'
import { createStoredNetwork } from '../support/stored-network.js'

const writesFixtures = process.env.DBCLUSTER_WRITE_FIXTURES === '1'

// The fixtures of all formats open in each run.
test.each(writesFixtures ? [...FORMATS] : inTurn(FORMATS))(
  'nodes of $commit are killed, and today’s open all that they wrote',
  async ({ format, commit }) => {
    const release = await earlierRelease(commit)
    const network = await createStoredNetwork(writesFixtures ? 1 : 3, { hasStore: format >= 3 })
    try {
      await writeData(await network.start(release), format)
      if (format >= 3) await writeHistories(network.access)
      await network.kill()
      if (writesFixtures) saveFixture(network, format)
      await expectData(await network.start(), format)
      if (format >= 3) await expectHistories(network.access)
    } finally {
      await network.dispose()
    }
  },
)
