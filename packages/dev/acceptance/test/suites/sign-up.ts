import { setTimeout as pause } from 'node:timers/promises'
import { type Client, createClient } from '@dbcluster/client'
import { eventually, REPEAT, type TestCluster } from '@dbcluster/testkit'
import { beforeAll, describe, expect, test } from '@jest/globals'
import { chanceFrom } from '../support/chance.js'
import { runCommand } from '../support/command.js'
import { killAll, nodeAt } from '../support/placement.js'

/** `DBCLUSTER_TEST_REPEAT=50` plays 200. */
const SIGN_UPS = Math.ceil(4 * REPEAT)
const RESTARTS = 3 * Math.ceil(SIGN_UPS / 70)
const AT_ONCE = 4
const chance = chanceFrom(Number(process.env.DBCLUSTER_TEST_SEED ?? 1))
const PLANS = [['free'], ['pro']]

export const SIGN_UP_SETS = [
  ...['database.create_on_majority=true', 'database.hibernation_timeout=1s', 'database.max_awake=32'],
  ...[`database.max_databases=${SIGN_UPS + 20}`, 'http.listen=127.0.0.1:0', 'http.processes=1'],
]

/** Needs three nodes without databases, `SIGN_UP_SETS`, and the key `writer`. */
export const describeSignUps = (of: () => TestCluster): void =>
  describe('sign-ups', () => {
    let cluster: TestCluster
    let client: Client

    beforeAll(async () => {
      cluster = of()
      client = cluster.httpClient()
      const template = await client.database('template')
      await template.transaction(['CREATE TABLE plans (name TEXT)', "INSERT INTO plans VALUES ('free'), ('pro')"])
      await template.changeSettings({ maxSize: '8MiB', protected: true, labels: { role: 'template' } })
    })

    const handleOf = (name: string) => client.database(name, { open: false })
    const plansOf = async (name: string): Promise<unknown> =>
      (await (await handleOf(name)).query('SELECT name FROM plans', [], { peek: true })).values

    describe('a sign-up', () => {
      const acme = { from: 'template', labels: { plan: 'pro' }, settings: { expiresAt: '30d' }, owner: 'user-1' }

      test('has the rows and the limit of its template and its own labels, and a repeat changes nothing', async () => {
        const both = await Promise.all([0, 1].map((node) => cluster.client(node).databases.create('acme', acme)))
        expect(both.map(({ created }) => created).sort()).toEqual([false, true])
        const database = await handleOf('acme')
        const settings = await database.settings()
        expect(settings).toMatchObject({ maxSize: 8 * 2 ** 20, protected: false, expiresAt: expect.any(String) })
        expect(settings.labels).toEqual({ plan: 'pro' })
        await database.execute("INSERT INTO plans VALUES ('own')")
        await database.changeSettings({ labels: { plan: 'free' } })

        const again = { database: 'acme', ...acme, settings: { expires_at: '30d' } }
        expect((await cluster.http.post('create', again)).body).toMatchObject({
          created: false,
        })
        expect(await plansOf('acme')).toEqual([...PLANS, ['own']])
        expect(await database.settings()).toEqual({ ...settings, labels: { plan: 'free' } })
      })

      test.each([
        ['another owner', 'acme', { ...acme, owner: 'user-2' }, 'CONFLICT'],
        ['no owner', 'acme', { ...acme, owner: undefined }, 'CONFLICT'],
        ['other labels', 'acme', { ...acme, labels: { plan: 'free' } }, 'CONFLICT'],
        ['the name of a database that no sign-up has made', 'template', {}, 'CONFLICT'],
        ['a misspelt template', 'new', { from: 'tempalte' }, 'DATABASE_NOT_FOUND'],
        [
          'a limit below the size of the template',
          'new',
          { from: 'template', settings: { maxSize: 1 } },
          'DATABASE_FULL',
        ],
        ['a bad label', 'new', { labels: { 'a b': '' } }, 'INVALID_VALUE'],
        [
          '17 labels',
          'new',
          { labels: Object.fromEntries([...'abcdefghijklmnopq'].map((key) => [key, ''])) },
          'INVALID_VALUE',
        ],
        ['a database that never sleeps', 'new', { settings: { hibernationTimeout: 0 } }, 'INVALID_VALUE'],
        ['a key that has expired', 'new', { key: { expiresAt: new Date(0) } }, 'INVALID_VALUE'],
        ['an empty owner', 'new', { owner: '' }, 'INVALID_REQUEST'],
      ])('with %s is refused', async (_, name, options, code) => {
        await expect(client.databases.create(name, options)).rejects.toMatchObject({ code, hint: expect.any(String) })
        expect(await client.databases.list()).toEqual(['acme', 'template'])
      })

      test('without a template is empty, and no other sign-up fills it', async () => {
        const request = { op: 'create', database: 'blank', owner: 'user-1', call: 'c'.repeat(32) } as const
        expect(await cluster.ask(0, request)).toMatchObject({ created: true })
        expect(await cluster.ask(1, request)).toMatchObject({ created: true })
        await expect(client.databases.create('blank', { from: 'template' })).rejects.toMatchObject({ code: 'CONFLICT' })
        const blank = await handleOf('blank')
        await blank.execute('CREATE TABLE t (a)')
        expect((await blank.query('PRAGMA integrity_check')).values).toEqual([['ok']])

        await client.databases.delete('blank')
        await eventually(
          'node 2 knows the deletion',
          async () => !(await cluster.ask(2, { op: 'list' })).databases.includes('blank'),
        )
        await expect(cluster.ask(2, request)).rejects.toMatchObject({ code: 'CONFLICT' })
      })

      test('gives a key for its database alone, and on a repeat only to its owner', async () => {
        const withKey = (name: string, owner?: string) =>
          client.databases.create(name, {
            from: 'template',
            owner,
            key: { name: 'app', expiresAt: '2100-01-01T00:00:00Z' },
          })
        const first = await withKey('anonymous')
        expect(first.key).toMatchObject({
          name: 'app',
          scope: 'write',
          database: 'anonymous',
          expiresAt: '2100-01-01T00:00:00.000Z',
        })
        await expect(withKey('anonymous')).rejects.toMatchObject({ code: 'CONFLICT' })
        await withKey('owned', 'user-1')
        await expect(withKey('owned', 'user-2')).rejects.toMatchObject({ code: 'CONFLICT' })
        const { created, key } = await withKey('owned', 'user-1')
        expect([created, (await client.keys.list({ database: 'owned' })).length]).toEqual([false, 2])
        const write = (database: string) =>
          cluster.ask(
            1,
            { op: 'execute', database, statement: { sql: 'DELETE FROM plans' } },
            { credential: key?.key ?? '' },
          )
        await write('owned')
        await expect(write('anonymous')).rejects.toMatchObject({ code: 'FORBIDDEN' })
      })

      test('and a branch take labels only from an admin', async () => {
        const writer = createClient({ url: cluster.gateway.url, apiKey: cluster.keys.writer ?? '' })
        const labels = { plan: 'pro' }
        await expect(writer.databases.create('new', { labels })).rejects.toMatchObject({ code: 'FORBIDDEN' })
        await expect(writer.databases.create('new', { key: true })).rejects.toMatchObject({ code: 'FORBIDDEN' })
        expect(await client.databases.list({ prefix: 'new' })).toEqual([])
        const template = await writer.database('template')
        await expect(template.branch('new', { labels })).rejects.toMatchObject({ code: 'FORBIDDEN' })
      })

      test('and a branch are commands too', async () => {
        const init = { directory: cluster.directory }
        const run = (line: string) =>
          runCommand(init, ['db', ...line.split(' '), '--data-dir', nodeAt(cluster, 0).dataDir])
        const create =
          'create demo_shop --from demo_template --owner user-3 --key-scope read max_size=1MiB labels.plan=pro'
        expect(await run(create)).toMatchObject({
          code: 0,
          stdout: expect.stringMatching(/^shop is created\n.* dbc_\w+\n$/),
        })
        const same = { from: 'template', owner: 'user-3', settings: { maxSize: 2 ** 20 }, labels: { plan: 'pro' } }
        expect(await client.databases.create('shop', same)).toMatchObject({ created: false })
        expect(await run('branch demo_shop pr --label pr=17 --label by=ci')).toMatchObject({ code: 0 })
        expect((await (await handleOf('pr')).settings()).labels).toEqual({ branch_of: 'shop', pr: '17', by: 'ci' })
      })
    })

    describe('while the nodes restart in turn and responses get lost', () => {
      const names = Array.from({ length: SIGN_UPS }, (_, at) => `customer-${at}`)
      const optionsOf = (name: string) => ({
        from: 'template',
        labels: { customer: name },
        settings: { maxSize: '2MiB' },
        owner: name,
      })
      const seen = { lost: 0, restarts: 0, onMajority: 0, glimpses: 0 }
      const keys = new Map<string, string>()
      const clusterIds = new Map<string, unknown>()

      /** The first response of each client gets lost, and a third of the others. A node that has restarted has another port. */
      const lossyClient = (): Client => {
        const { url } = cluster.gateway
        let responses = 0
        const lossy: typeof fetch = async (target, init) => {
          const node = cluster.nodes[chance.integer(0, 3)]
          const response = await fetch(String(target).replace(url, urlOf(node) ?? url), init)
          responses += 1
          if (responses > 1 && chance.happens(2 / 3)) return response
          seen.lost += 1
          await response.text()
          throw new TypeError('fetch failed')
        }
        return createClient({ url, apiKey: cluster.key, fetch: lossy })
      }
      const urlOf = (node: TestCluster['nodes'][number] | undefined): string | undefined => {
        try {
          return node?.running ? node.url : undefined
        } catch {
          // It has not announced its address yet.
          return undefined
        }
      }

      /** From the first moment at which a node shows the database, it is whole. */
      const watch = async (name: string, isOver: () => boolean): Promise<void> => {
        const database = await handleOf(name)
        for (let isLast = false; !isLast; await pause(100)) {
          isLast = isOver()
          const settings = await database.settings().catch(() => undefined)
          if (settings === undefined) continue
          expect(settings).toMatchObject({ maxSize: 2 * 2 ** 20, labels: { customer: name } })
          // Two replicas may have no majority now.
          const plans = await plansOf(name).catch((error: { code: string }) =>
            error.code.startsWith('SQL') ? error : undefined,
          )
          if (plans !== undefined) expect(plans).toEqual(PLANS)
          seen.glimpses += 1
          return
        }
      }

      const signUp = async (name: string): Promise<void> => {
        let isOver = false
        const made = lossyClient().databases.create(name, { ...optionsOf(name), key: true, timeoutMs: 180_000 })
        const ended = made.finally(() => {
          isOver = true
        })
        const [{ created, database, key }] = await Promise.all([ended, watch(name, () => isOver)])
        expect([name, created]).toEqual([name, true])
        const { clusterId, replicas } = await eventually(`${name} has a status`, () => database.status())
        clusterIds.set(name, clusterId)
        keys.set(name, key?.key ?? '')
        if (replicas.length === 2) seen.onMajority += 1
      }

      test(
        `each of ${SIGN_UPS} sign-ups exists once, whole, and ends with three replicas`,
        async () => {
          const waiting = [...names]
          const signUps = async (count: number): Promise<void> => {
            const batch = waiting.splice(0, count)
            const work = async (): Promise<void> => {
              for (let name = batch.shift(); name !== undefined; name = batch.shift()) await signUp(name)
            }
            await Promise.all(Array.from({ length: AT_ONCE }, work))
          }
          for (let turn = 0; turn < RESTARTS; turn += 1) {
            const node = nodeAt(cluster, turn % 3)
            const share = Math.ceil(waiting.length / (RESTARTS - turn))
            const quarter = Math.floor(share / 4)
            const stop = () => (turn % 2 === 0 ? killAll(node) : node.kill('SIGTERM'))
            // Some sign-ups meet the stop and the time without the node, some its return, and the others the repairs.
            await Promise.all([signUps(quarter || share), pause(turn === 0 ? 0 : chance.integer(0, 1_500)).then(stop)])
            await Promise.all([signUps(quarter), node.start().then(() => cluster.settled())])
            await signUps(quarter && share - 2 * quarter)
            seen.restarts += 1
          }

          // No request wakes them, so the repair must.
          for (const database of names) {
            const isWhole = async () => (await cluster.ask(0, { op: 'status', database })).replicas.length === 3
            await eventually(`${database} has three replicas`, isWhole, {
              limitMs: 120_000 + 3_000 * SIGN_UPS,
              everyMs: 500,
            })
          }
          expect(await client.databases.list({ prefix: 'customer-' })).toEqual([...names].sort())
          for (const name of names) {
            const { created, database } = await client.databases.create(name, optionsOf(name))
            const { clusterId, replicas } = await database.status()
            expect([name, created, clusterId, replicas.length]).toEqual([name, false, clusterIds.get(name), 3])
            expect(await client.keys.list({ database: name })).toHaveLength(1)
            for (const { index } of cluster.nodes) {
              const statement = { sql: 'SELECT name FROM plans' }
              const read = () =>
                cluster.ask(
                  index,
                  { op: 'query', database: name, statement, consistency: 'none' },
                  { credential: keys.get(name) ?? '' },
                )
              expect(await eventually(`node ${index} reads ${name}`, read)).toMatchObject({ rows: PLANS })
            }
          }
          process.stdout.write(`${SIGN_UPS} sign-ups: ${JSON.stringify(seen)}\n`)
          expect(seen.onMajority).toBeGreaterThan(0)
        },
        300_000 + 20_000 * SIGN_UPS,
      )
    })
  })
