/** What level 6 stores: ids of lives, ancestors of copies, checksums, positions, and triggers with random values. */
import { createClient } from '@dbcluster/client'
import { createHttpHelper } from '@dbcluster/testkit'
import { expect } from '@jest/globals'
import { runCommand } from '../support/command.js'
import { keyOf, type StoredNetwork } from '../support/stored-network.js'

/** The first was replaced within its life. The second has its second owner, and the third is a branch of its first owner. */
export const LIVES = ['replaced', 'reused', 'reused-before']

const [KEPT, ENDED] = [keyOf('kept'), keyOf('ended')]
const TOKENS = [
  'CREATE TABLE users (name, token)',
  'CREATE TRIGGER issue AFTER INSERT ON users BEGIN UPDATE users SET token = hex(randomblob(8)) WHERE rowid = new.rowid; END',
  "INSERT INTO users (name) VALUES ('first')",
]
const REUSED = { match: ['reused'] }

const all = async <T>(items: AsyncIterable<T>): Promise<T[]> => {
  const found: T[] = []
  for await (const item of items) found.push(item)
  return found
}

/** Signs two customers up. One database is restored over itself, and the other name gets a new owner. */
export const writeLives = async ({ access }: StoredNetwork): Promise<void> => {
  await using client = createClient(access)
  const http = createHttpHelper(() => access.url, access.apiKey)
  for (const [database, { hash }] of [
    ['replaced', KEPT],
    ['reused', ENDED],
  ] as const) {
    expect(await http.post('create', { database, key: { hash } })).toMatchObject({ status: 200 })
    await (await client.database(database)).transaction(TOKENS)
  }
  const { backup } = await client.backups.create('replaced')
  await client.backups.restore('replaced', { replace: true, at: backup?.takenAt })

  await (await client.database('reused')).branch('reused-before', { wake: false })
  await client.databases.delete('reused')
  await client.databases.create('reused')
  const reused = await client.database('reused')
  await reused.execute("CREATE TABLE users AS SELECT 'second' AS name")
  await reused.hibernate()
  const feed = client.databases.changes(REUSED)
  await all(feed)
  const notes = await client.database('replaced')
  await notes.execute('CREATE TABLE notes AS SELECT ? AS positions', [JSON.stringify([...feed.positions])])
}

/** Keys and copies belong to the lives that they had, and the stored checksums and positions are still right. */
export const expectLives = async ({ access, nodes }: StoredNetwork): Promise<void> => {
  await using client = createClient(access)
  await using kept = createClient({ url: access.url, apiKey: KEPT.key })
  await using ended = createClient({ url: access.url, apiKey: ENDED.key })
  const replaced = await kept.database('replaced')
  await replaced.execute("INSERT INTO users (name) VALUES ('later')")
  const tokens = 'SELECT count(DISTINCT token), min(length(token)) FROM users'
  expect((await replaced.query(tokens)).values).toEqual([[2, 16]])
  await expect(ended.database('reused')).rejects.toMatchObject({ code: 'UNAUTHENTICATED' })

  const [[positions] = []] = (await replaced.query('SELECT positions FROM notes')).values
  expect(await all(client.databases.changes(REUSED, { since: new Map(JSON.parse(String(positions))) }))).toEqual([])
  const { dataDir = '' } = nodes[0] ?? {}
  expect(await runCommand({ directory: dataDir }, ['scrub', '--data-dir', dataDir])).toMatchObject({ code: 0 })

  await client.databases.erase('reused', { withCopies: true })
  const before = await client.database('reused-before', { open: false })
  expect((await before.query('SELECT name FROM users')).values).toEqual([['first']])
}
