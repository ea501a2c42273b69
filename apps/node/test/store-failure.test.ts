import { expect, test } from '@jest/globals'
import { createLocalNetwork } from './support/local-network.js'

test('a node that cannot write its metadata sends its callers to another node, and names no path', async () => {
  const network = await createLocalNetwork({ replicationFactor: 1 })
  try {
    const { coordinator, dataDir, fillDisk } = await network.start('NodeA')
    fillDisk()
    // The first request meets the failure, and the second arrives after it.
    for (const name of ['app_a', 'app_b']) {
      const error = await coordinator.ask({ kind: 'ensure', name: name }).catch((thrown: unknown) => thrown)
      expect(error).toMatchObject({ code: 'SHUTTING_DOWN', message: expect.not.stringContaining(dataDir) })
    }
  } finally {
    await network.stop()
  }
})
