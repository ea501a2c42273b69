import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createLogger, generateSecret, keysOfSecret, loadOrCreateKeys } from '@dbcluster/runtime'
import { afterEach, beforeEach, expect, test } from '@jest/globals'
import { readNodeAccess } from '../src/connection/data-directory.js'

let dataDir: string
beforeEach(() => {
  dataDir = mkdtempSync(join(tmpdir(), 'dbcluster-access-'))
})
afterEach(() => {
  delete process.env.DBCLUSTER_NETWORK__SECRET
  rmSync(dataDir, { recursive: true })
})

test.each([
  ['from the paths that the node has announced', 'secrets'],
  ['from the usual folder if the announced paths exist only in the node’s container', 'keys'],
])('a command reads the keys %s', async (_, folder) => {
  mkdirSync(join(dataDir, folder), { mode: 0o700 })
  const { networkKey } = await loadOrCreateKeys({
    networkKeyFile: join(dataDir, folder, 'network.key'),
    clusterKeyFile: join(dataDir, folder, 'cluster.key'),
    bootstrapPeers: [],
    firstStart: true,
    logger: createLogger({ level: 'error' }),
  })
  const announcement = {
    network_key_file: join(dataDir, 'secrets', 'network.key'),
    cluster_key_file: join(dataDir, 'secrets', 'cluster.key'),
  }
  writeFileSync(join(dataDir, 'node.json'), JSON.stringify(announcement))
  // That of another network.
  process.env.DBCLUSTER_NETWORK__SECRET = generateSecret()
  expect([...(await readNodeAccess(dataDir)).networkKey]).toEqual([...networkKey])
})

test('a command takes the secret of a node from the environment, and says so if it is not there', async () => {
  writeFileSync(join(dataDir, 'node.json'), JSON.stringify({ has_secret: true }))
  const missing = { code: 'KEY_MISSING', hint: expect.stringContaining('DBCLUSTER_NETWORK__SECRET') }
  await expect(readNodeAccess(dataDir)).rejects.toMatchObject(missing)
  const secret = generateSecret()
  process.env.DBCLUSTER_NETWORK__SECRET = secret
  expect((await readNodeAccess(dataDir)).networkKey).toEqual(keysOfSecret(secret, 'it').networkKey)
})
