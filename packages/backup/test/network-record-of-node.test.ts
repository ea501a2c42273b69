import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from '@jest/globals'
import { createNodeBackups, type NodeBackupsComponents } from '../src/index.js'
import { NetworkCatalog } from '../src/network/network-catalog.js'
import { HOUR_MS, KEEP_MS, logger, NETWORK, signal } from './support/backup-node.js'

const dataDir = mkdtempSync(join(tmpdir(), 'dbcluster-record-'))
afterAll(() => rmSync(dataDir, { recursive: true }))

test('the second node stores the record at once when the first is down, with the databases that were replaced', async () => {
  const none = () => []
  const decree = { generation: 3, replicationFactor: 1, foreignKeys: true, replicas: [] }
  const databases = () => [
    { name: 'app_reused', decree, replicas: {} },
    { name: 'app_restored', decree: { ...decree, origin: 1 }, replicas: {} },
  ]
  const roster = { networkId: NETWORK, members: [{ peerId: 'a' }, { peerId: 'b' }] }
  let isFirstUp = true
  const components = {
    coordinator: { roster, databases, nodes: none, keys: none },
    removedReplicas: { list: none },
    isUp: () => isFirstUp,
    peerId: 'b',
    logger,
  }
  mkdirSync(join(dataDir, 'store'))
  const init = { dataDir, store: { directory: join(dataDir, 'store') }, intervalMs: HOUR_MS, keepMs: KEEP_MS }
  const backups = await createNodeBackups(init, components as unknown as NodeBackupsComponents)
  const catalog = new NetworkCatalog(backups.catalog().store)
  const stored = async () => {
    await backups.backUpDue()
    return Promise.all((await catalog.list(NETWORK, signal)).map((saved) => catalog.read(saved, signal)))
  }
  expect(await stored()).toEqual([])
  isFirstUp = false
  expect((await stored()).map(({ replaced }) => replaced)).toEqual([{ app_restored: 3 }])
})
