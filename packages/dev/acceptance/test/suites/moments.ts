import { readFile, rm, writeFile } from 'node:fs/promises'
import { basename } from 'node:path'
import { gunzipSync, gzipSync } from 'node:zlib'
import { eventually, LAST_NODE, type TestCluster } from '@dbcluster/testkit'
import { beforeAll, describe, expect, test } from '@jest/globals'
import { runCommand } from '../support/command.js'
import { hasImage, now } from '../support/history/moments.js'
import { restoredRows } from '../support/history/restored-rows.js'
import type { SwitchedStore } from '../support/history/switched-store.js'
import { nodeAt } from '../support/placement.js'
import { makeRowsSoon, rowsAt, writeSoon } from '../support/rows.js'

/** Restores from the history, also of a damaged one. The nodes must merge their packs often. */
export const describeMoments = (of: () => TestCluster, store: SwitchedStore): void =>
  describe('moments', () => {
    let cluster: TestCluster
    beforeAll(() => {
      cluster = of()
    })

    const dbcluster = (...args: readonly string[]) =>
      runCommand(cluster, [...args, '--data-dir', nodeAt(cluster, 0).dataDir])

    const segmentsOf = async (database: string): Promise<readonly string[]> => {
      await eventually('the store has all writes', () => cluster.ask(0, { op: 'shipHistory', database }))
      await eventually('they are merged', async () => (await store.files(/\.pack$/)).length === 0, { everyMs: 100 })
      return store.files(new RegExp(`^history/.*_${database}/.*\\.gz$`))
    }

    /** Makes an image with the row 1, segments with the row 2, and another image. The moment is just before that one. */
    const betweenImages = async (
      database: string,
    ): Promise<{ readonly at: Date; readonly segments: readonly string[] }> => {
      await makeRowsSoon(cluster, database, [1])
      await hasImage(cluster, database)
      await cluster.httpClient().backups.create(database)
      const earlier = await segmentsOf(database)
      await writeSoon(cluster, 0, database, 2)
      const at = await now()
      const segments = (await segmentsOf(database)).filter((path) => !earlier.includes(path))
      await cluster.httpClient().backups.create(database)
      return { at, segments }
    }

    /** The size stays: a node would notice another one by itself. */
    const damage = async (file: string): Promise<void> => writeFile(file, (await readFile(file)).fill(0xff, 40, 50))

    test('a restore gives the state before a write, and the state at a time, also across a sleep', async () => {
      const { backups } = cluster.httpClient()
      await makeRowsSoon(cluster, 'shop', [1, 2])
      const early = await now()
      await hasImage(cluster, 'shop')
      await cluster.ask(0, { op: 'hibernate', database: 'shop' })
      await writeSoon(cluster, LAST_NODE, 'shop', 3)
      const late = await now()
      await cluster.ask(LAST_NODE, { op: 'execute', database: 'shop', statement: { sql: 'DELETE FROM rows' } })

      const { entries, gaps } = await cluster.ask(0, { op: 'history', database: 'shop', match: 'delete' })
      expect(entries).toMatchObject([{ sql: 'DELETE FROM rows', rows: 3, outcome: 'applied' }])
      expect(gaps).toEqual([])
      await backups.restore('shop', { before: entries[0]?.position, as: 'undone' })
      expect(await rowsAt(cluster, 0, 'undone')).toEqual([1, 2, 3])

      expect(await backups.restore('shop', { at: early, as: 'early' })).toMatchObject({
        reached: { time: early.toISOString() },
      })
      expect(await rowsAt(cluster, 0, 'early')).toEqual([1, 2])
      expect(await backups.restore('shop', { at: late, as: 'late' })).toMatchObject({ rows: 3 })
      expect(await backups.restore('shop', { at: await now(), as: 'last' })).toMatchObject({ tables: 1, rows: 0 })

      const checked = await backups.check('shop')
      expect(checked).toMatchObject({ damaged: [], gaps: [] })
      expect(checked.replayed).toBeGreaterThan(2)
    })

    test('a database from a backup has a history too, and a moment whose segment is gone is refused', async () => {
      const { backups } = cluster.httpClient()
      await hasImage(cluster, 'undone')
      await writeSoon(cluster, 0, 'undone', 4)
      const kept = await segmentsOf('undone')
      expect(await backups.restore('undone', { at: await now(), as: 'four' })).toMatchObject({ rows: 4 })
      expect(await backups.restore('undone', { as: 'latest' })).toMatchObject({ rows: 4 })
      await expect(backups.restore('undone', { replace: true })).rejects.toMatchObject({ code: 'INVALID_REQUEST' })
      await writeSoon(cluster, 0, 'undone', 5)
      const at = await now()
      const lost = (await segmentsOf('undone')).filter((path) => !kept.includes(path))
      await writeSoon(cluster, 0, 'undone', 6)
      await segmentsOf('undone')
      await Promise.all(lost.map((path) => rm(path)))

      await expect(backups.restore('undone', { at, as: 'never' })).rejects.toMatchObject({ code: 'HISTORY_GAP' })
      await backups.create('undone')
      const { gaps } = await cluster.ask(0, { op: 'history', database: 'undone' })
      expect(gaps).toEqual([{ from: expect.any(String), to: expect.any(String) }])
      await expect(backups.restore('undone', { at, as: 'never' })).rejects.toMatchObject({ details: gaps[0] })
      expect(await backups.restore('undone', { at: gaps[0]?.from, as: 'from' })).toMatchObject({ rows: 4 })
      expect(await backups.restore('undone', { at: gaps[0]?.to ?? '', as: 'to' })).toMatchObject({ rows: 6 })
    })

    test('a check finds a history whose replay differs from the next image', async () => {
      const { segments } = await betweenImages('altered')
      expect(await dbcluster('backup', 'check', 'demo_altered')).toMatchObject({ code: 0 })
      // The segments stay valid, and only lose their entries.
      for (const file of segments) {
        const [head = ''] = String(gunzipSync(await readFile(file))).split('\n')
        await writeFile(file, gzipSync(`${JSON.stringify({ ...JSON.parse(head), entries: [] })}\n`))
      }
      expect(await dbcluster('backup', 'check', 'demo_altered')).toMatchObject({
        code: 1,
        stdout: expect.stringContaining('a replay of the history does not give the image'),
      })
    })

    test('a damaged segment fails a check and the restores that need it, and no later restore', async () => {
      const { at, segments } = await betweenImages('torn')
      await Promise.all(segments.map(damage))
      expect(await dbcluster('backup', 'check', 'demo_torn')).toMatchObject({
        code: 1,
        stdout: expect.stringContaining(`${basename(String(segments[0]))} of the history is damaged`),
      })
      await expect(restoredRows(cluster, 'torn', { at })).rejects.toMatchObject({ code: 'BACKUP_DAMAGED' })
      await writeSoon(cluster, 0, 'torn', 3)
      expect(await restoredRows(cluster, 'torn', { at: await now() })).toEqual([1, 2, 3])
    })

    test('a damaged image fails a check and the restores that need it, and the next backup takes its place', async () => {
      const { backups } = cluster.httpClient()
      const { at } = await betweenImages('notes')
      await damage(String((await store.files(/^databases\/.*_notes\/.*\.gz$/)).at(-1)))
      expect((await backups.check('notes')).damaged).toHaveLength(1)
      await expect(restoredRows(cluster, 'notes', { at: await now() })).rejects.toMatchObject({
        code: 'BACKUP_DAMAGED',
      })
      expect(await restoredRows(cluster, 'notes', { at })).toEqual([1, 2])

      expect(await backups.create('notes')).toMatchObject({ isNew: true })
      await writeSoon(cluster, 0, 'notes', 3)
      expect(await restoredRows(cluster, 'notes', { at: await now() })).toEqual([1, 2, 3])
      expect(await backups.check('notes')).toMatchObject({ damaged: [], gaps: [] })
    })

    test('a write that has blocked a database for good is not replayed after its deletion', async () => {
      const db = await cluster.httpClient().database('blocked')
      // An FTS4 table is empty in a trial, so this ends there.
      const endless = 'WITH c(x) AS (SELECT 1 FROM words UNION ALL SELECT x FROM c) SELECT count(*) FROM c'
      await makeRowsSoon(cluster, 'blocked', [1])
      await hasImage(cluster, 'blocked')
      await db.transaction(['CREATE VIRTUAL TABLE words USING fts4', "INSERT INTO words VALUES ('one')"])
      await db.execute(`CREATE TRIGGER g AFTER UPDATE ON rows BEGIN SELECT (${endless}); END`)
      let code = 'TIMEOUT'
      // On a busy machine, the trial can take all of the time.
      for (let timeoutMs = 2_000; code === 'TIMEOUT' && timeoutMs < 30_000; timeoutMs *= 2)
        code = await db.execute('UPDATE rows SET n = 2', [], { timeoutMs }).then(String, (error) => error.code)
      expect(code).toBe('OUTCOME_UNKNOWN')
      await cluster.ask(0, { op: 'delete', database: 'blocked' })
      expect(await restoredRows(cluster, 'blocked')).toEqual([1])
      expect(await cluster.httpClient().backups.check('blocked')).toMatchObject({ damaged: [] })
    })
  })
