import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { freePorts } from '@dbcluster/ports/free-ports'
import { type Mark, sqliteImage, viewImage } from '@dbcluster/reader/test-pages'
import { afterEach, expect, test } from '@jest/globals'
import { DatabaseSync } from '@photostructure/sqlite'
import { takeSnapshot } from '../../src/host/snapshots/take-snapshot.js'
import { createReplicaProcess, describeRqlited, findRqlited, type ReplicaProcess } from '../../src/index.js'
import { PLAYS_ALL } from '../support/variants.js'

const SEED = Number(process.env.DBCLUSTER_TEST_SEED ?? 1)
const ROUNDS = 2 * Number(process.env.DBCLUSTER_TEST_REPEAT ?? 1)
const binary = await describeRqlited(await findRqlited({ configuredPath: process.env.DBCLUSTER_RQLITED }))
const ignore = () => undefined
const logger = { error: ignore, warn: ignore, info: ignore, debug: ignore, child: () => logger }

let directory: string
let rqlited: ReplicaProcess
const stop = async (kill: boolean) => {
  await rqlited.stop({ kill })
  await rqlited.client.close()
}
afterEach(async () => {
  await stop(true)
  rmSync(directory, { recursive: true })
})

const insert = (rows: number, bytes: number, salt: number) =>
  `WITH c(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM c LIMIT ${rows}) INSERT INTO t (k, v) SELECT i * ${salt} % 997, printf('%.*c', ${bytes}, char(65 + i % 26)) FROM c`

/** CI plays the smallest and the largest pages. The tests of read transactions have the usual size. */
const LAYOUTS: [number, string][] = [
  [512, 'NONE'],
  [65_536, 'FULL'],
  [1_024, 'FULL'],
  [4_096, 'NONE'],
]

test.each(LAYOUTS.slice(0, PLAYS_ALL ? undefined : 2))(
  `views equal the file, with pages of %i bytes and auto_vacuum %s (seed ${SEED})`,
  async (pageBytes, vacuum) => {
    let state = SEED * 7_919 + pageBytes
    const below = (end: number) => {
      state = (state * 48_271) % 2_147_483_647
      return state % end
    }
    directory = mkdtempSync(join(tmpdir(), 'dbcluster-views-'))
    const [file, scratch] = [join(directory, 'rqlite', 'db.sqlite'), join(directory, 'scratch')]
    const [httpPort = 0, raftPort = 0] = await freePorts(2)
    const start = async (kind: 'bootstrap' | 'restart') => {
      const names = { database: 'app_users', clusterId: 'c'.repeat(32), raftId: 'one', raftHost: '127.0.0.1' }
      const spec = {
        ...names,
        directory,
        httpPort,
        raftPort,
        start: { kind },
        timing: 'local',
        foreignKeys: true,
      } as const
      rqlited = createReplicaProcess({ spec, binary })({ logger })
      rqlited.start()
      await rqlited.ready(AbortSignal.timeout(60_000))
      await rqlited.client.readThroughRaft()
    }
    await start('bootstrap')
    const first = new DatabaseSync(scratch)
    first.exec(
      `PRAGMA page_size=${pageBytes}; PRAGMA auto_vacuum=${vacuum}; CREATE TABLE t (id INTEGER PRIMARY KEY, k, v); CREATE INDEX i ON t (k)`,
    )
    first.close()
    expect((await fetch(`http://127.0.0.1:${httpPort}/boot`, { method: 'POST', body: readFileSync(scratch) })).ok).toBe(
      true,
    )
    expect((await rqlited.client.query([{ sql: 'PRAGMA page_size' }])).results[0]?.rows).toEqual([[pageBytes]])

    let marks: { bytes: Buffer; mark: Mark; mayBeGone: boolean }[] = []
    const counts = { overtaken: 0, gone: 0, during: 0 }
    /** A view of each earlier moment has its old pages. Only a checkpoint may end it. */
    const checkMarks = () => {
      for (const [at, { bytes, mark, mayBeGone }] of marks.entries()) {
        const image = viewImage(file, mark)
        if (typeof image === 'string') expect(mayBeGone ? ['outdated', 'moved'] : []).toContain(image)
        else expect(image.bytes.equals(bytes)).toBe(true)
        if (at < marks.length - 1) counts[typeof image === 'string' ? 'gone' : 'overtaken'] += 1
      }
    }
    /** Views that open during the action show the state before it or after it. */
    const step = async (action: () => Promise<unknown>, { checkpoints = false, isWatched = true } = {}) => {
      for (const one of marks) one.mayBeGone ||= checkpoints
      const seen: Buffer[] = []
      let isRunning = true
      const running = action().finally(() => {
        isRunning = false
      })
      while (isRunning && isWatched) {
        await new Promise((resolve) => setTimeout(resolve, 5))
        const image = viewImage(file)
        if (typeof image !== 'string' && !seen.at(-1)?.equals(image.bytes)) seen.push(image.bytes)
        if (checkpoints) checkMarks()
      }
      await running
      const [before, after, image] = [marks.at(-1)?.bytes, sqliteImage(file, scratch), viewImage(file)]
      if (typeof image === 'string') throw new Error(image)
      expect(image.bytes.equals(after)).toBe(true)
      expect(seen.every((bytes) => bytes.equals(after) || before?.equals(bytes))).toBe(true)
      counts.during += seen.length
      marks = [...marks.slice(-2), { ...image, mayBeGone: false }]
      checkMarks()
    }
    const write = (...texts: string[]) => {
      const statements = [...texts, `PRAGMA application_id=${below(2 ** 30)}`].map((sql) => ({ sql }))
      return step(() => rqlited.client.execute(statements, { transaction: true }))
    }
    const take = () => takeSnapshot({ directory, client: rqlited.client, capabilities: binary.capabilities })
    // After a large rollback, rqlited can only take a whole snapshot. The second call requests one.
    const snapshot = () => step(() => take().catch(take), { checkpoints: true })
    const actions = [
      () => write(insert(1 + below(200), below(300), below(997))),
      () => write(insert(1 + below(3), below(100_000), below(997))),
      () => write(`UPDATE t SET k = k + 1 WHERE id % 7 = ${below(7)}`),
      () => write(`DELETE FROM t WHERE k % 3 <> ${below(3)}`),
      // It leaves frames in the log that no commit follows.
      () => write(insert(30, 100_000, 1), 'INSERT INTO missing VALUES (1)'),
      snapshot,
    ]

    await step(async () => undefined)
    // With small pages, these fill more than one block of the log's index.
    await write(insert(25, 100_000, 1))
    await write('DELETE FROM t WHERE id > 2')
    for (let round = 0; round < ROUNDS; round += 1) {
      for (let count = 0; count < 8; count += 1) await actions[below(actions.length)]?.()
      const sleeps = round % 2 === 0
      if (sleeps) await snapshot()
      await step(() => stop(!sleeps), { checkpoints: true })
      await step(() => start('restart'), { checkpoints: true, isWatched: false })
    }
    expect(Math.min(...Object.values(counts))).toBeGreaterThan(0)
  },
)
