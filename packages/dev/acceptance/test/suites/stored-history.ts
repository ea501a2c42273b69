/** Histories in which an open transaction follows each kind of image, and what their restores must give. */
import { readdirSync } from 'node:fs'
import { pathToFileURL } from 'node:url'
import { type Client, createClient } from '@dbcluster/client'
import { toCamelCase } from '@dbcluster/client/internal'
import type { EarlierRelease } from '@dbcluster/testkit'
import { PLAYS_ALL } from '@dbcluster/testkit'
import { expect } from '@jest/globals'
import { createClient as createLibsqlClient } from '@libsql/client/http'
import type { StoredNetwork } from '../support/stored-network.js'

type Access = StoredNetwork['access']

const SCHEMA = 'CREATE TABLE people (id INTEGER PRIMARY KEY, name, paid DEFAULT 0)'
const MISTAKE = 'DELETE FROM people'

/** Each is named after the image that its transaction follows. */
export const HISTORIES = ['of-branch', 'of-import', 'of-restore', 'while-asleep', 'while-awake']

/** Makes the databases, and empties them by mistake. With `hasPacks`, the rows are in merged segments, and the mistakes in packs. */
export const writeHistories = async (
  { access, store }: StoredNetwork,
  { release, hasPacks = false }: { readonly release?: EarlierRelease; readonly hasPacks?: boolean } = {},
): Promise<void> => {
  // Today's SDK cannot run jobs on the first release with a history.
  const client: Client = (release ? await import(pathToFileURL(release.sdk).href) : { createClient }).createClient(
    access,
  )
  const [asleep, awake] = await Promise.all([client.database('while-asleep'), client.database('while-awake')])
  for (const database of [asleep, awake]) await database.execute(SCHEMA)
  await client.backups.create(awake.name)
  // An image that equals the last one would not be stored.
  await client.backups.create(asleep.name)
  await asleep.execute('CREATE INDEX by_name ON people (name)')
  await asleep.hibernate()
  expect(toCamelCase(await client.backups.create(asleep.name))).toMatchObject({ isNew: true, backup: { image: true } })
  await asleep.branch('of-branch')
  await client.backups.restore(asleep.name, { as: 'of-restore' })
  await client.databases.import('of-import', new Blob([`${SCHEMA};`]))
  for (const name of HISTORIES) await insertPeople(access, name)
  if (hasPacks) await mergePacks(client)
  for (const name of HISTORIES) {
    const database = await client.database(name)
    await database.execute('UPDATE people SET paid = 1 WHERE id = 1')
    await database.execute(MISTAKE)
    await mistakeIn(client, name)
  }
  await client.close()
  if (!hasPacks) return
  const files = readdirSync(store, { recursive: true })
  expect(files).toContainEqual(expect.stringMatching(/^history\/.*_while-awake\/.*\.gz$/))
  expect(files).toContainEqual(expect.stringMatching(/^packs\/.*\.pack$/))
}

/** An erasure merges the packs that have writes of its database. It also leaves its marks in the store. */
const mergePacks = async (client: Client): Promise<void> => {
  const erased = await client.database('erased')
  await erased.execute(SCHEMA)
  await client.backups.create(erased.name)
  await erased.execute(MISTAKE)
  for (const name of [...HISTORIES, erased.name]) await (await client.database(name)).history()
  await client.databases.erase(erased.name)
}

const insertPeople = async ({ url, apiKey }: Access, name: string): Promise<void> => {
  const database = createLibsqlClient({ url: `${url}/db/${name}/`, authToken: apiKey })
  const transaction = await database.transaction('write')
  await transaction.execute("INSERT INTO people (name) VALUES ('ann')")
  await transaction.commit()
  await database.execute("INSERT INTO people (name) VALUES ('bob')")
  database.close()
}

/** A request for the history also stores its last writes. */
const mistakeIn = async (client: Client, name: string) => {
  const { entries } = await (await client.database(name, { open: false })).history({ match: MISTAKE })
  expect(entries).toHaveLength(1)
  return entries[0] as (typeof entries)[number]
}

/** Each history of {@link writeHistories} gives all rows from before the mistake. */
export const expectHistories = async (access: Access): Promise<void> => {
  const client = createClient(access)
  const found: Record<string, unknown> = {}
  for (const name of HISTORIES) {
    const as = `${name}-restored`
    const { position, time } = await mistakeIn(client, name)
    const moment = name === 'while-awake' ? { at: new Date(Date.parse(time) - 1) } : { before: position }
    await client.backups.restore(name, { as, wake: PLAYS_ALL, ...moment })
    found[name] = (await (await client.database(as)).query('SELECT * FROM people')).rows
  }
  const rows = [
    { id: 1, name: 'ann', paid: 1 },
    { id: 2, name: 'bob', paid: 0 },
  ]
  expect(found).toEqual(Object.fromEntries(HISTORIES.map((name) => [name, rows])))
  expect(await client.backups.check('while-asleep')).toMatchObject({ damaged: [], gaps: [] })
  await client.close()
}
