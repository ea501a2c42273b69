/** LangChain's vector store, as its documentation uses it. With a `file:` URL, libSQL itself passes the same checks. */
import assert from 'node:assert/strict'
import { LibSQLVectorStore } from '@langchain/community/vectorstores/libsql'
import { createClient } from '@libsql/client'

/** Stands in for a model: how often a text has each vowel. */
const embed = (text) => [...'aeiou'].map((vowel) => text.split(vowel).length - 1)
const embeddings = { embedQuery: async (text) => embed(text), embedDocuments: async (texts) => texts.map(embed) }

const db = createClient({ url: process.env.DATABASE_URL, authToken: process.env.DATABASE_TOKEN })
await db.executeMultiple(`
  CREATE TABLE IF NOT EXISTS docs (id INTEGER PRIMARY KEY AUTOINCREMENT, content TEXT, metadata TEXT, embedding F32_BLOB(5));
  CREATE INDEX IF NOT EXISTS idx_docs_embedding ON docs (libsql_vector_idx(embedding));`)
const store = new LibSQLVectorStore(embeddings, { db, table: 'docs', column: 'embedding' })
const found = async (k, filter) =>
  (await store.similaritySearch('papaya', k, filter)).map(({ pageContent }) => pageContent).join(' ')

const prices = { kiwi: 3, apple: 1, banana: 2, apricot: 4 }
const documents = Object.entries(prices).map(([pageContent, price]) => ({ pageContent, metadata: { price } }))
assert.deepEqual(await store.addDocuments(documents), ['1', '2', '3', '4'])
await assert.rejects(store.addVectors([[1, 2]], documents), /dimensions are different: 2 != 5/)

// The store has no ORDER BY. It relies on the order of vector_top_k.
assert.equal(await found(4), 'banana apple apricot kiwi')
assert.equal(await found(4, { price: { operator: '>', value: 1 } }), 'banana apricot kiwi')
assert.equal(await found(3, "content LIKE 'ap%'"), 'apple apricot')
assert.equal(
  await found(4, { sql: 'content IN (:one, :other)', args: { one: 'kiwi', other: 'banana' } }),
  'banana kiwi',
)
const [, [second, distance]] = await store.similaritySearchWithScore('papaya', 2)
assert.deepEqual([second.id, second.metadata, distance.toFixed(6)], ['2', { price: 1 }, '0.292893'])

// The store has no update. An application deletes and adds, or writes its own statement.
await db.execute('UPDATE docs SET embedding = vector(?) WHERE id = 1', ['[9,1,0,0,0]'])
const [[, updated]] = await store.similaritySearchWithScore('papaya', 4, "content = 'kiwi'")
assert.equal(updated.toFixed(6), '0.006116')
await store.delete({ ids: ['1', '3'] })
assert.equal(await found(4), 'apple apricot')
await store.delete({ deleteAll: true })
assert.equal(await found(4), '')
db.close()
