import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { eventually, LAST_NODE, ofAnySize, startTestCluster, type TestCluster } from '@dbcluster/testkit'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { CommandTerminal, runCommand } from '../support/command.js'
import { documentedCommands } from '../support/documented-commands.js'
import { makeRows, makeRowsSoon, rowsAt } from '../support/rows.js'

let cluster: TestCluster
let store: string
beforeAll(async () => {
  store = await mkdtemp(join(tmpdir(), 'dbcluster-backups-'))
  // These tests are about whole copies. `lists-and-moments` has restores from the history.
  const sets = [`backup.directory=${store}`, 'backup.history_days=0', 'backup.check_interval=1s']
  cluster = await startTestCluster(ofAnySize({ sets }))
})
afterAll(async () => {
  await cluster?.stop()
  await rm(store, { recursive: true })
})

const dataDir = (): string => cluster.nodes[LAST_NODE]?.dataDir ?? ''

const run = (...args: readonly string[]) =>
  runCommand({ directory: cluster.directory }, [...args, '--data-dir', dataDir()])

const dbcluster = async (...args: readonly string[]): Promise<string> => {
  const { code, stdout, stderr } = await run(...args)
  if (code !== 0) throw new Error(stderr)
  return stdout
}

test('every command of docs/backups.md works as it is written there', async () => {
  await makeRowsSoon(cluster, 'users', [1, 2])
  // The node may have copied it by itself a moment ago.
  expect(await dbcluster('backup', 'now', 'demo_users')).toMatch(/^demo_users: (\d+ B stored|unchanged since .*Z)\n$/)
  expect(await dbcluster('backup', 'list')).toMatch(/^demo_users +\d+ +\d+ B +\d+ s ago$/m)
  const { backups } = await cluster.ask(0, { op: 'backupsOf', database: 'users' })
  const places = {
    'http://HOST:8080': cluster.gateway.url,
    '/var/lib/dbcluster': cluster.nodes[0]?.dataDir ?? '',
    '2026-12-17T16:30Z': backups.at(-1)?.taken_at ?? '',
  }
  const ask = async (command: readonly string[], remarks = /^$/): Promise<string> => {
    const variables = { DBCLUSTER_API_KEY: cluster.key }
    const answers = command.includes('--replace') ? ['--yes'] : []
    const { code, stdout, stderr } = await runCommand({ directory: cluster.directory, variables }, [
      ...command,
      ...answers,
    ])
    expect([command, code, stderr]).toEqual([command, 0, expect.stringMatching(remarks)])
    return stdout
  }
  for (const section of ['See backups, and make one now', 'Check backups'])
    for (const command of documentedCommands('backups.md', section, places))
      expect(await ask(command)).toMatch(/users|store/)

  const [beside = [], replacing = [], deleted = [], ...others] = documentedCommands(
    'backups.md',
    'Restore a database',
    places,
  )
  expect(others).toEqual([])
  await cluster.ask(0, { op: 'execute', database: 'users', statement: { sql: 'DELETE FROM rows' } })
  await ask(beside)
  expect(await rowsAt(cluster, LAST_NODE, 'users-before')).toEqual([1, 2])
  expect(await rowsAt(cluster, LAST_NODE, 'users')).toEqual([])
  await ask(replacing, new RegExp(`^users will hold what users held at ${backups.at(-1)?.taken_at} .*\n$`))
  expect(await rowsAt(cluster, 0, 'users')).toEqual([1, 2])
  await cluster.ask(0, { op: 'execute', database: 'users', statement: { sql: 'INSERT INTO rows VALUES (3)' } })
  await cluster.ask(0, { op: 'delete', database: 'users' })
  await eventually('all nodes know that it is gone', async () => {
    const lists = await Promise.all(cluster.nodes.map(({ index }) => cluster.ask(index, { op: 'list' })))
    return lists.every(({ databases }) => !databases.includes('users'))
  })
  await ask(deleted)
  expect(await rowsAt(cluster, 0, 'users')).toEqual([1, 2, 3])
})

test('a deleted database comes back with its last rows, at once and from the store', async () => {
  await makeRows(cluster, 'orders', [7])
  expect(await dbcluster('db', 'delete', 'demo_orders', '--yes')).toMatch(/^orders is deleted; /)
  await eventually('it is gone for the asked node', async () => {
    const { databases } = await cluster.ask(LAST_NODE, { op: 'list' })
    return !databases.includes('orders')
  })
  await dbcluster('db', 'restore', 'demo_orders')
  expect(await rowsAt(cluster, 0, 'orders')).toEqual([7])

  await eventually('its last copy is in the store', async () =>
    (await readdir(store, { recursive: true })).some((path) => /demo_orders\/.*-g1-final-.*\.json$/.test(path)),
  )
  expect(await dbcluster('backup', 'list', 'demo_orders')).not.toContain('quarantine')
  await dbcluster('db', 'restore', 'demo_orders', '--as', 'demo_orders-again')
  expect(await rowsAt(cluster, LAST_NODE, 'orders-again')).toEqual([7])
})

test('a database is replaced by its backup, and what it held until then can be restored too', async () => {
  await makeRows(cluster, 'books', [1])
  await dbcluster('backup', 'now', 'demo_books')
  const { taken_at } = (await cluster.ask(0, { op: 'backupsOf', database: 'books' })).backups.at(-1) ?? {}
  await cluster.ask(0, { op: 'execute', database: 'books', statement: { sql: 'INSERT INTO rows VALUES (2)' } })

  const { code, stderr } = await run('db', 'restore', 'demo_books')
  expect([code, stderr]).toEqual([1, expect.stringContaining('--replace')])
  const command = ['db', 'restore', 'demo_books', '--at', String(taken_at), '--replace']
  const unanswered = await run(...command)
  expect([unanswered.code, unanswered.stderr]).toEqual([1, expect.stringContaining('--yes')])
  const terminal = new CommandTerminal({ directory: cluster.directory }, [...command, '--data-dir', dataDir()])
  await terminal.shows('Type the name of the database to go on (demo_books): ')
  terminal.type('books\n')
  expect(await terminal.ended()).toBe(1)
  expect(await rowsAt(cluster, 0, 'books')).toEqual([1, 2])
  await dbcluster(...command, '--yes')
  expect(await rowsAt(cluster, 0, 'books')).toEqual([1])
  const { backups } = await cluster.ask(0, { op: 'backupsOf', database: 'books' })
  const end = String(backups.findLast(({ generation }) => generation === 1)?.taken_at)
  await dbcluster('db', 'restore', 'demo_books', '--at', end, '--as', 'demo_books-until-then')
  expect(await rowsAt(cluster, 0, 'books-until-then')).toEqual([1, 2])
})

test('a check of the backups finds a damaged one, and so do the scheduled tests of restores', async () => {
  await makeRows(cluster, 'notes', [1])
  await dbcluster('backup', 'now', 'demo_notes')
  expect(await dbcluster('backup', 'check', 'demo_notes')).toMatch(/^demo_notes +\d+ +\d+ s ago +ok$/m)
  const files = await readdir(store, { recursive: true })
  const file = join(store, files.findLast((path) => path.includes('demo_notes') && path.endsWith('.gz')) ?? '')
  // The size stays: a node would notice another one, and replace the backup by itself.
  await writeFile(file, (await readFile(file)).fill(0xff, 100, 110))

  const { code, stdout } = await run('backup', 'check')
  expect(stdout).toMatch(/^demo_notes +\d+ +\d+ s ago +1 DAMAGED$/m)
  expect(stdout).toContain('it cannot be decompressed')
  expect(stdout).toMatch(/^demo_users .* ok$/m)
  expect(code).toBe(1)
  const problem = async () =>
    (await run('status')).stdout.split('\n').find((line) => line.includes('restore of demo_notes failed'))
  await eventually('a scheduled test fails', async () => (await problem()) !== undefined, { everyMs: 1_000 })
  expect((await run('status')).stdout).toMatch(/^Last test of a restore: /m)

  expect(await dbcluster('backup', 'now', 'demo_notes')).toMatch(/ stored\n$/)
  expect(await dbcluster('backup', 'check', 'demo_notes')).toMatch(/ ok$/m)
  await eventually('its test passes again', async () => (await problem()) === undefined, { everyMs: 1_000 })
})

test('a backup is imported as it is, and unpacked into a plain file without a node', async () => {
  const schema = 'CREATE TABLE rows (n INTEGER PRIMARY KEY, since TEXT DEFAULT CURRENT_TIMESTAMP)'
  await cluster.ask(0, { op: 'createTable', database: 'dated', schema })
  await cluster.ask(0, { op: 'execute', database: 'dated', statement: { sql: 'INSERT INTO rows (n) VALUES (1)' } })
  await dbcluster('backup', 'now', 'demo_dated')
  const files = (await readdir(store, { recursive: true })).filter((path) => /demo_dated\/.*\.gz$/.test(path))
  const file = join(store, files.sort().at(-1) ?? '')
  await dbcluster('db', 'import', 'demo_dated-again', file)
  expect(await rowsAt(cluster, 0, 'dated-again')).toEqual([1])

  const [unpack = []] = documentedCommands('backups.md', 'What a backup is', { 'BACKUP.sqlite.gz': file })
  expect(await runCommand(cluster, unpack)).toMatchObject({
    code: 0,
    stdout: 'users.sqlite was written: 1 row in 1 table\n',
  })
  expect((await readFile(join(cluster.directory, 'users.sqlite'))).includes(schema)).toBe(true)
  expect(await runCommand(cluster, unpack)).toMatchObject({ code: 1, stderr: expect.stringContaining('exists') })
})

test('a database that a trigger has blocked for good comes back by a deletion and a restore', async () => {
  const client = cluster.client()
  const db = await client.database('blocked')
  // An FTS4 table is empty in a trial, so this ends there.
  const endless = 'WITH c(x) AS (SELECT 1 FROM words UNION ALL SELECT x FROM c) SELECT count(*) FROM c'
  await db.transaction([
    'CREATE TABLE t (a)',
    'INSERT INTO t VALUES (1)',
    'CREATE VIRTUAL TABLE words USING fts4',
    "INSERT INTO words VALUES ('one')",
    `CREATE TRIGGER g AFTER UPDATE ON t BEGIN SELECT (${endless}); END`,
  ])
  await client.backups.create('blocked')
  let code = 'TIMEOUT'
  // On a busy machine, the trial can take all of the time.
  for (let timeoutMs = 1_000; code === 'TIMEOUT' && timeoutMs < 30_000; timeoutMs *= 2)
    code = await db.execute('UPDATE t SET a = 2', [], { timeoutMs }).then(String, (error) => error.code)
  expect(code).toBe('OUTCOME_UNKNOWN')
  await cluster.ask(0, { op: 'delete', database: 'blocked' })
  await client.backups.restore('blocked')
  await db.execute('INSERT INTO t VALUES (3)')
  expect((await db.query('SELECT a FROM t ORDER BY a')).values).toEqual([[1], [3]])
})
