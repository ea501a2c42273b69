/** Mastra's vector store, as its documentation uses it. With a `file:` URL, libSQL itself passes the same checks. */
import assert from 'node:assert/strict'
import { LibSQLVector } from '@mastra/libsql'

const open = () => {
  const store = new LibSQLVector({ id: 'notes', url: process.env.DATABASE_URL, authToken: process.env.DATABASE_TOKEN })
  // The store only warns when a search by the index fails, and scans instead.
  store.logger.warn = (message, error) => assert.fail(`${message}: ${error}`)
  return store
}
const indexName = 'notes'
let store = open()
const search = (options) => store.query({ indexName, queryVector: [1, 0.1, 0], topK: 4, ...options })
const found = async (options) => (await search(options)).map(({ id }) => id).join('')

await store.createIndex({ indexName, dimension: 3 })
await store.createIndex({ indexName, dimension: 3 })
assert.deepEqual(await store.listIndexes(), [indexName])

await store.upsert({
  indexName,
  ids: ['a', 'b', 'c', 'd'],
  vectors: [
    [1, 0, 0],
    [1, 1, 0],
    [0, 1, 0],
    [0, 0, 1],
  ],
  metadata: [
    { kind: 'fruit', price: 1, tags: ['red', 'sweet'] },
    { kind: 'fruit', price: 5, tags: ['yellow'], shop: { city: 'Oslo' } },
    { kind: 'tool', price: 20, tags: ['red'] },
    { kind: 'tool', price: 50, tags: [] },
  ],
})
assert.deepEqual(await store.describeIndex({ indexName }), { dimension: 3, count: 4, metric: 'cosine' })
await assert.rejects(store.upsert({ indexName, vectors: [[1, 2]] }), /expects 3 dimensions but got 2/)

// A new store looks for its indexes in sqlite_master.
await store.close()
store = open()
assert.equal(await found(), 'abcd')
assert.equal(await found({ minScore: 0.5 }), 'ab')
const [best] = await search({ topK: 1, includeVector: true })
assert.deepEqual([best.vector, best.score.toFixed(6)], [[1, 0, 0], '0.995037'])
for (const [filter, ids] of [
  [{ kind: 'tool' }, 'cd'],
  [{ price: { $gt: 1, $lte: 20 } }, 'bc'],
  [{ tags: { $in: ['red'] } }, 'ac'],
  [{ tags: { $all: ['red', 'sweet'] } }, 'a'],
  [{ tags: { $size: 1 } }, 'bc'],
  [{ 'shop.city': 'Oslo' }, 'b'],
  [{ $or: [{ price: 50 }, { shop: { $exists: true } }] }, 'bd'],
])
  assert.equal(await found({ filter }), ids, JSON.stringify(filter))

await store.upsert({ indexName, ids: ['d'], vectors: [[1, 0.1, 0]], metadata: [{ kind: 'tool', price: 40 }] })
assert.equal(await found(), 'dabc')
await store.updateVector({ indexName, id: 'a', update: { vector: [0, 0, 1] } })
await store.updateVector({ indexName, filter: { price: 5 }, update: { metadata: { kind: 'tool' } } })
assert.equal(await found({ filter: { kind: 'tool' } }), 'dbc')

await store.deleteVector({ indexName, id: 'd' })
await store.deleteVectors({ indexName, filter: { price: { $gte: 20 } } })
assert.equal((await store.describeIndex({ indexName })).count, 2)
assert.equal(await found({ filter: { kind: 'tool' } }), 'b')
await store.truncateIndex({ indexName })
assert.equal(await found(), '')
await store.deleteIndex({ indexName })
assert.deepEqual(await store.listIndexes(), [])
await store.close()
