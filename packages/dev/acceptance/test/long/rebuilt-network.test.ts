import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { eventually, LAST_NODE, ofAnySize, startTestCluster, type TestCluster } from '@dbcluster/testkit'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { JWT_SECRET, token } from '../suites/credentials.js'
import { runCommand } from '../support/command.js'
import { documentedCommands } from '../support/documented-commands.js'
import { hasImage, now } from '../support/history/moments.js'
import { makeRows, makeRowsSoon, rowsAt, writeSoon } from '../support/rows.js'

const DATABASES = 3

let store: string
let sets: readonly string[]
let cluster: TestCluster | undefined
beforeAll(async () => {
  store = await mkdtemp(join(tmpdir(), 'dbcluster-backups-'))
  sets = [`backup.directory=${store}`]
})
afterAll(async () => {
  await cluster?.stop()
  await rm(store, { recursive: true })
})

/** Runs a command on the machine of a node. @returns its output */
const run = async ({ directory, nodes }: TestCluster, args: readonly string[]): Promise<string> => {
  const dataDir = nodes[LAST_NODE]?.dataDir ?? ''
  const place = args.includes('--data-dir') ? [] : ['--data-dir', dataDir]
  const { code, stdout, stderr } = await runCommand({ directory }, [...args, ...place])
  expect([code, stderr]).toEqual([0, code === 0 ? stderr : ''])
  return stdout
}

const storedNetworks = async (): Promise<string> => {
  const files = (await readdir(store, { recursive: true }))
    .filter((path) => /^networks\/\w+\/[^/]+\.json$/.test(path))
    .sort()
  return readFile(join(store, files.at(-1) ?? ''), 'utf8')
}

test('all nodes are destroyed, and a new network has every key and every row, by the words of docs/backups.md', async () => {
  cluster = await startTestCluster(ofAnySize({ sets, jwtSecret: JWT_SECRET }))
  const names = Array.from({ length: DATABASES }, (_, at) => `users-${at}`)
  for (const [at, name] of names.entries()) await makeRowsSoon(cluster, name, [at, at + 100])
  await makeRows(cluster, 'gone', [1])
  await cluster.ask(0, { op: 'delete', database: 'gone' })
  // The name of this one gets a second owner. In the new network, that database is the first of its name again.
  const keyForUsers = async (of: TestCluster) => (await of.client(0).keys.create({ database: 'users-0' })).key
  const jwtOf = (iat: number): string =>
    token({ app: 'demo', scope: 'read', databases: ['users-0'], iat, exp: iat + 3_600 })
  const [ofFirstOwner, firstJwt] = [await keyForUsers(cluster), jwtOf(Math.floor(Date.now() / 1_000))]
  await cluster.ask(0, { op: 'delete', database: 'users-0' })
  await makeRowsSoon(cluster, 'users-0', [0, 100])
  const [ofSecondOwner, secondJwt] = [await keyForUsers(cluster), jwtOf(Math.ceil(Date.now() / 1_000))]
  const [key, revoked] = (
    await Promise.all([1, 2].map(() => run(cluster as TestCluster, ['keys', 'create', '--app', 'demo'])))
  ).map((output) => output.trim())
  const revokedId = revoked?.split('_')[1] ?? ''
  const mistyped = ['keys', 'revoke', `${revokedId}x`, '--data-dir', cluster.nodes[LAST_NODE]?.dataDir ?? '']
  expect(await runCommand(cluster, mistyped)).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('nothing was revoked'),
  })
  await run(cluster, ['keys', 'revoke', revokedId])
  for (const name of names) await hasImage(cluster, name)
  await writeSoon(cluster, 0, 'users-1', 200)
  const beforeDelete = await now()
  await cluster.ask(0, { op: 'execute', database: 'users-1', statement: { sql: 'DELETE FROM rows WHERE n = 200' } })
  await cluster.ask(0, { op: 'shipHistory', database: 'users-1' })
  await cluster.ask(0, { op: 'changeSettings', database: 'users-1', max_size: '1GB', labels: { plan: 'pro' } })
  await run(cluster, ['backup', 'now'])
  await eventually('the store knows of the keys', async () => {
    const { keys, databases } = JSON.parse(await storedNetworks()) as {
      readonly keys: readonly { readonly id: string; readonly revoked: boolean }[]
      readonly databases: readonly unknown[]
    }
    return keys.some(({ id, revoked }) => revoked && id === revokedId) && databases.length === DATABASES
  })
  await cluster.stop()

  cluster = await startTestCluster(ofAnySize({ sets, jwtSecret: JWT_SECRET }))
  // An application that is back before the restore creates its database, without tables.
  await eventually('it is created', () => cluster?.ask(0, { op: 'open', database: 'users-1' }))
  const commands = documentedCommands('backups.md', 'After the loss of all nodes', {
    '/var/lib/dbcluster': cluster.nodes[LAST_NODE]?.dataDir ?? '',
  })
  expect(commands).toHaveLength(1)
  for (const command of commands) expect(await run(cluster, command)).toContain(`databases ${DATABASES}\n`)

  for (const [at, name] of names.entries()) expect(await rowsAt(cluster, 0, name)).toEqual([at, at + 100])
  expect((await cluster.ask(0, { op: 'list' })).databases).toEqual(names)
  const settings = await cluster.ask(0, { op: 'settings', database: 'users-1' })
  expect(settings).toMatchObject({ max_size: 1e9, labels: { plan: 'pro' } })
  const statusOf = async (credential: string | undefined): Promise<number> =>
    (await (cluster as TestCluster).http.request('/v1/database/list', { key: credential ?? null })).status
  expect(await statusOf(key)).toBe(200)
  expect(await statusOf(revoked)).toBe(401)
  await eventually('the key of a database opens it again', async () => (await statusOf(ofSecondOwner)) === 200)
  expect(await statusOf(ofFirstOwner)).toBe(401)
  expect([await statusOf(firstJwt), await statusOf(secondJwt)]).toEqual([401, 200])

  // Once more: nothing is made twice.
  expect(await run(cluster, commands[0] ?? [])).toContain('users-0: is restored already')

  // The backups of the old network stay within reach when the new one has its own.
  const [network = ''] = /[0-9a-f]{32}/.exec(await run(cluster, commands[0] ?? [])) ?? []
  await writeSoon(cluster, 0, 'users-0', 7)
  await run(cluster, ['backup', 'now', 'demo_users-0'])
  await run(cluster, ['db', 'restore', 'demo_users-0', '--network', network, '--as', 'old'])
  expect(await rowsAt(cluster, 0, 'old')).toEqual([0, 100])
  expect(await cluster.httpClient().backups.restore('users-0', { network, as: 'older' })).toMatchObject({ rows: 2 })

  // With a time, a database that is missing comes from the history.
  await cluster.ask(LAST_NODE, { op: 'delete', database: 'users-1' })
  expect(await run(cluster, ['backup', 'restore-all', '--at', beforeDelete.toISOString()])).toMatch(
    /^demo_users-1: .* at position .*: 3 rows/m,
  )
  expect(await rowsAt(cluster, 0, 'users-1')).toEqual([1, 101, 200])

  // A name without tables does not pass for a database whose backup is lost.
  await rm(join(store, 'databases', network, 'demo_users-2'), { recursive: true })
  await cluster.ask(LAST_NODE, { op: 'delete', database: 'users-2' })
  await eventually('it is created again', () => cluster?.ask(LAST_NODE, { op: 'open', database: 'users-2' }))
  expect(await runCommand(cluster, commands[0] ?? [])).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('demo_users-2: there is no backup'),
  })
})
