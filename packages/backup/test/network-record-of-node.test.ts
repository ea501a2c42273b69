import { EventEmitter } from 'node:events'
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { isDeepStrictEqual } from 'node:util'
import type { KeyGrant, KeyRecord } from '@dbcluster/protocol'
import { afterAll, expect, test } from '@jest/globals'
import { createNodeBackups } from '../src/index.js'
import { NetworkCatalog } from '../src/network/network-catalog.js'
import { HOUR_MS, KEEP_MS, logger, NETWORK, nodeComponentsOf, signal } from './support/backup-node.js'

const HASH = `sha256:${'0'.repeat(64)}`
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
    coordinator: { roster, databases, nodes: () => [{ peerId: 'a', info: { value: {} } }] },
    removedReplicas: { list: none },
    isUp: () => isFirstUp,
    peerId: 'b',
    logger,
  }
  mkdirSync(join(dataDir, 'store'))
  const init = { dataDir, store: { directory: join(dataDir, 'store') }, intervalMs: HOUR_MS, keepMs: KEEP_MS }
  const backups = await createNodeBackups(init, nodeComponentsOf(components))
  const catalog = new NetworkCatalog(backups.catalog().store)
  const stored = async () => {
    await backups.backUpDue()
    return Promise.all((await catalog.list(NETWORK, signal)).map((saved) => catalog.read(saved, signal)))
  }
  expect(await stored()).toEqual([])
  isFirstUp = false
  expect((await stored()).map(({ replaced }) => replaced)).toEqual([{ app_restored: 3 }])
})

test('a revocation and a deletion are in the store at once, and outlast a restart of their node', async () => {
  const grant = { app: 'app', scope: 'read', mayCreate: false, createdAtMs: 1, createdBy: 'x' } as const
  const key = { kind: 'key', id: 'k'.repeat(16), revoked: false, clock: {}, grant: { ...grant, hash: HASH } }
  const decree = { generation: 1, replicationFactor: 1, foreignKeys: true, replicas: [] }
  const records = ['app_gone', 'app_kept'].map((name) => ({ kind: 'database', name, decree, replicas: {} }))
  const directory = mkdtempSync(join(dataDir, 'recent-'))
  const start = async (networkId: string) => {
    const changes = new EventEmitter()
    const coordinator = {
      roster: { networkId, members: [{ peerId: 'a' }] },
      ...{ databases: () => records, record: () => undefined, nodes: () => [], keys: () => [key] },
      onChanged: (listener: () => void) => changes.on('change', listener),
    }
    const components = { coordinator, removedReplicas: { list: () => [] }, peerId: 'a', logger }
    const init = { dataDir, store: { directory }, intervalMs: HOUR_MS, keepMs: KEEP_MS }
    const backups = await createNodeBackups(init, nodeComponentsOf(components))
    return { backups, change: (record: object) => changes.emit('change', { type: 'recordChanged', record }) }
  }
  const { backups: rebuilt } = await start('c'.repeat(32))
  const untilFound = async (revoked: boolean, names: readonly string[]): Promise<void> => {
    const found = async () => {
      const { keys, databases } = (await rebuilt.networks.find(NETWORK, signal)).content
      return [keys[0]?.revoked, databases.map(({ name }) => name)]
    }
    const untilMs = performance.now() + 3_000
    while (!isDeepStrictEqual(await found(), [revoked, names]) && performance.now() < untilMs) await pause(10)
    expect(await found()).toEqual([revoked, names])
  }
  const first = await start(NETWORK)
  await first.backups.backUpDue()
  first.change({ ...key, revoked: true })
  await untilFound(true, ['app_gone', 'app_kept'])
  await first.backups.stop()
  const second = await start(NETWORK)
  second.change({ ...records[0], established: true, deleted: true })
  await untilFound(true, ['app_kept'])
  // A later record lists the name again.
  records.reverse()
  await second.backups.networks.backUp(signal)
  await untilFound(true, ['app_gone', 'app_kept'])
  await second.backups.stop()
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
    const backups = await createNodeBackups(init, nodeComponentsOf(components))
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
