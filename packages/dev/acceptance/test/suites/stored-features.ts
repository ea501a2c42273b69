/** What level 4 adds to a database: its forms in the schema, in the log and in the metadata. */
import { createClient } from '@dbcluster/client'
import { createHttpHelper } from '@dbcluster/testkit'
import { expect } from '@jest/globals'
import { keyOf, type StoredNetwork } from '../support/stored-network.js'

type Access = StoredNetwork['access']

/** The name of the database. */
export const FEATURES = 'features'

const CUSTOMER = keyOf('customer')
const ALL_ROWS = 'SELECT id, uid, rank, vector_extract(e) AS e FROM docs ORDER BY id'

/** Signs a customer up. Its history has a vector index, `uuid()`, `ALTER COLUMN` and a write with an idempotency key. */
export const writeFeatures = async (access: Access): Promise<void> => {
  const json = { database: FEATURES, key: { hash: CUSTOMER.hash, name: 'first' } }
  const http = createHttpHelper(() => access.url, access.apiKey)
  expect(await http.post('create', json)).toMatchObject({ status: 200 })
  const client = createClient(access)
  const database = await client.database(FEATURES)
  await database.changeSettings({ integerArguments: true })
  await database.execute('CREATE TABLE docs (id INTEGER PRIMARY KEY, uid DEFAULT (uuid()), rank TEXT, e F32_BLOB(2))')
  await client.backups.create(FEATURES)
  await database.execute('CREATE INDEX near ON docs (libsql_vector_idx(e))')
  await database.execute("INSERT INTO docs (rank, e) VALUES ('1', vector32('[1,0]'))")
  await database.execute('ALTER TABLE docs ALTER COLUMN rank TO rank INTEGER')
  await database.execute("INSERT INTO docs (rank, e) VALUES ('2', vector32('[0,1]'))", [], { idempotencyKey: 'second' })
  await database.history()
  await client.close()
}

/** All that {@link writeFeatures} wrote is there and works, and its history goes on. */
export const expectFeatures = async (access: Access): Promise<void> => {
  const [client, customer] = [createClient(access), createClient({ url: access.url, apiKey: CUSTOMER.key })]
  const database = await customer.database(FEATURES)
  expect(await database.settings()).toMatchObject({ integerArguments: true })
  expect(await client.keys.list()).toContainEqual(expect.objectContaining({ id: CUSTOMER.id, name: 'first' }))
  await database.execute("INSERT INTO docs (rank, e) VALUES ('3', vector32('[4,4]'))", [], { idempotencyKey: 'third' })
  const { rows } = await database.query(ALL_ROWS)
  const uid = expect.stringMatching(/^[0-9a-f-]{36}$/)
  expect(rows).toEqual(['[1,0]', '[0,1]', '[4,4]'].map((e, at) => ({ id: at + 1, uid, rank: at + 1, e })))
  const nearest = await database.query("SELECT id FROM vector_top_k('near', vector32('[3,4]'), 2)")
  expect(nearest.rows).toEqual([{ id: 3 }, { id: 2 }])
  expect((await database.schema()).tables).toMatchObject([{ name: 'docs' }])
  await client.backups.restore(FEATURES, { as: 'replayed', at: new Date() })
  expect((await (await client.database('replayed')).query(ALL_ROWS)).rows).toEqual(rows)
  await Promise.all([client.close(), customer.close()])
}
