import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Client } from '@dbcluster/client'
import { eventually, type TestCluster } from '@dbcluster/testkit'
import { afterAll, afterEach, beforeAll, describe, expect, test } from '@jest/globals'
import { hibernate } from '../support/asleep.js'
import { hasBytes, queryFile } from '../support/collect/collected.js'
import { CommandTerminal, startCommand } from '../support/command.js'
import { nodeAt } from '../support/placement.js'
import { deleteAll } from '../support/rows.js'

const SHOPS = ['shop-a', 'shop-b', 'shop-c']
const ORDERS = 'SELECT * FROM orders'
const ROWS_MAX = 500

/** The settings and keys that {@link describeCollectCommands} needs. */
export const COLLECT_CLUSTER = {
  sets: [`sql.max_result_rows=${ROWS_MAX}`],
  keys: { one: { app: 'demo', scope: 'read', databases: ['shop-b'] }, stranger: { app: 'other', scope: 'admin' } },
} as const

/** `db collect` and `db changes` as a user runs them. Needs a network without databases. */
export const describeCollectCommands = (the: () => TestCluster): void =>
  describe('the commands', () => {
    let cluster: TestCluster
    let client: Client
    const started: ReturnType<typeof startCommand>[] = []

    const initOf = (key = cluster.key) => ({
      directory: cluster.directory,
      variables: { DBCLUSTER_API_KEY: key, DBCLUSTER_URL: cluster.gateway.url },
    })
    const start = (args: readonly string[], key?: string) => {
      const command = startCommand(initOf(key), ['db', ...args])
      started.push(command)
      return command
    }
    const db = (...args: readonly string[]) => start(args).ended
    const collect = (file: string, sql = ORDERS, ...more: readonly string[]) =>
      db('collect', '--into', file, sql, ...more)
    const pathOf = (file: string): string => join(cluster.directory, file)
    const read = (file: string, sql = 'SELECT * FROM rows ORDER BY 1, 2') => queryFile(pathOf(file), sql).map(String)
    const write = async (name: string, ...statements: string[]) => (await client.database(name)).transaction(statements)
    const addShop = (name: string) => client.databases.create(name, { from: 'shop-a', wake: false })
    const says = (text: string) => expect.stringContaining(text)
    const sorted = (text: string): readonly string[] => text.split('\n').filter(Boolean).sort()
    /** Waits until all nodes have heard of the last change of the list. */
    const listed = async (count: number): Promise<void> => {
      for (const { index } of cluster.nodes)
        await eventually('the list', async () => (await cluster.ask(index, { op: 'list' })).databases.length === count)
    }

    beforeAll(async () => {
      cluster = the()
      client = cluster.httpClient()
      await write(
        'shop-a',
        'CREATE TABLE orders (id INTEGER PRIMARY KEY, total REAL)',
        'INSERT INTO orders VALUES (1, 5)',
      )
      for (const name of SHOPS.slice(1)) await addShop(name)
      await hibernate(cluster, 0, 'shop-a')
      await listed(3)
    })
    afterEach(() => Promise.all(started.splice(0).map(({ stop }) => stop('SIGKILL'))))
    afterAll(() => deleteAll(cluster))

    test('collect keeps exact values, reads nothing a second time, and wakes no database', async () => {
      const sql = "SELECT total, 9223372036854775807 AS big, x'00ff' AS b, NULL AS n, '007' AS t, 0.1 AS r FROM orders"
      expect(await collect('exact.db', sql)).toEqual({ code: 0, stdout: 'exact.db: 3 databases, 3 read\n', stderr: '' })
      const quoted = 'SELECT database, quote(total), quote(big), quote(b), quote(n), quote(t), r FROM rows ORDER BY 1'
      expect(read('exact.db', quoted)).toEqual(
        SHOPS.map((name) => `${name},5.0,9223372036854775807,X'00FF',NULL,'007',0.1`),
      )
      const asOperator = ['--data-dir', nodeAt(cluster, 1).dataDir, '--match', 'demo_*']
      expect(await collect('exact.db', sql, ...asOperator)).toMatchObject({
        code: 0,
        stdout: says('3 databases, 0 read'),
      })
      expect(await db('changes')).toMatchObject({ code: 0 })
      expect(await db('query', '--match', '*', ORDERS)).toMatchObject({ code: 0 })
      expect([cluster.rqliteds(), await client.databases.list({ status: 'active' })]).toEqual([[], []])
    })

    test('a credential sees only its own databases, and a narrow token is refused', async () => {
      const token = await startCommand(initOf(), ['keys', 'token', 'shop-b', '--table', 'orders']).ended
      const commands = [['changes'], ['query', '--match', '*', ORDERS], ['collect', '--into', 'own.db', ORDERS]]
      for (const args of commands) {
        const refused = await start(args, token.stdout.trim()).ended
        expect(refused).toMatchObject({ code: 1, stdout: '', stderr: says('this token may not use') })
        expect(existsSync(pathOf('own.db'))).toBe(false)
        const own = await start(args, cluster.keys.one).ended
        expect([own.code, own.stdout + own.stderr]).toEqual([0, expect.not.stringMatching(/shop-[ac]|3 databases/)])
      }
      expect([read('own.db'), hasBytes(pathOf('own.db'), 'shop-a')]).toEqual([['shop-b,1,5'], false])
      expect(await start(['changes'], cluster.keys.stranger).ended).toEqual({ code: 0, stdout: '', stderr: '' })
      expect(await start(commands[2] ?? [], cluster.keys.stranger).ended).toMatchObject({
        code: 1,
        stderr: says('own.db was collected from another application: demo'),
      })
    })

    test('a write and a mistake leave no file that blocks the corrected query, whose file then refuses others', async () => {
      expect(await collect('first.db', 'DELETE FROM orders')).toMatchObject({ code: 1, stderr: says('read') })
      expect(await collect('first.db', ORDERS, '--match', 'shp-*')).toMatchObject({ code: 1, stderr: says('shp-*') })
      expect(existsSync(pathOf('first.db'))).toBe(false)
      expect(await collect('first.db', 'SELECT * FROM order_')).toMatchObject({
        code: 1,
        stderr: says('no such table'),
      })
      expect(await collect('first.db')).toMatchObject({ code: 0 })
      const before = readFileSync(pathOf('first.db'))
      expect(await collect('first.db', 'SELECT 1')).toMatchObject({ code: 1, stderr: says(`another query: ${ORDERS}`) })
      expect([readFileSync(pathOf('first.db')).equals(before), read('first.db').length]).toEqual([true, 3])
    })

    test('a terminal shows the progress', async () => {
      const terminal = new CommandTerminal(initOf(), ['db', 'collect', '--into', 'shown.db', ORDERS, '--follow'])
      try {
        await terminal.shows('3 of 3 databases')
        await terminal.shows('shown.db: 3 databases, 3 read')
        terminal.type('\u0003')
        expect(await terminal.ended()).toBe(0)
      } finally {
        terminal.stop()
      }
    })

    test('Ctrl+C in the middle of a pass ends both with exit code 1', async () => {
      const endless = 'WITH RECURSIVE c(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM c) SELECT count(*) FROM c'
      for (const more of [[], ['--follow']]) {
        const command = start(['collect', '--into', 'slow.db', endless, '--match', 'shop-a', '--timeout', '3', ...more])
        await eventually('it has the lock', () => existsSync(pathOf('slow.db-lock')))
        expect(await command.stop('SIGINT')).toMatchObject({ code: 1, stderr: says('slow.db is incomplete') })
      }
    })

    test('changes continues from its position, or begins from now', async () => {
      const changes = async (...more: string[]) =>
        sorted((await db('changes', '--position', 'at.json', ...more)).stdout)
      expect(await changes()).toEqual(SHOPS.map((name) => `created ${name}`))
      expect(await changes()).toEqual([])
      const follower = start(['changes', '--follow', '--from-now', '--json', '--position', 'now.json'])
      await eventually('it has a position', () => existsSync(pathOf('now.json')))
      await addShop('shop-d')
      await eventually('it prints the new database', () => follower.output.stdout.includes('shop-d'))
      await listed(4)
      expect(await changes()).toEqual(['created shop-d'])
      await write('shop-b', 'INSERT INTO orders VALUES (2, 7.5)')
      await client.databases.delete('shop-d')
      await eventually('it prints both', () =>
        ['shop-b', 'deleted'].every((text) => follower.output.stdout.includes(text)),
      )
      await listed(3)
      expect(await changes()).toEqual(['changed shop-b', 'deleted shop-d'])
      const { code, stdout } = await follower.stop('SIGTERM')
      expect([code, sorted(stdout).map((line) => JSON.parse(line))]).toEqual([
        0,
        [
          { database: 'shop-b', change: 'changed', position: expect.any(String) },
          { database: 'shop-d', change: 'created', position: expect.any(String) },
          { database: 'shop-d', change: 'deleted' },
        ],
      ])
      expect(await db('changes', '--position', 'at.json', '--match', 'shop-a')).toMatchObject({
        code: 1,
        stderr: says('another feed'),
      })
      const stored = JSON.parse(readFileSync(pathOf('at.json'), 'utf8'))
      writeFileSync(pathOf('at.json'), JSON.stringify({ ...stored, positions: [['shop-a', 'x']] }))
      expect(await db('changes', '--position', 'at.json')).toMatchObject({
        code: 1,
        stderr: says('at.json is damaged'),
      })
      expect(await collect('')).toMatchObject({ code: 1, stderr: says('Expected the name of a file') })
      writeFileSync(pathOf('notes.txt'), 'mine')
      expect(await db('changes', '--position', 'notes.txt')).toMatchObject({
        code: 1,
        stderr: says('no position file'),
      })
    })

    test('a result above the limit is a failure of its database, until it is small again', async () => {
      const fill = `WITH RECURSIVE c(n) AS (SELECT 9 UNION ALL SELECT n + 1 FROM c LIMIT ${ROWS_MAX}) SELECT n, 1 FROM c`
      await write('shop-b', `INSERT INTO orders ${fill}`)
      for (const _ of ['first run', 'second run']) {
        expect(await collect('first.db')).toMatchObject({
          code: 1,
          stderr: expect.stringMatching(new RegExp(`^shop-b: .*${ROWS_MAX}.*incomplete: 1 of 3 databases`, 's')),
        })
        expect(read('first.db')).toEqual(['shop-a,1,5', 'shop-c,1,5'])
        expect(read('first.db', 'SELECT database, code FROM dbcluster_errors')).toEqual(['shop-b,RESULT_TOO_LARGE'])
      }
      await write('shop-b', 'DELETE FROM orders WHERE id > 1')
      expect([(await collect('first.db')).code, read('first.db').length]).toEqual([0, 3])
    })

    test('a follower refuses a second collector, reports other columns once, and outlasts a migration and an empty selection', async () => {
      const follower = start(['collect', '--into', 'live.db', ORDERS, '--match', 'shop-*', '--follow'])
      const holds = (...rows: string[]) => eventually(`the file has ${rows}`, () => `${read('live.db')}` === `${rows}`)
      const again = () => collect('live.db', ORDERS, '--match', 'shop-*')
      const migrate = (name: string) => write(name, "ALTER TABLE orders ADD note DEFAULT 'secret'")
      await holds(...SHOPS.map((name) => `${name},1,5`))
      expect(await again()).toMatchObject({ code: 1, stderr: says('is writing to') })
      await migrate('shop-a')
      await holds('shop-b,1,5', 'shop-c,1,5')
      await write('shop-b', 'UPDATE orders SET total = 6')
      await holds('shop-b,1,6', 'shop-c,1,5')
      expect(follower.output.stderr).toBe('shop-a: its columns are (id, total, note), but the table has (id, total)\n')
      for (const name of SHOPS.slice(1)) await migrate(name)
      await holds('shop-a,1,5,secret', 'shop-b,1,6,secret', 'shop-c,1,5,secret')
      for (const name of SHOPS) await client.databases.erase(name)
      await holds()
      await eventually('no byte is left', () => !hasBytes(pathOf('live.db'), 'secret'))
      expect(await follower.stop('SIGTERM')).toMatchObject({ code: 0 })
      expect(await again()).toMatchObject({ code: 0, stdout: says('0 databases') })
    })
  })
