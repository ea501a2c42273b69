import { mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from '@jest/globals'
import { DirectoryStore } from '../src/store/directory-store.js'
import { DAY_MS, HOUR_MS, NETWORK, signal } from './support/backup-node.js'
import { HistoryNetwork } from './support/model/history-network.js'

const directory = mkdtempSync(join(tmpdir(), 'dbcluster-history-store-'))
const net = new HistoryNetwork(new DirectoryStore(directory))
afterAll(() => {
  for (const path of [directory, net.folder]) rmSync(path, { recursive: true })
})

const folders = (): readonly number[] =>
  readdirSync(join(directory, 'history'), { recursive: true, encoding: 'utf8' })
    .flatMap((path) => /\/(\d{12})$/.exec(path)?.[1] ?? [])
    .map(Number)
    .sort((a, b) => a - b)

test('a history over several folders is restored, and leaves no empty folder when it expires', async () => {
  const moments: { readonly content: number; readonly atMs: number }[] = []
  for (let round = 0; round < 3; round += 1) {
    moments.push({ content: net.write(), atMs: net.nowMs })
    net.read(12_000)
    await net.tick()
  }
  for (const { content, atMs } of moments) expect(await net.restore(atMs)).toMatchObject({ content })
  await net.tick(HOUR_MS)
  expect(readdirSync(join(directory, 'packs', NETWORK))).toEqual([])
  expect(folders()).toEqual([0, 10_000, 20_000])
  for (const { content, atMs } of moments) expect(await net.restore(atMs)).toMatchObject({ content })
  await net.tick(DAY_MS)
  net.nowMs += 8 * DAY_MS
  await net.node().deleteExpired(signal)
  expect(folders()).toEqual([])
  expect(await net.restore()).toMatchObject({ content: net.database().contentAt() })
})
