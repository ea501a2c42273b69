/** The fixtures are data directories and backup stores that the earlier releases wrote. `long/stored-data.test.ts` makes them. */
import { test } from '@jest/globals'
import { expectData, FORMATS, loadFixture } from './suites/stored-data.js'
import { expectHistories } from './suites/stored-history.js'
import { createStoredNetwork } from './support/stored-network.js'

test.concurrent.each([...FORMATS])(
  'a data directory of format $format opens whole, and takes writes',
  async ({ format }) => {
    const network = await createStoredNetwork(1, { hasStore: format >= 3 })
    try {
      loadFixture(network, format)
      await expectData(await network.start(), format)
      if (format >= 3) await expectHistories(network.access)
    } finally {
      await network.dispose()
    }
  },
)
