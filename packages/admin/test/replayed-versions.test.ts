import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import type { HistoryRecord, InteractResult } from '@dbcluster/protocol'
import { notedDatabase } from '@dbcluster/query/test-notes'
import { startReplica, type TestReplica } from '@dbcluster/query/test-rqlited'
import { READ_VERSION } from '@dbcluster/replica'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { withVersions } from '../src/history/replayed-versions.js'
import { upgradeImage } from '../src/upgrader.js'

const database = 'users'
const INSERT = { sql: 'INSERT INTO t VALUES (1)' }
const folder = mkdtempSync(join(tmpdir(), 'dbcluster-versions-'))
let rqlited: TestReplica
let node: ReturnType<typeof notedDatabase>

beforeAll(async () => {
  rqlited = await startReplica()
  node = notedDatabase(rqlited.replica, { keepsHistory: true })
  await node.run({ op: 'execute', database, statement: { sql: 'CREATE TABLE t (a NOT NULL)' } })
})
afterAll(async () => {
  node.close()
  await rqlited.stop()
  rmSync(folder, { recursive: true })
})

const version = async (): Promise<unknown> =>
  (await rqlited.replica.client.query([{ sql: READ_VERSION }], { level: 'weak' })).results[0]?.rows[0]?.[0]

const recovered = async (records: readonly HistoryRecord[], stored = 0) => {
  const file = join(folder, 'image')
  writeFileSync(file, Buffer.alloc(100).fill(stored, 71, 72))
  const notes = await upgradeImage(file, { asleep_since_run: 1 }, () => Readable.from(records))
  return { version: readFileSync(file).readInt32BE(68), notes: notes.length }
}

const withoutOutcomes = (records: readonly HistoryRecord[]) => records.map(({ outcome: _, ...entry }) => entry)

describe.each([true, false])('a failed transaction and two open ones, with foreign keys: %s', (foreignKeys) => {
  const versions: unknown[] = []
  let records: readonly HistoryRecord[]

  beforeAll(async () => {
    node.entries.length = 0
    versions.push(await version())
    const statements = [INSERT, { sql: 'INSERT INTO t VALUES (NULL)' }]
    await node.run({ op: 'transaction', database, statements, foreignKeys })
    while (versions.length < 3) {
      const begun = await node.run({ op: 'interact', database, statements: [INSERT], foreignKeys })
      const { transaction = '' } = begun as InteractResult
      await node.run({ op: 'interact', database, transaction, statements: [], end: 'commit' })
      versions.push(await version())
    }
    records = await node.databases.annotate(node.entries)
  })

  test('a replay gets the commits, each with the version that it reached', async () => {
    const entries = await Readable.from(withVersions(Readable.from(records))).toArray()
    expect(entries.filter(({ outcome }) => outcome).map(({ dataVersion }) => dataVersion)).toEqual(versions.slice(1))
  })

  test('an image without a version gets the version that the first commit checks', async () => {
    expect(await recovered(records)).toEqual({ version: versions[0], notes: 0 })
    expect(await recovered(records, 7)).toEqual({ version: 7, notes: 0 })
  })

  test('without stored outcomes, it gets the same and a warning', async () => {
    expect(await recovered(withoutOutcomes(records))).toEqual({ version: versions[0], notes: 1 })
    const onlyLast = [...withoutOutcomes(records.slice(0, -1)), ...records.slice(-1)]
    expect(await recovered(onlyLast)).toMatchObject({ version: versions[0] })
  })

  test('a transaction that had a conflict gives no version', async () => {
    const outcome = { results: [], isRolledBack: true } as const
    expect(await recovered(records.map((one) => ({ ...one, outcome })))).toEqual({ version: 0, notes: 0 })
  })
})
