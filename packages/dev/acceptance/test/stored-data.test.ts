/** The fixtures are data directories and backup stores that the earlier releases wrote. `long/stored-data.test.ts` makes them. */
import { test } from '@jest/globals'
import { COPIED, ENCRYPTED, expectData, FORMATS, loadFixture } from './suites/stored-data.js'
import { expectFeatures } from './suites/stored-features.js'
import { expectHistories } from './suites/stored-history.js'
import { expectLives } from './suites/stored-lives.js'
import { expectCopied, expectSleepers } from './suites/stored-sleepers.js'
import { createStoredNetwork } from './support/stored-network.js'

test.each([...FORMATS])('a data directory of format $format opens whole, and takes writes', async ({ format }) => {
  const network = await createStoredNetwork(1, { hasStore: format >= 3 })
  try {
    loadFixture(network, format)
    await expectData(await network.start(), format)
    if (format >= 3) await expectHistories(network.access)
    if (format >= 4) await expectFeatures(network.access)
    if (format >= 5) await expectSleepers(network)
    if (format >= 6) await expectLives(network)
  } finally {
    await network.dispose()
  }
})

test('an encrypted store opens with its key, and gives each moment', async () => {
  const network = await createStoredNetwork(1, { hasStore: true, isEncrypted: true })
  try {
    loadFixture(network, ENCRYPTED.format, ENCRYPTED.variant)
    await network.start()
    await expectHistories(network.access)
  } finally {
    await network.dispose()
  }
})

test('replicas that were copied in their sleep wake with their new voters', async () => {
  const network = await createStoredNetwork(COPIED.nodes)
  try {
    loadFixture(network, COPIED.format, COPIED.variant)
    await expectCopied(network, await network.start())
  } finally {
    await network.dispose()
  }
})
