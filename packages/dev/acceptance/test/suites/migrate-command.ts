import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { prepareMigrations } from '@dbcluster/client'
import { appProgram, eventually, signalProcess, type TestCluster } from '@dbcluster/testkit'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { runCommand } from '../support/command.js'
import { deleteAll } from '../support/rows.js'
import { expectShop, SHOP } from './schema-migrations.js'

const TENANTS = Array.from({ length: 6 }, (_, at) => `tenant-${at}`)
const ALL = ['--match', 'tenant-*']

/** Needs three nodes without databases, and the key `writer`. The tests follow one another. */
export const describeMigrateCommand = (of: () => TestCluster): void =>
  describe('dbcluster migrate', () => {
    let cluster: TestCluster
    const write = (file: string, sql: string) => writeFile(join(cluster.directory, 'migrations', file), sql)
    const open = (name: string) => cluster.httpClient().database(name, { open: false })

    beforeAll(async () => {
      cluster = of()
      for (const name of [...TENANTS, 'other']) {
        await cluster.ask(0, { op: 'create', database: name, wake: false })
        await cluster.ask(0, { op: 'changeSettings', database: name, hibernation_timeout: '1h' })
      }
      await mkdir(join(cluster.directory, 'migrations'))
      for (const { name, sql } of SHOP) await write(`${name}.sql`, `${sql}\n-- +goose Down\nDROP TABLE runs;\n`)
    }, 240_000)
    afterAll(() => deleteAll(cluster))

    const overHttp = (...args: readonly string[]) =>
      runCommand({ directory: cluster.directory, variables: { DBCLUSTER_API_KEY: cluster.keys.writer ?? '' } }, [
        'migrate',
        'migrations',
        '--url',
        cluster.gateway.url,
        ...args,
      ])
    const operatorArgs = (...args: readonly string[]): readonly string[] => [
      'migrate',
      'migrations',
      '--data-dir',
      cluster.nodes[0]?.dataDir ?? '',
      ...args,
    ]
    const asOperator = (...args: readonly string[]) =>
      runCommand({ directory: cluster.directory }, operatorArgs(...args))

    test('a status and a dry run wake no database, and no form of the command creates one', async () => {
      expect(await overHttp(...ALL, '--status')).toEqual({
        code: 2,
        stdout: `pending 1_shop, 2_rows, 10_rebuild\n  in 6 databases: ${TENANTS.join(', ')}\n6 databases: 6 pending\n`,
        stderr: expect.not.stringContaining('What to do'),
      })
      const dryRun = await asOperator('--match', 'demo_tenant-?', '--dry-run')
      expect(dryRun).toMatchObject({
        code: 0,
        stdout: expect.stringContaining('10_rebuild.sql: 8 statements, with foreign'),
      })
      expect(dryRun.stdout).not.toContain('DROP TABLE runs')
      for (const [args, message] of [
        [['typo'], 'DATABASE_NOT_FOUND'],
        [['--match', 'typo*'], 'no database of the application matches typo*'],
        [[], 'no database is named'],
        [[...ALL, '--baseline', '7'], 'there is no migration "7"'],
      ] as const)
        expect(await overHttp(...args)).toMatchObject({ code: 1, stderr: expect.stringContaining(message) })
      expect(await cluster.client().databases.list()).toEqual(['other', ...TENANTS])
      expect(cluster.rqliteds()).toEqual([])
    }, 120_000)

    test('a label selects a database, which sleeps again afterwards', async () => {
      await (await open('tenant-5')).changeSettings({ labels: { ring: 'canary' } })
      await eventually(
        'the label is known',
        async () => (await overHttp('--label', 'ring=canary', '--status')).code === 2,
      )
      expect(await overHttp('--label', 'ring=canary')).toMatchObject({
        code: 0,
        stdout: 'tenant-5: applied 1_shop, 2_rows, 10_rebuild\n1 database: 1 migrated\n',
      })
      expect(cluster.rqliteds()).toEqual([])
    }, 120_000)

    test('each file is applied once, though a runner is killed, two race, and a node dies meanwhile', async () => {
      const killed = spawn(
        process.execPath,
        [appProgram('cli'), ...operatorArgs('--app', 'demo', ...ALL, '--concurrency', '2')],
        {
          // Under `npm test`, the command would look for the folder where that was typed.
          env: { ...process.env, INIT_CWD: cluster.directory },
          stdio: ['ignore', 'pipe', 'inherit'],
        },
      )
      killed.stdout.once('data', () => killed.kill('SIGKILL'))
      expect(await once(killed, 'close')).toEqual([null, 'SIGKILL'])
      expect(await overHttp(...ALL, '--status')).toMatchObject({
        code: 2,
        stderr: expect.not.stringContaining('  in '),
      })

      const racing = Promise.all([overHttp(...ALL, '--json'), asOperator('--app', 'demo', ...ALL, '--json')])
      const victim = cluster.nodes[2]
      await eventually('the runners are in the middle', () =>
        victim?.rqliteds().some(({ database }) => database > 'demo_tenant-2'),
      )
      await victim?.kill('SIGKILL')
      for (const rqlited of victim?.rqliteds() ?? []) signalProcess(rqlited, 'SIGKILL')
      await victim?.start()
      for (const { code, stdout } of await racing)
        expect([code, JSON.parse(stdout)]).toMatchObject([0, { counts: { failed: 0 } }])
      await cluster.settled()
      for (const name of TENANTS) await expectShop(await open(name))
      expect(await overHttp(...ALL, '--status')).toMatchObject({ code: 0, stdout: '6 databases: 6 up to date\n' })
      expect((await (await open('other')).schema({ peek: true })).tables).toEqual([])
    }, 300_000)

    test('a run stops after five failures, and lists them with file and line', async () => {
      await write(
        '11_id.sql',
        '-- Fails while runs has rows.\nALTER TABLE runs ADD id;\nINSERT INTO users (name) SELECT id FROM runs;',
      )
      const { code, stdout, stderr } = await overHttp(...ALL, '--concurrency', '1')
      expect([code, stdout]).toEqual([1, '6 databases: 5 failed, 1 not tried\n'])
      expect(stderr).toContain(
        `11_id.sql:3: NOT NULL constraint failed: users.name (SQLITE_CONSTRAINT_NOTNULL)\n  in 5 databases: ${TENANTS.slice(0, 5).join(', ')}\n`,
      )
      await write('11_id.sql', 'ALTER TABLE runs ADD id;')
      expect(await asOperator('demo_tenant-0', 'demo_tenant-1')).toMatchObject({ code: 0 })
    }, 120_000)

    test('a changed file is reported, and one that is only saved in another way is not', async () => {
      await write('11_id.sql', '\ufeff-- An id.\r\nALTER TABLE runs\r\n  ADD id\r\n')
      expect(await overHttp('tenant-0', 'tenant-1', '--status')).toMatchObject({ code: 0 })
      await write('11_id.sql', 'ALTER TABLE runs ADD id INTEGER')
      expect(await overHttp(...ALL, '--status')).toMatchObject({
        code: 1,
        stderr: expect.stringContaining('11_id changed after this database got it (CONFLICT)\n  in 2 databases'),
      })
      const { code, stdout } = await overHttp(...ALL, '--accept-changed', '11_id.sql')
      expect([code, stdout.match(/recorded/g)?.length, stdout.match(/applied/g)?.length]).toEqual([0, 2, 4])
    }, 120_000)

    test('a key that only writes learns from all nodes whether a template is being copied', async () => {
      await open('shop-template').then((db) => db.execute('CREATE TABLE mark (a)'))
      const { code, stdout, stderr } = await overHttp('--match', 'shop-template')
      expect([code, stdout]).toEqual([0, expect.stringContaining('1 migrated')])
      expect(stderr).not.toContain('does not list its jobs')
    }, 120_000)

    test('a migration can repair a foreign key that SQLite cannot check, and a baseline skips nothing in an empty database', async () => {
      const migrations = await prepareMigrations([
        { name: 'broken', sql: 'CREATE TABLE p (a); CREATE TABLE c (a REFERENCES p (a))' },
        { name: 'repair', sql: 'DROP TABLE p; CREATE TABLE p (a UNIQUE)' },
      ])
      expect((await migrations.apply(await open('other'), { baseline: 'broken' })).applied).toEqual([
        'broken',
        'repair',
      ])
    }, 120_000)
  })
