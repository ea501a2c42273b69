import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from '@jest/globals'
import { createNodeBackups } from '../src/index.js'
import {
  aboutOf,
  DATABASE,
  HOUR_MS,
  KEEP_MS,
  logger,
  NETWORK,
  nodeComponentsOf,
  signal,
  writeContent,
} from './support/backup-node.js'

const dataDir = mkdtempSync(join(tmpdir(), 'dbcluster-ended-'))
afterAll(() => rmSync(dataDir, { recursive: true }))

test('the last backup of a replaced database has its own foreign keys, and the settings that its node has missed', async () => {
  const none = () => []
  const decree = { generation: 2, clusterId: 'd'.repeat(32), replicationFactor: 1, foreignKeys: true, rqliteMajor: 8 }
  const ended = { name: DATABASE, clusterId: 'c'.repeat(32), generation: 1, foreignKeys: false }
  const roster = { networkId: NETWORK, members: [{ peerId: 'a' }] }
  const components = {
    coordinator: { roster, record: () => ({ name: DATABASE, decree }), databases: none, nodes: none, keys: none },
    removedReplicas: {
      list: () => [{ ...ended, rank: 0, removedAtMs: Date.now() - HOUR_MS, bytes: 4_096 }],
      verify: async () => true,
    },
    copies: {
      copyDatabase: (_: string, to: string) => writeFileSync(to, Buffer.alloc(4_096, 1)),
      checkCopy: async () => {},
    },
    checkRoom: async () => {},
    peerId: 'a',
    logger,
  }
  for (const folder of ['store', 'backups']) mkdirSync(join(dataDir, folder))
  const init = { dataDir, store: { directory: join(dataDir, 'store') }, intervalMs: HOUR_MS, keepMs: KEEP_MS }
  const backups = await createNodeBackups(init, nodeComponentsOf(components))
  const [file, settings] = [join(dataDir, 'earlier'), { 'labels.plan': 'pro' }]
  writeContent(file, 1)
  const about = { ...aboutOf(1), cluster_id: ended.clusterId, settings }
  await backups.catalog().save({ file, about, takenAtMs: Date.now() - 2 * HOUR_MS }, signal)
  await backups.backUpDue()
  const records = (await backups.list(DATABASE, signal)).map((backup) => backups.catalog().read(backup, signal))
  expect(await Promise.all(records)).toMatchObject([about, { generation: 1, foreign_keys: false, settings }])
})
