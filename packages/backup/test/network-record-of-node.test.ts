import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { KeyGrant, KeyRecord } from '@dbcluster/protocol'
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

test('a node that starts takes from its keys what the record in the store has taken from them', async () => {
  const keyOf = (id: string, more: Partial<KeyGrant> = {}, revoked = false): KeyRecord => {
    const about = { app: 'app', scope: 'read', mayCreate: false, createdAtMs: 1, createdBy: 'x' } as const
    return { kind: 'key', id, revoked, clock: {}, grant: { ...about, hash: `sha256:${'0'.repeat(64)}`, ...more } }
  }
  const reuse = (round: number, createdAtMs: number) => {
    return { reuse: { round, id: `k${createdAtMs}` }, createdAtMs, hash: `sha256:${String(createdAtMs).repeat(64)}` }
  }
  const changes: object[] = []
  const start = async (keys: readonly KeyRecord[]) => {
    const none = () => []
    const coordinator = {
      roster: { networkId: 'b'.repeat(32), members: [{ peerId: 'a' }] },
      ...{ databases: none, nodes: none, keys: () => keys },
      ask: async ({ kind: _, ...change }: { readonly kind: string }) => changes.push(change),
    }
    const components = { coordinator, removedReplicas: { list: none }, peerId: 'a', logger }
    mkdirSync(join(dataDir, 'keys'), { recursive: true })
    const init = { dataDir, store: { directory: join(dataDir, 'keys') }, intervalMs: HOUR_MS, keepMs: KEEP_MS }
    const backups = await createNodeBackups(init, components as unknown as NodeBackupsComponents)
    await backups.start()
    return backups
  }
  const abandoned = await start([
    keyOf('kept'),
    keyOf('revoked', {}, true),
    { kind: 'key', id: 'configured', revoked: true, clock: {} },
    { ...keyOf('narrowed', { databases: ['a', 'b'] }), without: ['b'] },
    keyOf('reused', reuse(1, 2)),
    { ...keyOf('reusedTwice', reuse(2, 2)), revoked: true },
  ])
  await abandoned.backUpDue()
  await abandoned.stop()
  const returned = ['kept', 'revoked', 'reused'].map((id) => keyOf(id))
  const next = await start([
    ...returned,
    keyOf('narrowed', { databases: ['a', 'b'] }),
    keyOf('reusedTwice', reuse(1, 3)),
  ])
  await next.stop()
  expect(changes).toEqual([{ id: 'revoked' }, { id: 'configured' }, { id: 'narrowed', without: 'b' }, { id: 'reused' }])
})
