import { mkdtemp, readdir, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from '@jest/globals'
import { admitRqlited } from '../../src/checks/admit-rqlited.js'
import { checkRqlited } from '../../src/index.js'
import { newestSnapshotName } from '../../src/internals/snapshot-files.js'
import { eventually } from '../support/eventually.js'
import { createHostBench, type HostBench, type TestHost } from '../support/host-bench.js'
import { imitate, openFile } from '../support/imitation.js'
import { clientOf, directoryOf, table } from '../support/replica-rows.js'
import { binaryUnderTest } from '../support/rqlited.js'
import { silentLogger as logger } from '../support/silent-logger.js'

let directory: string
let bench: HostBench | undefined
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'dbcluster-imitation-'))
})
afterEach(async () => {
  await bench?.dispose()
  await rm(directory, { recursive: true, force: true })
})

test('a replica that lacks a write is not lost, although its rqlited would take a snapshot on SIGTERM', async () => {
  bench = await createHostBench(await imitate(directory, { snapshotOnSigterm: true }))
  const [one] = (await bench.hosts(1)) as [TestHost]
  await one.bring({ kind: 'bootstrap' })
  await table(one)
  await clientOf(one).execute([
    { sql: 'PRAGMA max_page_count=1' },
    { sql: 'INSERT INTO t(v) VALUES (zeroblob(100000))' },
  ])
  await eventually('it has stopped', () => one.told.length > 1)
  expect(one.told.map(({ what }) => what)).toEqual(['ready', 'failed'])
  expect(await newestSnapshotName(directoryOf(one))).toBeUndefined()
})

test('a read after a wake has each write, although rqlited would keep its file', async () => {
  const binary = await imitate(directory, { keepsFileWith: 'clean_snapshot' })
  expect(await checkRqlited({ binary, openFile, only: ['file-reads'] })).toMatchObject([{ status: 'ok' }])
})

test('a tested binary is admitted without a check', async () => {
  expect(await admitRqlited({ binary: await binaryUnderTest(), dataDir: directory, openFile, logger })).toEqual([])
  expect(await readdir(directory)).not.toContain('rqlited-checks.json')
})

test('a binary that fails a check is refused with the name of that check, and only its hash is remembered', async () => {
  const binary = await imitate(directory, { version: 'v9.0.0', replace: [['"Voter"', '"VOTING"']] })
  await expect(admitRqlited({ binary, dataDir: directory, openFile, logger })).rejects.toMatchObject({
    code: 'RQLITED_REFUSED',
    details: { check: 'status' },
    hint: expect.stringContaining('dbcluster doctor'),
  })
  expect(await readdir(directory)).toEqual(['rqlited', 'rqlited-hash.json'])
})
