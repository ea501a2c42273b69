/** EmDash installs itself, and an editor works with it. Then its local file is imported. It needs Node.js 22.16. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { setTimeout } from 'node:timers/promises'
import { createClient } from '@libsql/client'
import * as cms from 'emdash'
import { MIGRATION_NAMES, runMigrations } from 'emdash/db'
import { createDialect } from 'emdash/db/libsql'
import { Kysely } from 'kysely'
import { compare, contentOf, remote } from './compare.js'

const RANDOM = /^(_rev|revision|config_revision|write_token|nextCursor|digest|generation)$/
const SITE = {
  version: '1',
  settings: { title: 'Fruit' },
  collections: [
    {
      slug: 'posts',
      label: 'Posts',
      supports: ['drafts', 'revisions', 'search', 'seo'],
      fields: [
        { slug: 'title', label: 'Title', type: 'string', required: true, searchable: true },
        { slug: 'price', label: 'Price', type: 'number' },
      ],
    },
  ],
  taxonomies: [
    {
      name: 'color',
      label: 'Colors',
      hierarchical: false,
      collections: ['posts'],
      terms: [{ slug: 'red', label: 'Red' }],
    },
  ],
  menus: [{ name: 'main', label: 'Main', items: [{ type: 'custom', label: 'Home', url: '/' }] }],
  redirects: [{ source: '/old', destination: '/new' }],
  content: { posts: [{ id: 'a', slug: 'apple', data: { title: 'Red apples' }, taxonomies: { color: ['red'] } }] },
}

/** Triggers give a random revision to each row that is written without one. */
const checkTriggers = async (db) => {
  const rows = ['one', 'two'].map((name) => ({ name: `check:${name}`, value: '1' }))
  const revisions = () => db.selectFrom('options').select('revision').where('name', 'like', 'check:%').execute()
  await db.insertInto('options').values(rows).execute()
  const first = await revisions()
  await db.updateTable('options').set({ value: '2' }).where('name', 'like', 'check:%').execute()
  assert.equal(new Set([...first, ...(await revisions())].map(({ revision }) => revision)).size, 4)
  await db.deleteFrom('options').where('name', 'like', 'check:%').execute()
}

/** A new slug makes a redirect, which EmDash publishes in the background. */
const redirectsPublished = async (db) => {
  const behind = db.selectFrom('_emdash_redirect_state').select('id').whereRef('generation_revision', '<', 'revision')
  while ((await behind.execute()).length > 0) await setTimeout(50)
}

const succeed = async (call) => {
  const { success, data, error } = await call
  assert.ok(success, JSON.stringify(error))
  return data
}

await compare(
  async (config, see) => {
    const db = new Kysely({ dialect: createDialect(config) })
    assert.deepEqual((await runMigrations(db)).applied, MIGRATION_NAMES)
    see('seed', await cms.applySeed(db, SITE, { includeContent: true }))
    await checkTriggers(db)

    const { item } = await succeed(cms.handleContentCreate(db, 'posts', { data: { title: 'Pears', price: 1.5 } }))
    const change = { slug: 'pears-2', data: { title: 'Red pears' }, seo: { title: 'Buy pears' } }
    see('published', await succeed(cms.handleContentPublish(db, 'posts', item.id)))
    see('updated', await succeed(cms.handleContentUpdate(db, 'posts', item.id, change)))
    await redirectsPublished(db)
    see('revisions', await succeed(cms.handleRevisionList(db, 'posts', item.id)))
    see('found', (await cms.searchWithDb(db, 'red')).items.map(({ slug, snippet }) => [slug, snippet]).sort())

    const schema = new cms.SchemaRegistry(db)
    await schema.createField('posts', { slug: 'origin', label: 'Origin', type: 'string', searchable: true })
    await schema.deleteField('posts', 'price')
    const copy = await succeed(cms.handleContentDuplicate(db, 'posts', item.id))
    await succeed(cms.handleContentDelete(db, 'posts', copy.item.id))
    await succeed(cms.handleContentPermanentDelete(db, 'posts', copy.item.id))
    see(
      'media',
      await succeed(cms.handleMediaCreate(db, { filename: 'a.png', mimeType: 'image/png', storageKey: 'a' })),
    )
    see('listed', await succeed(cms.handleContentList(db, 'posts', { orderBy: 'slug', order: 'asc' })))
    await db.destroy()
  },
  { random: RANDOM },
)

const local = { url: 'file:local.db' }
const file = createClient(local)
await file.execute("VACUUM INTO 'finished.db'")
file.close()
const imported = remote('imported')
const { origin, pathname } = new URL(imported.url)
const response = await fetch(`${origin}/v1/database/import?database=${pathname.split('/')[2]}`, {
  method: 'POST',
  headers: { 'x-api-key': imported.authToken },
  body: readFileSync('finished.db'),
})
assert.ok(response.ok, await response.text())
assert.deepEqual(await contentOf(imported), await contentOf(local))
const db = new Kysely({ dialect: createDialect(imported) })
assert.deepEqual(await runMigrations(db), { applied: [] })
await checkTriggers(db)
await succeed(cms.handleContentCreate(db, 'posts', { data: { title: 'Plums' } }))
await db.destroy()
console.log(`ok: ${MIGRATION_NAMES.length} migrations, and the import of the finished file`)
