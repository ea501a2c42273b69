import { randomBytes } from 'node:crypto'
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { eventually, inTurn, startTestCluster, type TestCluster } from '@dbcluster/testkit'
import { afterAll, expect, test } from '@jest/globals'
import { runCommand } from '../support/command.js'
import { hasImage, now } from '../support/history/moments.js'
import { nodeAt } from '../support/placement.js'

const directory = await mkdtemp(join(tmpdir(), 'dbcluster-encryption-'))
const store = join(directory, 'store')
const MARKED = `marked_${randomBytes(8).toString('hex')}`
const database = 'shop'

let cluster: TestCluster
afterAll(async () => {
  await cluster?.stop()
  await rm(directory, { recursive: true })
})

const setsWith = (key: string | undefined): readonly string[] => [
  `backup.directory=${store}`,
  ...(key === undefined ? [] : [`backup.encryption_key_file=${join(directory, key)}`]),
]

/** All nodes are lost, and a new network begins. */
const startWith = async (key: string | undefined, ...more: readonly string[]): Promise<void> => {
  await cluster?.stop()
  const sets = ['database.replication_factor=1', ...setsWith(key), ...more]
  cluster = await startTestCluster({ nodes: 1, gateway: false, sets })
}

const dbcluster = (...args: readonly string[]) => runCommand({ directory }, args)
const atNode = (...args: readonly string[]) => dbcluster(...args, '--data-dir', nodeAt(cluster, 0).dataDir)
const execute = (sql: string) => cluster.ask(0, { op: 'execute', database, statement: { sql } })
const rowsOf = async (name: string) =>
  (await cluster.ask(0, { op: 'query', database: name, statement: { sql: `SELECT * FROM ${MARKED}` } })).rows.flat()

const files = async (): Promise<readonly string[]> =>
  (await readdir(store, { recursive: true, withFileTypes: true }))
    .filter((entry) => entry.isFile() && !entry.parentPath.includes('.incoming'))
    .map((entry) => join(entry.parentPath, entry.name))
    .sort()

/** Compression alone would hide the value too, so each file must also be an age file. */
const expectEncrypted = async (): Promise<void> => {
  const readable = []
  for (const file of await files()) {
    const bytes = await readFile(file)
    if (bytes.includes(MARKED) || !String(bytes).startsWith('age-encryption.org/v1\n')) readable.push(file)
  }
  expect(readable).toEqual([expect.stringMatching(/\/encryption\/[0-9a-f]{16}\/key\.json$/)])
}

let betweenWrites: Date

test('a store with a key has only age files: backups, segments, packs and the record of the network', async () => {
  await mkdir(store)
  for (const key of ['first.key', 'second.key'])
    expect(await dbcluster('backup', 'new-key', key)).toMatchObject({ code: 0 })
  expect(await dbcluster('backup', 'new-key', 'first.key')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('exists'),
  })
  await startWith('first.key')
  await execute(`CREATE TABLE ${MARKED} AS SELECT '${MARKED} 1' AS value`)
  await hasImage(cluster, database)
  await execute(
    `UPDATE ${MARKED} SET value = value WHERE '${MARKED}${'.'.repeat(1_000)}${randomBytes(300_000).toString('base64')}' = ''`,
  )
  await cluster.ask(0, { op: 'shipHistory', database })
  await execute(`INSERT INTO ${MARKED} VALUES ('${MARKED} 2')`)
  betweenWrites = await now()
  await execute(`INSERT INTO ${MARKED} VALUES ('${MARKED} 3')`)
  await cluster.ask(0, { op: 'shipHistory', database })
  await eventually('the store has each kind', async () => {
    const all = await files()
    return ['databases', 'history', 'packs', 'networks'].every((kind) =>
      all.some((file) => file.includes(`/store/${kind}/`)),
    )
  })
  await cluster.stop()
  await expectEncrypted()
})

test.each(
  inTurn<[string | undefined, string]>(
    [
      [undefined, 'and this node has no key'],
      ['second.key', 'and backup.encryption_key_file has only'],
    ],
    1,
  ),
)('with the key %s, the store is refused, and gets nothing', async (key, reason) => {
  const before = await files()
  await startWith(key)
  const refused = { code: 1, stderr: expect.stringContaining(reason) }
  expect([await atNode('backup', 'restore-all'), await atNode('backup', 'list')]).toMatchObject([refused, refused])
  await execute('CREATE TABLE writes_go_on (a)')
  await expect(cluster.client().backups.create(database)).rejects.toMatchObject({ code: 'BACKUP_STORE_FAILED' })
  await cluster.stop()
  expect(await files()).toEqual(before)
})

test('after a rotation, a new network restores each moment from the store and the new key alone', async () => {
  const keys = await Promise.all(['second.key', 'first.key'].map((key) => readFile(join(directory, key), 'utf8')))
  await writeFile(join(directory, 'both.key'), keys.join(''), { mode: 0o600 })
  // With so many objects, the command has more requests in progress than Node.js allows without a warning.
  const padding = join(store, 'networks', 'padding')
  await mkdir(padding)
  for (let at = 0; at < 100; at += 1) await writeFile(join(padding, `${at}.json`), MARKED)
  const sets = [...setsWith('both.key'), 'backup.encrypted_only=false']
  const encrypt = await dbcluster('backup', 'encrypt', ...sets.flatMap((set) => ['--set', set]))
  expect(encrypt).toMatchObject({ code: 0, stderr: '', stdout: expect.stringMatching(/encrypted [1-9]\d* objects/) })
  await expectEncrypted()
  await rm(padding, { recursive: true })
  await startWith('second.key', 'backup.encrypted_only=true')
  await cluster.client().backups.restore(database, { at: betweenWrites, as: 'early' })
  expect(await atNode('backup', 'restore-all')).toMatchObject({ code: 0 })
  expect([await rowsOf('early'), await rowsOf(database)].map(({ length }) => length)).toEqual([2, 3])
})

test('a backup unpacks with its key, and a changed byte is damage', async () => {
  await hasImage(cluster, 'early')
  const file = String((await files()).findLast((path) => path.includes('_early/') && path.endsWith('.sqlite.gz')))
  const unpack = (...options: readonly string[]) => dbcluster('backup', 'unpack', file, 'early.sqlite', ...options)
  expect([
    await unpack(),
    await unpack('--key-file', 'first.key'),
    await unpack('--key-file', 'second.key'),
  ]).toMatchObject([
    { code: 1, stderr: expect.stringContaining('--key-file') },
    { code: 1, stderr: expect.stringContaining('cannot be decrypted with first.key') },
    { code: 0, stdout: expect.stringContaining('2 rows in 1 table') },
  ])
  const bytes = await readFile(file)
  bytes.writeUInt8(bytes.readUInt8(200) ^ 1, 200)
  await writeFile(file, bytes)
  expect(await cluster.client().backups.check('early')).toMatchObject({
    damaged: [{ reason: expect.stringContaining('has changed since it was encrypted') }],
  })
})
