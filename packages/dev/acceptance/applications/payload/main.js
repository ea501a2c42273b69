/** Payload writes and applies migrations. The second one changes a default, so it rebuilds a table that has children. */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { getPayload } from 'payload'
import config from './payload.config.js'

const command = (args, DEFAULT_TITLE) => {
  const env = { ...process.env, DEFAULT_TITLE, PAYLOAD_CONFIG_PATH: 'payload.config.js' }
  const { status, stdout, stderr } = spawnSync('node_modules/.bin/payload', args, { env, encoding: 'utf8' })
  return { status, output: stdout + stderr }
}
const succeed = (...args) => {
  const { status, output } = command(...args)
  assert.equal(status, 0, output)
}

succeed(['migrate:create', 'first'])
succeed(['migrate'])
const payload = await getPayload({ config })
const { id } = await payload.create({ collection: 'posts', data: { links: [{ url: 'a' }] } })
await payload.update({ collection: 'posts', id, data: { title: 'First', links: [{ url: 'a' }, { url: 'b' }] } })
const links = async () => {
  const { docs } = await payload.find({ collection: 'posts', where: { title: { like: 'firs' } } })
  return docs.flatMap((post) => post.links.map(({ url }) => url))
}
assert.deepEqual(await links(), ['a', 'b'])
console.log('ok: a migration, and documents')

succeed(['migrate:create', 'second'], 'New')
assert.match(command(['migrate'], 'New').output, /2 of posts_links: to rebuild the table/)
console.log('ok: the rebuild is refused with a hint')

// The way of docs/libsql.md: the statements of the migration go into one call of migrate().
await payload.db.client.execute('DROP TABLE __new_posts')
const file = `migrations/${readdirSync('migrations').find((name) => name.endsWith('_second.ts'))}`
const inOneCall = (calls) =>
  `await payload.db.client.migrate([${calls.replaceAll(/await db\.run\(sql(`.*?`)\)$/gms, '$1,')}])\n`
writeFileSync(file, readFileSync(file, 'utf8').replaceAll(/await db\.run.*?(?=^}$)/gms, inOneCall))
succeed(['migrate'], 'New')
assert.deepEqual(await links(), ['a', 'b'])
const { rows } = await payload.db.client.execute('INSERT INTO posts DEFAULT VALUES RETURNING title')
assert.equal(rows[0].title, 'New')
console.log('ok: the rebuild in one call keeps the children')
await payload.destroy()
