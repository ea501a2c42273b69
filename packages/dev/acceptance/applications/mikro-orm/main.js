/** MikroORM creates a schema, rebuilds a parent table that has children, migrates, and uses its entities. It needs Node.js 22.17. */
import assert from 'node:assert/strict'
import { setTimeout as pause } from 'node:timers/promises'
import { defineEntity, MikroORM, p } from '@mikro-orm/libsql'
import { Migration, Migrator } from '@mikro-orm/migrations'
import { compare, refusesRebuild } from './compare.js'

/** Versions 2 and 4 add a column. Version 3 changes a default of `author`, so it rebuilds that table. */
const entitiesOf = (version) => {
  const Author = defineEntity({
    name: 'Author',
    properties: {
      id: p.integer().primary(),
      email: p.string().unique(),
      role: p.string().default(version < 3 ? 'guest' : 'member'),
      ...(version > 1 && { profile: p.json().nullable() }),
      ...(version > 3 && { score: p.double().default(0.5) }),
      books: () => p.oneToMany(Book).mappedBy('author'),
    },
  })
  const Tag = defineEntity({ name: 'Tag', properties: { id: p.integer().primary(), name: p.string() } })
  const Book = defineEntity({
    name: 'Book',
    properties: {
      id: p.integer().primary(),
      title: p.string().index(),
      price: p.double(),
      version: p.integer().version(),
      author: () => p.manyToOne(Author).deleteRule('cascade'),
      tags: () => p.manyToMany(Tag),
    },
  })
  return { Author, Book, Tag }
}

const withVersion = async ({ url, syncUrl, authToken }, version, use) => {
  const entities = entitiesOf(version)
  const migrationsList = []
  const orm = await MikroORM.init({
    entities: Object.values(entities),
    dbName: url.replace('file:', ''),
    password: authToken,
    driverOptions: { syncUrl },
    extensions: [Migrator],
    migrations: { migrationsList, snapshot: false, silent: true },
  })
  try {
    await use({ orm, em: orm.em.fork(), migrationsList, ...entities })
  } finally {
    await orm.close()
  }
}

/** The way of docs/libsql.md: one script, on a connection without `syncUrl`. */
const updateInOneScript = ({ url, syncUrl, authToken }, version) =>
  withVersion({ url: syncUrl ?? url, authToken }, version, async ({ orm }) => {
    const sql = await orm.schema.getUpdateSchemaSQL()
    await orm.em.getConnection().executeDump(`PRAGMA foreign_keys=OFF; BEGIN; ${sql} COMMIT;`)
  })

await compare(
  async (config, see) => {
    const library = (em, Author) => em.fork().findAll(Author, { populate: ['books.tags'], orderBy: { id: 1 } })

    await withVersion(config, 1, async ({ orm, em, Author, Book, Tag }) => {
      await orm.schema.create()
      await orm.schema.refresh()
      assert.equal(await orm.schema.getUpdateSchemaSQL(), '')
      const tags = [em.create(Tag, { name: 'old' }), em.create(Tag, { name: 'new' })]
      for (const name of ['ann', 'bob']) {
        const author = em.create(Author, { email: `${name}@example.com` })
        for (const price of [1.5, 20]) em.create(Book, { title: `${name} ${price}`, price, author, tags })
      }
      await em.flush()
      see('created', await library(em, Author))
    })

    for (const version of [2, 3])
      await withVersion(config, version, async ({ orm, em, Author }) => {
        see('plan', await orm.schema.getUpdateSchemaSQL())
        if (version === 2 || config.authToken === undefined) await orm.schema.update()
        else {
          // The driver sends PRAGMA foreign_keys=OFF on a connection that it closes at once.
          await refusesRebuild(config, () => orm.schema.update())
          await updateInOneScript(config, version)
          if (config.syncUrl !== undefined) (await orm.em.getConnection().getNativeClient()).sync()
        }
        assert.equal(await orm.schema.getUpdateSchemaSQL(), '')
        see('updated', await library(em, Author))
      })

    await withVersion(config, 4, async ({ orm, em, migrationsList, Author, Book }) => {
      const { up } = await orm.schema.getUpdateSchemaMigrationSQL({ wrap: false })
      migrationsList.push(
        class AddScore extends Migration {
          up() {
            for (const sql of up.split('\n').filter(Boolean)) this.addSql(sql)
          }
        },
      )
      await orm.migrator.up()
      assert.equal(await orm.schema.getUpdateSchemaSQL(), '')
      see('migrated', await library(em, Author))
      // The nodes refuse a transaction's cascade for 5 s after the migrator's PRAGMA (docs/libsql.md).
      if (config.authToken !== undefined) await pause(5_000)

      see('upsert', await em.upsert(Author, { email: 'ann@example.com', profile: { city: 'Oslo' } }))
      see('JSON', await em.count(Author, { profile: { city: 'Oslo' } }))
      await assert.rejects(em.insert(Author, { email: 'bob@example.com' }), {
        name: 'UniqueConstraintViolationException',
      })
      await em.transactional(async (outer) => {
        const book = await outer.findOneOrFail(Book, 1)
        book.price = 2.25
        const failing = outer.transactional(async (inner) => {
          await inner.nativeDelete(Book, {})
          throw new Error('undo')
        })
        await assert.rejects(failing, /undo/)
      })
      await em.nativeDelete(Author, { email: 'bob@example.com' })
      see('at the end', await library(em, Author))
    })
  },
  { replica: true },
)
