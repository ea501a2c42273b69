import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals'
import { type Backups, createNodeBackups, forgetStore } from '../src/index.js'
import { DATABASE, HOUR_MS, KEEP_MS, logger, NETWORK, nodeComponentsOf, signal } from './support/backup-node.js'

let folder: string
/** The members of the network, each with the store that it has announced. */
const announced = new Map<string, string | undefined>()
const at = (name: string): string => join(folder, name)
/** Nodes reach their store through the link `mnt`. */
const mount = (name: string): void => {
  mkdirSync(at(name), { recursive: true })
  rmSync(at('mnt'), { force: true })
  symlinkSync(at(name), at('mnt'))
}
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'dbcluster-identity-'))
  mount('share')
  announced.clear()
})
afterEach(() => {
  jest.useRealTimers()
  rmSync(folder, { recursive: true })
})

/** The backups of a node without databases. It stores the record of its network. */
const open = ({ node = 'a', store = 'mnt' } = {}): Promise<Backups> => {
  mkdirSync(at(node), { recursive: true })
  const none = () => []
  announced.set(node, undefined)
  const nodes = () => [...announced].map(([peerId, backupStore]) => ({ peerId, info: { value: { backupStore } } }))
  const announceStore = (id: string | undefined) => announced.set(node, id)
  const roster = { networkId: 'b'.repeat(32), members: nodes() }
  const coordinator = { roster, databases: none, nodes, keys: none, announceStore }
  const components = { coordinator, logger, peerId: node, removedReplicas: { list: none } }
  const init = { dataDir: at(node), store: { directory: at(store) }, intervalMs: HOUR_MS, keepMs: KEEP_MS }
  return createNodeBackups(init, nodeComponentsOf(components))
}
const write = (backups: Backups) => backups.networks.backUp(signal)
const WRONG = { code: 'BACKUP_STORE_FAILED', message: expect.stringContaining('is not the backup store') }

test('a node neither writes to an empty mount point nor believes it, also after a restart', async () => {
  const running = await open()
  await write(running)
  mount('empty')
  const restarted = await open()
  for (const backups of [running, restarted]) {
    await expect(write(backups)).rejects.toMatchObject(WRONG)
    await expect(backups.list(DATABASE, signal)).rejects.toMatchObject(WRONG)
    expect(backups.status().store?.isWrong).toBe(true)
  }
  expect(readdirSync(at('empty'))).toEqual([])
  mount('share')
  await write(restarted)
  expect(restarted.status().store?.isWrong).toBe(false)
})

test('nodes that begin together report the same store, and one with a directory of its own does not', async () => {
  mkdirSync(at('own'))
  const nodes = await Promise.all([open(), open({ node: 'b' }), open({ node: 'c', store: 'own' })])
  await write(nodes[2])
  for (const _ of [1, 2]) await Promise.all(nodes.map(write))
  const [a, b, c] = nodes.map((backups) => backups.status().store?.ids)
  expect(a).toEqual(b)
  expect(c).toHaveLength(1)
  expect(a).not.toContain(c?.[0])
})

test('the store of an earlier release can be read without a write, and gets its identity at the first one', async () => {
  cpSync(new URL('fixtures/store-0.1.0', import.meta.url), at('share'), { recursive: true })
  const backups = await open()
  expect(await backups.networks.find(undefined, signal)).toMatchObject({ network: NETWORK })
  expect(readdirSync(at('share'))).not.toContain('identity')
  await backups.failing(signal)
  expect(readdirSync(at('share'))).toContain('identity')
  expect(await backups.listOf(NETWORK, DATABASE, signal)).toHaveLength(4)
})

test('a copy of the store, and another configured directory, are taken', async () => {
  await write(await open())
  cpSync(at('share'), at('copy'), { recursive: true })
  mount('copy')
  await write(await open())
  mkdirSync(at('new'))
  await write(await open({ store: 'new' }))
  expect(readdirSync(at('new'))).toContain('networks')
})

test.each([
  ['the share is mounted', async () => mount('share')],
  ['an operator accepts it', () => forgetStore(at('c'))],
])('a new node leaves an empty directory alone if other nodes share a store, until %s', async (_, mend) => {
  for (const node of ['a', 'b']) await write(await open({ node }))
  mount('empty')
  const backups = await open({ node: 'c' })
  await expect(backups.list(DATABASE, signal)).rejects.toMatchObject(WRONG)
  await expect(write(backups)).rejects.toMatchObject(WRONG)
  expect(readdirSync(at('empty'))).toEqual([])
  await mend()
  await write(backups)
})

test('a new node marks no store before it has the records of the members', async () => {
  await open()
  const backups = await open({ node: 'b' })
  announced.delete('a')
  await expect(write(backups)).rejects.toMatchObject({ code: 'BACKUP_STORE_FAILED' })
  expect(readdirSync(at('share'))).toEqual([])
})

test('each node may have a directory of its own', async () => {
  for (const node of ['a', 'b', 'c']) {
    mount(`of-${node}`)
    await write(await open({ node }))
  }
  expect(new Set(announced.values()).size).toBe(3)
})

test('a damaged memory of the store accepts none', async () => {
  await write(await open())
  writeFileSync(at('a/backup-store.json'), '{')
  await expect(write(await open())).rejects.toThrow('backup-store.json cannot be read')
})

test('a running node fills the store that an operator accepts', async () => {
  jest.useFakeTimers({ doNotFake: ['setImmediate', 'nextTick'] })
  const backups = await open()
  await backups.backUpDue()
  mount('new')
  await expect(write(backups)).rejects.toMatchObject(WRONG)
  expect([await forgetStore(at('a')), await forgetStore(at('a'))]).toEqual([true, false])
  await backups.start()
  // This ends the pause after the last backup, and runs no timer.
  jest.setSystemTime(Date.now() + HOUR_MS)
  while (!readdirSync(at('new')).includes('networks')) {
    await jest.advanceTimersByTimeAsync(0)
    await backups.backUpDue()
  }
  await backups.stop()
  expect(backups.status().store?.isWrong).toBe(false)
})

test('the systemd unit waits for remote file systems', () => {
  const unit = readFileSync(new URL('../../../apps/node/dbcluster-node.service', import.meta.url), 'utf8')
  expect(unit).toMatch(/^Wants=.*remote-fs\.target/m)
  expect(unit).toMatch(/^After=.*remote-fs\.target/m)
})
