import type { HistoryPage, JobList } from '@dbcluster/protocol'
import { eventually, inTurn, LAST_NODE, type TestCluster } from '@dbcluster/testkit'
import { beforeAll, describe, expect, test } from '@jest/globals'
import { hibernate } from '../support/asleep.js'
import { CommandTerminal, runCommand } from '../support/command.js'
import { makeRowsSoon, rowsAt } from '../support/rows.js'

/** The commands that read, restore and purge a history. The tests follow one another. */
export const describeHistoryCommands = (of: () => TestCluster): void =>
  describe('the commands of the history', () => {
    let cluster: TestCluster
    beforeAll(() => {
      cluster = of()
    })

    const WAYS = {
      operator: () => ['--data-dir', cluster.nodes.at(-1)?.dataDir ?? '', '--app', 'demo'],
      key: () => ['--url', cluster.gateway.url],
    }
    const place = () => ({ directory: cluster.directory, variables: { DBCLUSTER_API_KEY: cluster.key } })

    const execute = (database: string, sql: string, args: number[] = []) =>
      cluster.ask(0, { op: 'execute', database, statement: { sql, args } })

    /** A database with the rows 1 to 3, whose history has begun. */
    const makeWithImage = async (database: string): Promise<void> => {
      await makeRowsSoon(cluster, database, [1, 2, 3])
      await eventually(`${database} has an image`, async () =>
        (await cluster.ask(0, { op: 'backupsOf', database })).backups.some(({ image }) => image),
      )
    }

    describe.each(inTurn(['operator', 'key'] as const))('as %s', (way) => {
      const run = (...args: readonly string[]) => runCommand(place(), [...args, ...WAYS[way]()])
      const dbcluster = async (...args: readonly string[]): Promise<string> => {
        const { code, stdout, stderr } = await run(...args)
        if (code !== 0) throw new Error(stderr + stdout)
        return stdout
      }
      const shop = `shop-${way}`
      /** On a busy machine, the first attempt to create the database may fail. */
      let generation: number | undefined
      let position: string
      let betweenWrites: string

      test('db history finds a DELETE, and db restore --before undoes it', async () => {
        await makeWithImage(shop)
        generation = (await cluster.ask(0, { op: 'backupsOf', database: shop })).backups.at(-1)?.generation
        await execute(shop, 'INSERT INTO rows VALUES (?)', [4])
        betweenWrites = new Date().toISOString()
        await execute(shop, "INSERT INTO rows SELECT 5 WHERE 'secret\x1b[2J' IS NOT NULL")
        await execute(shop, 'DELETE FROM rows')
        await expect(execute(shop, "INSERT INTO rows VALUES ('text')")).rejects.toThrow()

        const all = await eventually('the last write is shown', async () => {
          const text = await dbcluster('db', 'history', shop, '--since', '1h')
          return text.includes('failed') && text
        })
        expect(all).toMatch(/ 5 rows +DELETE FROM rows\n.* failed: SQLITE_MISMATCH +INSERT INTO rows VALUES \(\?\)\n$/)
        expect(all).not.toContain('secret')
        const withValues = await dbcluster('db', 'history', shop, '--values')
        expect(withValues).toContain('VALUES (?)  -- 4\n')
        expect(withValues).toContain("'secret␛[2J'")
        const found: HistoryPage = JSON.parse(await dbcluster('db', 'history', shop, '--match', 'delete', '--json'))
        expect(found.entries).toMatchObject([{ sql: 'DELETE FROM rows', rows: 5, caller: expect.any(String) }])
        position = found.entries[0]?.position ?? ''

        expect(await dbcluster('db', 'restore', shop, '--before', position, '--as', `${shop}-ok`)).toMatch(
          new RegExp(
            `held at position ${generation}\\.0\\.\\d+, \\S+Z \\(generation ${generation}\\): 5 rows in 1 table\n$`,
          ),
        )
        expect(await rowsAt(cluster, LAST_NODE, `${shop}-ok`)).toEqual([1, 2, 3, 4, 5])
      })

      test('db history --follow prints each new write that matches once', async () => {
        const terminal = new CommandTerminal(place(), [
          'db',
          'history',
          shop,
          '--follow',
          '--match',
          'DELETE',
          ...WAYS[way](),
        ])
        try {
          await terminal.shows('DELETE FROM rows')
          await execute(shop, 'INSERT INTO rows VALUES (8), (9)')
          await execute(shop, 'DELETE FROM rows WHERE n = 8')
          expect(await terminal.shows('WHERE n = ?')).toMatch(
            new RegExp(`^\n${generation}\\.0\\.\\d+ .* 1 row +DELETE FROM rows WHERE n = \\?$`),
          )
        } finally {
          terminal.type('\x03')
          await terminal.ended()
        }
      })

      test('db branch copies the present and the past', async () => {
        expect(await dbcluster('db', 'branch', shop, `${shop}-now`, '--expires', '2d')).toContain('It is deleted at')
        expect(await rowsAt(cluster, 0, `${shop}-now`)).toEqual([9])
        const { labels, expires_at } = await cluster.ask(0, { op: 'settings', database: `${shop}-now` })
        expect(labels).toEqual({ branch_of: shop })
        expect((Date.parse(expires_at ?? '') - Date.now()) / 86_400_000).toBeCloseTo(2, 1)
        await dbcluster('db', 'branch', shop, `${shop}-then`, '--before', position)
        expect(await rowsAt(cluster, 0, `${shop}-then`)).toEqual([1, 2, 3, 4, 5])
      })

      test('a replacement that was confirmed goes to the time, and not to the image before it', async () => {
        const command = ['db', 'restore', shop, '--at', betweenWrites, '--replace', ...WAYS[way]()]
        const { code, stdout, stderr } = await runCommand(place(), command, `${shop}\n`)
        expect([code, stdout]).toEqual([0, expect.stringContaining(`will hold what ${shop} held at ${betweenWrites}`)])
        expect(stdout + stderr).not.toContain('present state')
        expect(await rowsAt(cluster, 0, shop)).toEqual([1, 2, 3, 4])
      })

      test('db diff shows what a branch has changed in its schema, and db history filters by rows', async () => {
        const branch = `${shop}-diff`
        await dbcluster('db', 'branch', shop, branch)
        expect(await dbcluster('db', 'diff', branch)).toBe('The schemas are the same.\n')
        const sql = "CREATE TABLE notes (at TEXT DEFAULT (datetime('now')))"
        await execute(branch, sql)
        await execute(branch, 'CREATE VIRTUAL TABLE words USING fts5(word)')
        await cluster.ask(0, {
          op: 'execute',
          database: branch,
          statement: { sql: 'DELETE FROM notes' },
          idempotencyKey: 'k',
        })
        await hibernate(cluster, 0, branch)
        const added =
          "table notes: added\n+CREATE TABLE notes (\n+  at TEXT DEFAULT (datetime('now'))\n+)\n\ntable words: added\n"
        expect(await dbcluster('db', 'diff', branch)).toBe(
          `${added}+CREATE VIRTUAL TABLE words USING fts5(\n+  word\n+)\n`,
        )
        expect((await run('db', 'promote', branch, shop)).stdout).toContain(added)
        expect((await cluster.ask(0, { op: 'status', database: branch })).status).toBe('hibernating')
        expect(await run('db', 'diff', shop, '--from', 'nowhere')).toMatchObject({
          code: 1,
          stderr: expect.stringContaining('nowhere'),
        })
        await execute(branch, 'CREATE TABLE posts_content (body)')
        await execute(branch, "CREATE VIRTUAL TABLE posts USING fts5(body, content = 'posts_content')")
        expect(await dbcluster('db', 'diff', branch)).toContain('table posts_content: added')
        const { entries }: HistoryPage = JSON.parse(await dbcluster('db', 'history', shop, '--min-rows', '5', '--json'))
        expect(entries).toMatchObject([{ sql: 'DELETE FROM rows', rows: 5 }])
        await cluster.ask(0, { op: 'delete', database: branch })
      })

      if (way === 'key')
        test('a command with --app refuses the key of another app', async () => {
          expect(await run('db', 'promote', `${shop}-now`, shop, '--yes', '--app', 'other')).toMatchObject({
            code: 1,
            stderr: expect.stringContaining('other'),
          })
          expect(await dbcluster('db', 'diff', shop, '--from', shop, '--app', 'demo')).toBe(
            'The schemas are the same.\n',
          )
        })

      test('db promote asks first, and takes the present rows of a branch but not its settings', async () => {
        const [branch, target] = [`${shop}-now`, `${shop}-ok`]
        await execute(branch, 'INSERT INTO rows VALUES (10)')
        expect(await run('db', 'promote', branch, target)).toMatchObject({ code: 1 })
        expect(await rowsAt(cluster, 0, target)).toEqual([1, 2, 3, 4, 5])
        expect(await run('db', 'promote', branch, target, '--yes')).toMatchObject({
          code: 1,
          stderr: expect.stringContaining('--force'),
        })
        expect(await dbcluster('db', 'promote', branch, target, '--yes', '--force')).toMatch(
          / held at position \d+\.0\.\d+, \S+Z /,
        )
        for (const name of [branch, target]) expect(await rowsAt(cluster, 0, name)).toEqual([9, 10])
        const { labels, expires_at } = await cluster.ask(0, { op: 'settings', database: target })
        expect([labels, expires_at]).toEqual([{ restored_from: shop }, null])
      })

      test('a replacement without a moment is refused before its question', async () => {
        const database = `${shop}-now`
        await hibernate(cluster, 0, database)
        expect(await run('db', 'restore', database, '--replace')).toMatchObject({
          code: 1,
          stderr: expect.stringContaining('--at or --before'),
        })
      })

      test('jobs lists, shows and cancels jobs, but cannot cancel a job that is done', async () => {
        const { job = '' } = await cluster.ask(LAST_NODE, { op: 'import', database: 'never' })
        expect(await dbcluster('jobs')).toMatch(new RegExp(`^ID .*\n${job} +import +never .* running: receiving\n`))
        expect(await dbcluster('jobs', 'cancel', job)).toContain('failed: CANCELLED\nthe job was cancelled\n')
        const { jobs }: JobList = JSON.parse(await dbcluster('jobs', '--state', 'done', '--limit', '1', '--json'))
        expect(jobs).toMatchObject([{ kind: 'promote', database: `${shop}-ok`, source: `${shop}-now` }])
        const done = jobs[0]?.job ?? ''
        expect(await dbcluster('jobs', 'show', done)).toMatch(/ promote .* done\n$/)
        expect(await run('jobs', 'cancel', done)).toMatchObject({ code: 1, stderr: expect.stringContaining('is done') })
      })

      test('backup check replays the history, and backup list marks the images', async () => {
        expect(await dbcluster('backup', 'check', shop)).toMatch(/ ok\n.*replayed: \d+\n$/s)
        expect(await dbcluster('backup', 'list', shop)).toMatch(/ store +image$/m)
      })

      test('db history purge asks first, and then no old value is left in the history', async () => {
        expect(await run('db', 'history', 'purge', 'shpo', '--yes')).toMatchObject({
          code: 1,
          stderr: expect.stringMatching(/no database .*shpo/),
        })
        const refused = await run('db', 'history', 'purge', shop)
        expect([refused.code, refused.stdout]).toEqual([1, expect.stringContaining('in branches')])
        expect(await dbcluster('db', 'history', shop, '--values')).toContain('secret')
        expect(await dbcluster('db', 'history', 'purge', shop, '--yes')).toMatch(
          /deleted [1-9]\d* backups? and [1-9]\d* segments?/,
        )
        expect(await dbcluster('db', 'history', shop, '--values')).not.toContain('secret')
        expect(await rowsAt(cluster, 0, shop)).toEqual([1, 2, 3, 4])
      })
    })

    test('writes right after an import can be undone, and so can those right after that undo', async () => {
      const client = cluster.httpClient()
      await client.databases.import(
        'fresh',
        Buffer.from('CREATE TABLE rows (n); INSERT INTO rows VALUES (1), (2), (3);'),
      )
      for (const generation of [1, 2]) {
        await execute('fresh', 'INSERT INTO rows VALUES (?)', [3 + generation])
        await execute('fresh', 'DELETE FROM rows')
        await eventually('the file is stored', async () =>
          (await client.backups.of('fresh')).some((one) => one.generation === generation && one.position?.index === 1),
        )
        const { entries, gaps } = await cluster.ask(0, { op: 'history', database: 'fresh', match: 'delete' })
        expect(gaps).toEqual([])
        await client.backups.restore('fresh', { before: entries[0]?.position, replace: true })
      }
      expect(await rowsAt(cluster, 0, 'fresh')).toEqual([1, 2, 3, 4, 5])
    })

    test('a restore right after a deletion has the last write', async () => {
      const client = cluster.httpClient()
      await execute('fresh', 'INSERT INTO rows VALUES (6)')
      await client.databases.delete('fresh')
      expect(await client.backups.restore('fresh')).toMatchObject({ rows: 6 })
    })

    test('db history shows a database called purge', async () => {
      await makeWithImage('purge')
      await execute('purge', 'DELETE FROM rows')
      await eventually('the DELETE is shown', async () =>
        (await runCommand(place(), ['db', 'history', 'purge', ...WAYS.key()])).stdout.includes('DELETE'),
      )
    })
  })
