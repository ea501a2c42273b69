/** The fixtures are data directories that the earlier releases wrote. `long/stored-data.test.ts` makes them. */
import { test } from '@jest/globals'
import { expectData, FORMATS, loadFixture } from './suites/stored-data.js'
import { createStoredNetwork } from './support/stored-network.js'

test.concurrent.each([...FORMATS])(
  'a data directory of format $format opens whole, and takes writes',
  async ({ format }) => {
    const network = await createStoredNetwork(1)
    try {
      for (const { dataDir } of network.nodes) loadFixture(dataDir, format)
      await expectData(await network.start(), format)
    } finally {
      await network.dispose()
    }
  },
)
