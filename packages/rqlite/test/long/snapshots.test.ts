import { afterEach, expect, test } from '@jest/globals'
import { DatabaseSync } from '@photostructure/sqlite'
import { takeSnapshot } from '../../src/host/snapshots/take-snapshot.js'
import { createHostBench, type HostBench, NAME } from '../support/host-bench.js'
import { clientOf, directoryOf, isWholeAfterRestart, table, write } from '../support/replica-rows.js'
import { binaryUnderTest } from '../support/rqlited.js'

const binary = await binaryUnderTest()
/** rqlited waits so long for readers before it gives a checkpoint up (go-sqlite3's busy timeout). */
const BUSY_MS = 5_000
/** Only the test takes snapshots. */
const NO_LOOK_MS = 3_600_000

let bench: HostBench | undefined
afterEach(() => bench?.dispose())

test('a snapshot that a long read prevents leaves no hole: the next one holds the whole database', async () => {
  bench = await createHostBench(binary, {}, { lookMs: NO_LOOK_MS })
  const [one] = await bench.hosts(1)
  if (one === undefined) throw new Error('no host')
  await one.bring({ kind: 'bootstrap' })
  await table(one)
  const subject = { directory: directoryOf(one), client: clientOf(one), capabilities: binary.capabilities }
  await write(one, 20)
  await takeSnapshot(subject)
  await write(one, 30)
  // An open read blocks the checkpoint as a long query does, and takes no processor time.
  const reader = new DatabaseSync(one.host.file(NAME), { readOnly: true })
  reader.exec('BEGIN; SELECT count(*) FROM t')
  const started = performance.now()
  await expect(takeSnapshot(subject).finally(() => reader.close())).rejects.toThrow(/checkpoint/)
  expect(performance.now() - started).toBeGreaterThan(BUSY_MS)
  // SQLite begins its WAL anew with this one.
  await write(one, 30)
  await takeSnapshot(subject)
  await write(one, 5)
  await isWholeAfterRestart(one, 85)
})
