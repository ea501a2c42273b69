import { eventually, LAST_NODE, type TestCluster } from '@dbcluster/testkit'
import { beforeAll, describe, expect, test } from '@jest/globals'
import { createClient } from '@libsql/client/http'
import { createClient as createWebSocketClient } from '@libsql/client/ws'
import { hibernate } from '../support/asleep.js'
import { runCommand } from '../support/command.js'
import { makeRowsSoon, rowsAt } from '../support/rows.js'

const UUID = '3f2b8c1e-5a4d-4e6f-9b7a-0c1d2e3f4a5b'
const NAMES = ['1e5', UUID, 'tenant-a', 'tenant-b']

export const LIST_KEYS = { two: { app: 'demo', scope: 'admin', databases: [UUID, '1e5'] } } as const

/** Pages and filters, and names that begin with a digit. Needs a network without databases or backups. The tests follow one another. */
export const describeLists = (of: () => TestCluster): void =>
  describe('lists', () => {
    let cluster: TestCluster
    beforeAll(async () => {
      cluster = of()
      for (const name of NAMES) await makeRowsSoon(cluster, name, [1])
      await hibernate(cluster, 0, 'tenant-b')
    })

    const dbcluster = async (...args: readonly string[]): Promise<string> => {
      const way = args.includes('--url') ? [] : ['--data-dir', cluster.nodes[LAST_NODE]?.dataDir ?? '']
      const init = { directory: cluster.directory, variables: { DBCLUSTER_API_KEY: cluster.key } }
      const { code, stdout, stderr } = await runCommand(init, [...args, ...way])
      if (code !== 0) throw new Error(stderr)
      return stdout
    }

    const listed = async (...args: readonly string[]): Promise<readonly string[]> =>
      JSON.parse(await dbcluster(...args, '--json')).databases.map(({ database }: { database: string }) => database)

    const get = async (path: string, key = cluster.key): Promise<unknown> =>
      (await cluster.http.request(path, { key })).body

    test('the HTTP API has pages and filters, and answers without them as ever', async () => {
      await dbcluster('db', 'set', 'demo_tenant-a', 'labels.plan=pro', 'labels.region=eu')
      expect(await get('/v1/database/list')).toEqual({ databases: NAMES })
      expect(await get('/v1/database/list?limit=3')).toEqual({
        databases: NAMES.slice(0, 3),
        next_cursor: 'demo_tenant-a',
      })
      for (const [query, databases] of [
        ['limit=3&cursor=demo_tenant-a', ['tenant-b']],
        ['pattern=tenant-*', ['tenant-a', 'tenant-b']],
        ['prefix=3', [UUID]],
        ['status=hibernating', ['tenant-b']],
        ['label=plan=pro&label=region=eu', ['tenant-a']],
      ] as const)
        await eventually(
          query,
          async () => expect(await get(`/v1/database/list?${query}`)).toEqual({ databases, next_cursor: null }) ?? true,
        )
      expect(await get('/v1/database/list?limit=5', cluster.keys.two)).toEqual({
        databases: ['1e5', UUID],
        next_cursor: null,
      })
      expect(await get('/v1/databases?prefix=tenant&limit=1')).toMatchObject({
        databases: [{ database: 'tenant-a', labels: { plan: 'pro' } }],
        total: 2,
        next_cursor: 'demo_tenant-a',
      })
      expect(await get('/v1/network/map?cursor=demo_tenant-a')).toMatchObject({
        databases: ['demo_tenant-b'],
        nodes: cluster.nodes.map(() => ({ databases: [0], states: 's' })),
      })
      for (const query of ['limit=0', 'limit=1001', 'cursor=a', 'label=plan', 'status=asleep', 'pattern=%25'])
        expect((await cluster.http.get(`list?${query}`)).status).toBe(400)
    })

    test('the SDK goes through the pages, over libp2p and over HTTP', async () => {
      for (const { databases } of [cluster.client(), cluster.httpClient()]) {
        const names: string[] = []
        for await (const name of databases.iterate({ limit: 1 })) names.push(name)
        expect(names).toEqual(NAMES)
        expect(await databases.list({ labels: { plan: 'pro', region: 'eu' } })).toEqual(['tenant-a'])
        expect(await databases.listPage({ pattern: '*-b' })).toEqual({
          databases: ['tenant-b'],
          nextCursor: null,
        })
      }
    })

    test('the command filters, as an operator and as an application', async () => {
      expect(await dbcluster('db', 'list', '--label', 'plan=pro')).toMatch(
        /\ndemo_tenant-a +active +(\d) of \1 .*plan=pro,region=eu.*\n$/,
      )
      expect(await listed('db', 'list', '--pattern', 'tenant-*', '--sort', 'requests')).toHaveLength(2)
      expect(await listed('db', 'list', '--limit', '1', '--cursor', 'demo_1e5')).toEqual([`demo_${UUID}`])
      expect(await listed('db', 'list', '--status', 'hibernating', '--url', cluster.gateway.url)).toEqual(['tenant-b'])
    })

    test('a UUID is a name for libSQL clients, through sleep and wake', async () => {
      await hibernate(cluster, 0, UUID)
      const url = `${cluster.gateway.url}/db/${UUID}/`
      await createClient({ url, authToken: cluster.keys.two ?? '' }).execute('INSERT INTO rows VALUES (2)')
      const socket = createWebSocketClient({ url: url.replace('http', 'ws'), authToken: cluster.key })
      await socket.execute('INSERT INTO rows VALUES (3)').finally(() => socket.close())
      expect((await cluster.http.post('query', { database: UUID, sql: 'SELECT sum(n) FROM rows' })).body).toMatchObject(
        {
          rows: [[6]],
        },
      )
    })

    test('such a database is backed up, listed as deleted, and restored under a name of digits', async () => {
      expect(await dbcluster('backup', 'now', '--prefix', '3f2b')).toMatch(new RegExp(`^demo_${UUID}: [^\\n]*\\n$`))
      await expect(dbcluster('backup', 'now', 'demo_1e5', '--prefix', '3')).rejects.toThrow('filters')
      const client = cluster.client(LAST_NODE)
      await client.databases.delete(UUID)
      await eventually(
        'it is listed as deleted',
        async () => (await listed('backup', 'list', '--deleted')).join() === `demo_${UUID}`,
      )
      const all: string[] = []
      for await (const { database } of client.backups.iterate({ limit: 1 })) all.push(database)
      expect(all).toEqual(NAMES.map((name) => `demo_${name}`))
      expect((await client.backups.list()).map(({ database }) => database)).toEqual(all)
      await dbcluster('db', 'restore', `demo_${UUID}`, '--as', '007')
      expect(await rowsAt(cluster, LAST_NODE, '007')).toEqual([1, 2, 3])
    })

    test('one selector serves list, set, query and migrate, and a pattern leaves out a restored copy', async () => {
      await dbcluster('backup', 'now', 'demo_tenant-a')
      await dbcluster('db', 'restore', 'demo_tenant-a', '--as', 'tenant-a-before')
      const selector = ['--match', 'demo_tenant-*', '--match', 'demo_1e5']
      expect(await listed('db', 'list', ...selector)).toEqual(['demo_1e5', 'demo_tenant-a', 'demo_tenant-b'])
      expect(await listed('db', 'list', ...selector, '--copies', '--exclude', '*-b')).toEqual([
        'demo_1e5',
        'demo_tenant-a',
        'demo_tenant-a-before',
      ])
      const changed = await dbcluster('db', 'set', ...selector, '--exclude', 'tenant-a', 'labels.ring=1')
      expect(changed.trim().split('\n').sort()).toEqual(['1e5 labels.ring=1', 'tenant-b labels.ring=1'])
      const sql = "SELECT n, 'a,b' AS text FROM rows"
      expect(
        await dbcluster(
          'db',
          'query',
          '--match',
          'tenant-*',
          '--url',
          cluster.gateway.url,
          '--mode',
          'csv',
          '--headers',
          sql,
        ),
      ).toBe('database,n,text\ntenant-a,1,"a,b"\ntenant-b,1,"a,b"\n')
      expect(JSON.parse(await dbcluster('db', 'query', ...selector, '--json', 'SELECT n FROM rows'))).toEqual(
        ['1e5', 'tenant-a', 'tenant-b'].map((database) => ({ database, n: 1 })),
      )
      await expect(dbcluster('db', 'query', ...selector, '--match', 'demo_tenat-a', sql)).rejects.toThrow(
        'matches tenat-a',
      )
      await expect(dbcluster('db', 'query', ...selector, 'DELETE FROM rows')).rejects.toThrow(/read/)
    })

    test('a query over many lists its failures, and neither wakes nor creates a database', async () => {
      await cluster.ask(0, {
        op: 'execute',
        database: 'tenant-a',
        statement: { sql: 'ALTER TABLE rows RENAME TO other' },
      })
      for (const { databases } of [cluster.client(), cluster.httpClient()]) {
        const seen = []
        const options = { args: [41] }
        for await (const one of databases.query(
          { match: ['tenant-*', 'typo', '1e5'] },
          'SELECT n + ? AS n FROM rows',
          options,
        ))
          seen.push([one.database, one.error === undefined ? one.rows : one.error.code])
        expect(seen).toEqual([
          ['1e5', [{ n: 42 }]],
          ['tenant-a', 'SQL_ERROR'],
          ['tenant-b', [{ n: 42 }]],
          ['typo', 'DATABASE_NOT_FOUND'],
        ])
        expect(await databases.list({ match: ['typo'] })).toEqual([])
        expect(await databases.list({ match: [] })).toEqual([])
        expect(await databases.list({ match: ['tenant-*'], status: 'hibernating' })).toEqual(['tenant-b'])
      }
      await expect(dbcluster('db', 'query', '--match', 'demo_tenant-*', 'SELECT n FROM rows')).rejects.toThrow(
        /^Left out .*: tenant-a-before\ntenant-a: .*no such table: rows.*\n1 of 2 databases failed/,
      )
    })

    test('a deletion of many asks for their number, and goes on behind one that fails', async () => {
      await dbcluster('db', 'set', 'demo_tenant-a', 'protected=true')
      const remove = (answer: string) =>
        runCommand(
          { directory: cluster.directory },
          ['db', 'delete', '--match', 'demo_tenant-*', '--data-dir', cluster.nodes[LAST_NODE]?.dataDir ?? ''],
          answer,
        )
      await expect(dbcluster('db', 'delete', '--app', 'demo', '--prefix', '', '--yes')).rejects.toThrow(
        '--prefix is empty',
      )
      await expect(
        dbcluster('db', 'delete', '--app', 'demo', '--match', 'tenant-*', '--exclude', 'demo_tenant-b', '--yes'),
      ).rejects.toThrow('does not leave out tenant-b')
      expect(await remove('3\n')).toMatchObject({ code: 1, stdout: expect.not.stringContaining('is deleted') })
      const { code, stdout, stderr } = await remove('2\n')
      expect([code, stdout]).toEqual([
        1,
        expect.stringContaining('tenant-b is deleted; for 7 days, `dbcluster db restore demo_tenant-b`'),
      ])
      expect(stderr).toMatch(/tenant-a: .*protected.*\n1 of 2 databases failed/)
      expect(await listed('db', 'list', '--prefix', 'tenant')).toEqual(['demo_tenant-a', 'demo_tenant-a-before'])
    })
  })
