/** TypeORM takes the package `libsql` in place of `better-sqlite3`. Each synchronization rebuilds the tables that it changes. */
import assert from 'node:assert/strict'
import Database from 'libsql'
import { DataSource, EntitySchema, TableColumn } from 'typeorm'
import { compare, refusesRebuild } from './compare.js'

const id = { type: 'integer', primary: true, generated: true }
const entitiesOf = (version) => [
  new EntitySchema({
    name: 'user',
    columns: {
      id,
      email: { type: 'text', unique: true },
      role: { type: 'simple-enum', enum: ['guest', 'member'], default: version === 1 ? 'guest' : 'member' },
      createdAt: { type: 'datetime', createDate: true },
      ...(version > 1 && { settings: { type: 'simple-json', nullable: true } }),
    },
    relations: { posts: { type: 'one-to-many', target: 'post', inverseSide: 'user', cascade: true } },
  }),
  new EntitySchema({
    name: 'post',
    columns: { id, title: { type: 'text' }, deletedAt: { type: 'datetime', deleteDate: true, nullable: true } },
    relations: { user: { type: 'many-to-one', target: 'user', onDelete: 'CASCADE' } },
    indices: [{ columns: ['title'] }],
  }),
]

class AddScore1700000000000 {
  up(runner) {
    return runner.addColumn('user', new TableColumn({ name: 'score', type: 'real', default: 0.5 }))
  }
  down(runner) {
    return runner.dropColumn('user', 'score')
  }
}

const open = ({ url, ...options }, version) => {
  // TypeORM takes `database` for a path, and passes no token.
  class driver extends Database {
    constructor() {
      super(url, options)
    }
  }
  const schema = { entities: entitiesOf(version), migrations: [AddScore1700000000000] }
  return new DataSource({ type: 'better-sqlite3', database: ':memory:', driver, ...schema }).initialize()
}

await compare(async (config, see) => {
  const everything = { relations: { posts: true }, order: { id: 'ASC', posts: { id: 'ASC' } }, take: 10 }
  let source = await open(config, 1)
  await source.synchronize()
  const given = ['ann', 'bob'].map((name) => ({
    email: `${name}@example.com`,
    posts: [{ title: 'a' }, { title: 'b' }],
  }))
  see('saved', await source.getRepository('user').save(given))
  await source.destroy()

  source = await open(config, 2)
  const [users, posts] = [source.getRepository('user'), source.getRepository('post')]
  await source.synchronize()
  assert.deepEqual((await source.driver.createSchemaBuilder().log()).upQueries, [])
  see('synchronized', await users.find(everything))
  await source.runMigrations()
  see('migrated', await source.query('SELECT email, score FROM user'))
  // In its default mode, TypeORM reverts with foreign keys on. A local file then loses the posts.
  if (config.authToken !== undefined) {
    // After a failed COMMIT, TypeORM counts its transactions wrongly. So this attempt gets its own connection.
    const other = await open(config, 2)
    await refusesRebuild(config, () => other.undoLastMigration())
    await other.destroy()
  }
  await source.undoLastMigration({ transaction: 'none' })
  assert.equal(await posts.count(), 4)
  see('reverted', await users.find(everything))

  await users.upsert({ email: 'ann@example.com', settings: { dark: true } }, ['email'])
  await assert.rejects(users.insert({ email: 'bob@example.com' }), /UNIQUE constraint failed: user.email/)
  await source.transaction(async (outer) => {
    see('soft delete', (await outer.softDelete('post', 1)).affected)
    const failing = outer.transaction(async (inner) => {
      await inner.delete('post', 2)
      throw new Error('undo')
    })
    await assert.rejects(failing, /undo/)
  })
  await users.delete({ email: 'bob@example.com' })
  see('at the end', [await users.find(everything), await posts.count({ withDeleted: true })])
  await source.destroy()
})
