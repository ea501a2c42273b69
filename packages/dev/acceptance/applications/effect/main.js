/** Effect SQL migrates, nests transactions and classifies errors. Its key-value store and its queue make their own tables. */
import assert from 'node:assert/strict'
import { LibsqlClient, LibsqlMigrator } from '@effect/sql-libsql'
import { Effect, Layer, Schema } from 'effect'
import { KeyValueStore, PersistedQueue } from 'effect/persistence'
import { SqlClient } from 'effect/sql'
import { compare } from './compare.js'

const migrate = (statements) => {
  const migrations = statements.map((text, index) => [
    `${index + 1}_step`,
    Effect.flatMap(SqlClient.SqlClient, (sql) => sql.unsafe(text)),
  ])
  return LibsqlMigrator.run({ loader: LibsqlMigrator.fromRecord(Object.fromEntries(migrations)) })
}
const MIGRATIONS = [
  'CREATE TABLE users (id INTEGER PRIMARY KEY, name TEXT NOT NULL UNIQUE)',
  'CREATE TABLE notes (user_id REFERENCES users ON DELETE CASCADE, text TEXT)',
  'ALTER TABLE users ADD COLUMN score REAL CHECK (score >= 0)',
]

function* useTables({ syncUrl }, see) {
  const sql = yield* SqlClient.SqlClient
  see('first migrations', yield* migrate(MIGRATIONS.slice(0, 2)))
  const failed = yield* Effect.exit(migrate([...MIGRATIONS, 'DROP TABLE missing']))
  assert.equal(failed._tag, 'Failure')
  see('next migration', yield* migrate(MIGRATIONS))

  see('inserted', yield* sql`INSERT INTO users ${sql.insert([{ name: 'Ann' }, { name: 'Bob' }])} RETURNING *`)
  for (const refused of [
    sql`INSERT INTO users (name) VALUES ('Ann')`,
    sql`INSERT INTO notes VALUES (9, 'nobody')`,
    sql`UPDATE users SET score = -1`,
  ]) {
    // The client drops the codes of errors when it forwards a write.
    const { reason } = yield* Effect.flip(refused)
    assert.equal(reason._tag, syncUrl === undefined ? 'ConstraintError' : 'UnknownError')
  }
  const undone = sql.withTransaction(Effect.andThen(sql`DELETE FROM users`, Effect.fail('undo')))
  yield* sql.withTransaction(Effect.andThen(sql`INSERT INTO notes VALUES (1, 'kept')`, Effect.flip(undone)))
  const add = sql.withTransaction(sql`UPDATE users SET score = coalesce(score, 0) + ${0.5}`)
  yield* Effect.all([add, add, add], { concurrency: 3 })
  see('joined', yield* sql`SELECT * FROM users LEFT JOIN notes ON user_id = id WHERE ${sql.in('id', [1, 2])}`)
}

function* useStores(see) {
  const store = yield* KeyValueStore.KeyValueStore
  yield* store.set('text', 'Zoë')
  yield* store.set('bytes', new Uint8Array([0, 255]))
  yield* store.modify('text', (text) => `${text}!`)
  see('values', [yield* store.get('text'), yield* store.getUint8Array('bytes'), yield* store.size])

  const queue = yield* PersistedQueue.make({ name: 'mail', schema: Schema.String })
  for (const id of ['a', 'b', 'a']) yield* queue.offer(`mail ${id}`, { id })
  see('taken', [yield* queue.take(Effect.succeed), yield* queue.take(Effect.succeed)])
}

await compare(
  async (config, see) => {
    const run = (effect) => Effect.runPromise(Effect.provide(effect, LibsqlClient.layer(config)))
    const stores = [KeyValueStore.layerSql(), Layer.provide(PersistedQueue.layer, PersistedQueue.layerStoreSql())]
    await run(Effect.gen(() => useTables(config, see)))
    await run(Effect.gen(() => useStores(see)).pipe(Effect.provide(stores)))
  },
  { replica: true },
)
