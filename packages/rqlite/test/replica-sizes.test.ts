import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals'
import { ReplicaSizes } from '../src/index.js'

let dataDir = ''
beforeEach(() => {
  jest.useFakeTimers({ doNotFake: ['nextTick', 'setImmediate'] })
  dataDir = mkdtempSync(join(tmpdir(), 'dbcluster-sizes-'))
})
afterEach(() => {
  jest.useRealTimers()
  rmSync(dataDir, { recursive: true, force: true })
})

test('counts every file of a replica, and measures again after 10 s', async () => {
  const sizes = new ReplicaSizes(dataDir)
  const snapshots = join(dataDir, 'app_users', 'rqlite', 'wsnapshots')
  mkdirSync(snapshots, { recursive: true })
  writeFileSync(join(dataDir, 'app_users', 'rqlite', 'db.sqlite'), Buffer.alloc(100_000, 1))
  const before = await sizes.of('app_users')
  expect(before).toBeGreaterThanOrEqual(100_000)
  writeFileSync(join(snapshots, 'data.db'), Buffer.alloc(200_000, 1))
  expect(await sizes.of('app_users')).toBe(before)
  jest.advanceTimersByTime(10_000)
  expect(await sizes.of('app_users')).toBeGreaterThanOrEqual(before + 200_000)
})

test('a replica that is not here takes nothing', async () => {
  expect(await new ReplicaSizes(dataDir).of('app_users')).toBe(0)
})

test('a sleeping replica is measured once in each sleep', async () => {
  const sizes = new ReplicaSizes(dataDir)
  const file = join(dataDir, 'app_users', 'rqlite', 'db.sqlite')
  mkdirSync(join(file, '..'), { recursive: true })
  writeFileSync(file, Buffer.alloc(4_096))
  expect(await sizes.dataOf('app_users', 'first')).toBe(4_096)
  writeFileSync(file, Buffer.alloc(8_192))
  jest.advanceTimersByTime(60_000)
  expect(await sizes.dataOf('app_users', 'first')).toBe(4_096)
  expect(await sizes.dataOf('app_users', 'second')).toBe(8_192)
})
