import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from '@jest/globals'
import { recoveryOnDisk } from '../src/host/start/lineage.js'
import { keepVoter } from '../src/internals/voters-on-disk.js'
import { writeMark } from '../src/power/snapshot-records.js'
import { votersAtStart } from '../src/power/voters-at-start.js'
import { eventually } from './support/eventually.js'
import { addressOf, createHostBench, type HostBench, NAME, type TestHost } from './support/host-bench.js'
import { binaryUnderTest } from './support/rqlited.js'

let bench: HostBench
let all: readonly [TestHost, TestHost, TestHost]
beforeEach(async () => {
  bench = await createHostBench(await binaryUnderTest())
  all = await bench.cluster()
})
afterEach(() => bench.dispose())

const directoryOf = ({ dataDir }: TestHost): string => join(dataDir, NAME)

/** The host takes that snapshot after a look at Raft. */
const untilKept = async (): Promise<void> => {
  for (const one of all)
    await eventually('its newest snapshot names all voters', async () => {
      await one.host.view(NAME)
      return (await votersAtStart(directoryOf(one)))?.length === 3
    })
}

const query = async (sql: string): Promise<unknown> => {
  for (const { host } of all) {
    const results = await host
      .get(NAME)
      ?.client.execute([{ sql }])
      .catch(() => undefined)
    if (results !== undefined) return results
  }
  return undefined
}

test('a recovery does not bring back rows that a cascade deleted', async () => {
  await eventually('tables', async () => (await query('CREATE TABLE parents (id INTEGER PRIMARY KEY)')) !== undefined)
  await query('CREATE TABLE children (id INTEGER PRIMARY KEY, parent REFERENCES parents ON DELETE CASCADE)')
  await untilKept()
  await query('INSERT INTO parents VALUES (1), (2)')
  await query('INSERT INTO children VALUES (1, 1), (2, 2)')
  await query('DELETE FROM parents WHERE id = 1')
  await Promise.all(all.map(({ host }) => host.halt(NAME)))
  const [one] = all
  one.recovery = 1
  await one.bring({ kind: 'recover' })
  const client = one.host.get(NAME)?.client
  const { results } = (await client?.query([{ sql: 'SELECT id FROM children' }], { level: 'strong' })) ?? {
    results: [],
  }
  expect(results[0]?.rows).toEqual([[2]])
  expect((await one.host.view(NAME))?.voters).toMatchObject([{ id: 'one', address: addressOf(one) }])
})

test('a replica whose voters are only in its log is recovered with all rows, and stays alone after a restart', async () => {
  const [one] = all
  const read = async (level: 'none' | 'strong'): Promise<unknown> =>
    (await one.host.get(NAME)?.client.query([{ sql: 'SELECT count(*) FROM t' }], { level }))?.results[0]?.rows[0]?.[0]
  await eventually('a table', async () => (await query('CREATE TABLE t (v)')) !== undefined)
  await untilKept()
  for (let row = 0; row < 20; row += 1) await query(`INSERT INTO t VALUES ('${row}${'x'.repeat(1_000)}')`)
  await eventually('it has all rows', async () => (await read('none')) === 20)
  await Promise.all(all.map(({ host }) => host.halt(NAME)))
  // As if its node had died during the snapshot that names the voters.
  await writeMark(directoryOf(one), { index: 0 })
  await bench.move(one)
  one.recovery = 1
  await one.bring({ kind: 'recover' })
  await query('INSERT INTO t VALUES (0)')
  await one.host.halt(NAME)
  await one.bring({ kind: 'restart' })
  expect([await read('strong'), await recoveryOnDisk(directoryOf(one))]).toEqual([21, 1])
  expect((await one.host.view(NAME))?.voters).toMatchObject([{ id: 'one', address: addressOf(one) }])
  await one.host.halt(NAME)
  await expect(keepVoter(directoryOf(all[1]), { id: 'other', address: '' })).rejects.toMatchObject({
    code: 'RQLITED_REFUSED',
  })
})

test('a snapshot that the next start would undo names no voters', async () => {
  await untilKept()
  await all[0].host.halt(NAME)
  await writeMark(directoryOf(all[0]), { index: 0 })
  expect(await votersAtStart(directoryOf(all[0]))).toBeUndefined()
})

test('after one has joined again at the same address, all come back at other addresses', async () => {
  await untilKept()
  const [one, two, three] = all
  await one.host.removeVoter(NAME, 'three')
  await three.bring({ kind: 'rejoin', addresses: [addressOf(one), addressOf(two)] })
  await untilKept()
  await Promise.all(all.map(({ host }) => host.halt(NAME)))
  await Promise.all(all.map((each) => bench.move(each)))
  const voters = all.map((each) => ({ id: each.assignment.raftId, address: addressOf(each) }))
  await Promise.all(all.map((each) => each.bring({ kind: 'restart', voters })))
})

test('a replica whose snapshot has an unknown format does not start, and the error names the file', async () => {
  await untilKept()
  await Promise.all(all.map(({ host }) => host.halt(NAME)))
  const snapshots = join(directoryOf(all[0]), 'rqlite', 'rsnapshots', '9-99-1')
  await mkdir(snapshots, { recursive: true })
  await writeFile(join(snapshots, 'meta.json'), JSON.stringify({ Index: 99, Term: 9, Members: [] }))
  const voters = all.map((each) => ({ id: each.assignment.raftId, address: addressOf(each) }))
  await all[0].bring({ kind: 'restart', voters }, 'failed')
  expect(all[0].told.at(-1)?.detail).toMatch(/9-99-1.meta\.json has a format that dbcluster does not know/)
})

test('a start reports a port that another program has', async () => {
  await Promise.all(all.map(({ host }) => host.halt(NAME)))
  const { createServer } = await import('node:net')
  const other = createServer()
  await new Promise<void>((resolve) => other.listen(all[0].assignment.httpPort, '127.0.0.1', resolve))
  try {
    await all[0].bring({ kind: 'restart' }, 'failed')
    expect(all[0].told.at(-1)?.detail).toMatch(/address already in use/)
  } finally {
    other.close()
  }
})
