/** What level 5 stores: databases that were created by files and have never run, stamps, branch points, and copied replicas. */
import { createClient } from '@dbcluster/client'
import { type EarlierRelease, eventually, type HttpHelper, type TestNode } from '@dbcluster/testkit'
import { expect } from '@jest/globals'
import { runCommand } from '../support/command.js'
import { EmbeddedClient } from '../support/embedded-client.js'
import type { StoredNetwork } from '../support/stored-network.js'

/** Only the template has ever been awake. */
export const SLEEPERS = ['blank', 'draft', 'signed-up', 'template']

/** Its first vector needs the spelling of level 5, as does the type in quotes. */
const TEMPLATE = [
  'CREATE TABLE rows (n INTEGER PRIMARY KEY, e "F32_BLOB(2)")',
  'CREATE INDEX near ON rows (libsql_vector_idx(e))',
  "INSERT INTO rows VALUES (1, '[.5, +1]')",
]
const NUMBERS = 'SELECT n FROM rows ORDER BY n'

const syncedRows = async ({ access, store }: StoredNetwork, file: string): Promise<unknown> => {
  const syncUrl = `${access.url}/db/template/`
  await using client = new EmbeddedClient({ url: `file:${store}-${file}.db`, syncUrl, authToken: access.apiKey })
  await client.sync()
  return (await client.execute(NUMBERS)).flat()
}

/** Makes a template with an embedded replica, and a sign-up and a branch from it. Then the template changes. */
export const writeSleepers = async (network: StoredNetwork): Promise<void> => {
  await using client = createClient(network.access)
  const template = await client.database('template')
  await template.transaction(TEMPLATE)
  await client.databases.create('blank', { wake: false })
  await client.databases.create('signed-up', { from: 'template', wake: false })
  await template.branch('draft', { wake: false })
  await template.transaction(['ALTER TABLE rows ADD COLUMN later', 'INSERT INTO rows (n) VALUES (2)'])
  expect(await syncedRows(network, 'before')).toEqual([1, 2])
  await eventually('the template has its new stamp', async () => (await client.databases.behind()).counts.different > 0)
  for (const name of SLEEPERS)
    await eventually(`${name} has an image`, async () => (await client.backups.of(name)).some(({ image }) => image))
  await template.hibernate()
}

/** All that {@link writeSleepers} wrote is read without a wake. Then the databases wake for the first time, and their history goes on. */
export const expectSleepers = async (network: StoredNetwork): Promise<void> => {
  await using client = createClient(network.access)
  const open = (name: string) => client.database(name, { open: false })
  const numbersOf = async (name: string) => (await (await open(name)).query(NUMBERS)).values.flat()
  expect(await Promise.all(SLEEPERS.slice(1).map(numbersOf))).toEqual([[1], [1], [1, 2]])
  const { groups } = await client.databases.behind()
  expect(groups).toMatchObject([{ state: 'different', template: 'template', databases: ['signed-up'] }])
  expect(await (await open('draft')).diff('template')).toMatchObject({ originalChanged: true })
  for (const name of SLEEPERS) expect(await (await open(name)).status()).toMatchObject({ status: 'hibernating' })

  await (await open('blank')).execute('CREATE TABLE rows AS SELECT 3 AS n')
  await (await open('signed-up')).execute("INSERT INTO rows VALUES (3, '[1., 0]')")
  for (const name of ['blank', 'signed-up'])
    await client.backups.restore(name, { as: `${name}-restored`, at: new Date(), wake: false })
  expect([await numbersOf('blank-restored'), await numbersOf('signed-up-restored')]).toEqual([[3], [1, 3]])
  await (await open('template')).execute('INSERT INTO rows (n) VALUES (3)')
  expect(await syncedRows(network, 'after')).toEqual([1, 2, 3])
  // The branch names its owner, and the sign-up does not.
  await client.databases.erase('template', { withCopies: true })
  expect((await client.databases.list()).filter((name) => SLEEPERS.includes(name))).toEqual(['blank', 'signed-up'])
}

/** Some have run before their copy, and some never. */
const COPIED = ['ran-0', 'ran-1', 'unborn-0', 'unborn-1']

/** Makes sleepers on four nodes, and drains the last node. Its replicas are copied, and none has run since. */
export const writeCopied = async ({ access, nodes }: StoredNetwork, release: EarlierRelease): Promise<void> => {
  await using client = createClient(access)
  const [first, last] = [nodes[0], nodes.at(-1)] as [TestNode, TestNode]
  for (const name of COPIED) {
    const dump = new Blob(['CREATE TABLE rows (n); INSERT INTO rows VALUES (1);'])
    await client.databases.import(name, dump, { wake: false })
    if (name.startsWith('unborn')) continue
    const database = await client.database(name)
    await database.execute('UPDATE rows SET n = 1')
    await database.hibernate()
  }
  const run = async (verb: string): Promise<boolean> => {
    const args = ['node', verb, last.peerId, '--data-dir', first.dataDir]
    return (await runCommand({ directory: first.dataDir, program: release.command }, args)).code === 0
  }
  expect(await run('drain')).toBe(true)
  await last.kill('SIGTERM')
  await eventually('the node is forgotten', () => run('forget'))
  const log = nodes.map(({ output }) => output).join()
  for (const kind of ['ran', 'unborn']) expect(log).toMatch(new RegExp(`A sleeping replica was copied.*demo_${kind}`))
  expect(nodes.flatMap((node) => node.rqliteds())).toEqual([])
}

/** Each database of {@link writeCopied} wakes with three voters, and keeps its row. */
export const expectCopied = async ({ nodes }: StoredNetwork, http: HttpHelper): Promise<void> => {
  for (const database of COPIED) {
    expect((await http.post('exec', { database, sql: 'INSERT INTO rows VALUES (2)' })).status).toBe(200)
    await eventually(`all replicas of ${database} serve`, async () => {
      const { replicas } = (await http.get(`status?database=${database}`)).body as { replicas: { status: string }[] }
      return replicas.filter(({ status }) => status === 'active').length === 3
    })
    expect((await http.post('query', { database, sql: NUMBERS })).body).toMatchObject({ rows: [[1], [2]] })
  }
  expect(nodes.map(({ output }) => output).join()).not.toMatch(/A replica is lost|A replica joined/)
}
