import { readFileSync } from 'node:fs'
import { describe, expect, test } from '@jest/globals'
import { NetworkBackups } from '../src/network/network-backups.js'
import { DATABASE, NETWORK, signal } from './support/backup-node.js'
import { useHistoryWorld } from './support/history-world.js'

/** The code of that release wrote the store, in its own model of a network: a write, a purge, and three more writes. */
interface Fixture {
  readonly nowMs: number
  /** What the database held after each of the three writes. */
  readonly moments: readonly { readonly atMs: number; readonly content: number }[]
  /** By key, in base64. */
  readonly entries: Readonly<Record<string, string>>
}

const world = useHistoryWorld()

describe.each(['0.3.0', '0.4.0', '0.5.0', '0.6.0'])('the store of release %s', (release) => {
  const fixture: Fixture = JSON.parse(
    readFileSync(new URL(`fixtures/history-${release}.json`, import.meta.url), 'utf8'),
  )
  const load = (): void => {
    for (const [key, content] of Object.entries(fixture.entries))
      world.store.entries.set(key, Buffer.from(content, 'base64'))
    world.net.nowMs = fixture.nowMs
  }

  test('restores each moment, and is not changed by that', async () => {
    load()
    for (const { atMs, content } of fixture.moments) expect(await world.restored(atMs)).toBe(content)
    const entries = [...world.store.entries].map(([key, bytes]) => [key, Buffer.from(bytes).toString('base64')])
    expect(Object.fromEntries(entries)).toEqual(fixture.entries)
  })

  test('has an intact image, the mark of its purge, and the record of its network', async () => {
    load()
    const catalog = world.net.node().catalog()
    expect((await catalog.listing(DATABASE, signal)).purges).toHaveLength(1)
    const { backup, record } = (await catalog.latest({ database: DATABASE, generation: 1 }, signal)) ?? {}
    expect(Object.keys(fixture.entries)).toContain(record?.key)
    expect(backup && (await catalog.isIntact(backup, signal))).toBe(true)
    const networks = new NetworkBackups(world.store, { own: () => undefined, nowMs: Date.now })
    expect(await networks.find(undefined, signal)).toMatchObject({ network: NETWORK })
  })
})
