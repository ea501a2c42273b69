/** Knex takes the package `libsql` in place of `better-sqlite3`. It migrates up and down, and rebuilds a parent table. */
import assert from 'node:assert/strict'
import knex from 'knex'
import BetterSqlite3 from 'knex/lib/dialects/better-sqlite3/index.js'
import Database from 'libsql'
import { compare, refusesRebuild } from './compare.js'

const MIGRATIONS = {
  '1-tables': {
    up: ({ schema }) =>
      schema
        .createTable('users', (table) => {
          table.increments()
          table.string('email').unique()
          table.json('profile')
          table.timestamps(true, true)
        })
        .createTable('posts', (table) => {
          table.increments()
          table.integer('user_id').references('users.id').onDelete('CASCADE').index()
          table.float('score').checkPositive()
        }),
    down: ({ schema }) => schema.dropTable('posts').dropTable('users'),
  },
  '2-rename': {
    up: ({ schema }) => schema.alterTable('posts', (table) => table.renameColumn('score', 'stars')),
    down: ({ schema }) => schema.alterTable('posts', (table) => table.renameColumn('stars', 'score')),
  },
}
const migrationSource = {
  getMigrations: async () => Object.keys(MIGRATIONS),
  getMigrationName: (name) => name,
  getMigration: async (name) => MIGRATIONS[name],
}

await compare(async ({ url, ...options }, see) => {
  class client extends BetterSqlite3 {
    _driver() {
      return Database
    }
    async acquireRawConnection() {
      const connection = new Database(url, options)
      connection.exec('PRAGMA foreign_keys = ON')
      return connection
    }
  }
  const db = knex({ client, connection: { filename: url }, useNullAsDefault: true, migrations: { migrationSource } })
  const everything = () => db('users').join('posts', 'user_id', 'users.id').select('email', 'posts.*').orderBy('id')
  await db.migrate.up()
  see('users', await db('users').insert([{ email: 'ann@example.com' }, { email: 'bob@example.com' }], ['id', 'email']))
  await db.batchInsert(
    'posts',
    [1.5, 2, 4].map((score, index) => ({ user_id: 1 + (index % 2), score })),
  )
  see('migrated', [await db.migrate.latest(), await everything()])
  see('reverted', [await db.migrate.rollback(), await everything()])
  see('again', [await db.migrate.latest(), await db('users').columnInfo()])

  const rebuild = () => db.schema.alterTable('users', (table) => table.text('email').notNullable().alter())
  if (options.authToken === undefined) await rebuild()
  else {
    // The driver sends PRAGMA foreign_keys=OFF on a connection that it closes at once.
    await refusesRebuild({ url, ...options }, async () => await rebuild())
    const { sql } = await rebuild().generateDdlCommands()
    const connection = new Database(url, options)
    connection.exec(`PRAGMA foreign_keys=OFF; BEGIN; ${sql.join(';')}; COMMIT;`)
    connection.close()
  }
  assert.equal((await everything()).length, 3)

  await db('users').insert({ email: 'ann@example.com', profile: '{"city":"Oslo"}' }).onConflict('email').merge()
  see('JSON', await db('users').jsonExtract('profile', '$.city', 'city').orderBy('id'))
  await assert.rejects(db('posts').insert({ stars: -1 }), /CHECK constraint failed/)
  await db.transaction(async (outer) => {
    see('changed', await outer('posts').where('stars', '>', 1.5).increment('stars', 0.25))
    const failing = outer.transaction(async (inner) => {
      await inner('posts').truncate()
      throw new Error('undo')
    })
    await assert.rejects(failing, /undo/)
  })
  await db('users').where({ id: 2 }).delete()
  see('at the end', await everything())
  await db.destroy()
})
