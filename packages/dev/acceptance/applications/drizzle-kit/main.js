/** drizzle-kit changes columns of tables that have rows and children. A file of libSQL takes the same steps, and is the judge. */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { createClient } from '@libsql/client'

const LAST_VERSION = 6
const TABLES = ['notes', 'posts', 'users', '__drizzle_migrations']
const SCHEMA = "SELECT sql FROM sqlite_schema WHERE tbl_name IN ('notes', 'posts', 'users') ORDER BY name"
const ROWS = [
  "INSERT INTO users (email, age, role) VALUES ('ann@example.com', '31', 'admin'), ('bob@example.com', '9', 'guest')",
  'INSERT INTO posts (author) VALUES (1), (2)',
  'INSERT INTO notes (reader) VALUES (1), (2)',
]
const USE = [
  'INSERT INTO users DEFAULT VALUES',
  'DELETE FROM users WHERE id = 2',
  "SELECT id, email, CAST(age AS INTEGER), role, seen LIKE '20%' FROM users",
  'SELECT * FROM posts',
  'SELECT * FROM notes',
]

const rowsOf = ({ rows }) => rows.map((row) => Array.from(row))

/** @returns the schema after each version, and what the application then reads */
const evolve = async (url, commands) => {
  const db = createClient({ url, authToken: process.env.DATABASE_TOKEN })
  await db.migrate(TABLES.map((table) => `DROP TABLE IF EXISTS ${table}`))
  const found = []
  for (let version = 1; version <= LAST_VERSION; version++) {
    const env = { ...process.env, DATABASE_URL: url, VERSION: version, MIGRATIONS: `migrations-${url.slice(0, 4)}` }
    for (const command of commands) {
      const { status, stdout, stderr } = spawnSync('node_modules/.bin/drizzle-kit', [command], {
        env,
        encoding: 'utf8',
      })
      assert.equal(status, 0, stdout + stderr)
    }
    if (version === 1) await db.batch(ROWS)
    found.push(rowsOf(await db.execute(SCHEMA)))
    assert.notDeepEqual(found.at(-1), found.at(-2), `version ${version} changes the schema at ${url}`)
  }
  found.push((await db.batch(USE)).map(rowsOf))
  if (!url.startsWith('file:')) assert.deepEqual(rowsOf(await db.execute('PRAGMA integrity_check')), [['ok']])
  db.close()
  return found
}

for (const commands of [['generate', 'migrate'], ['push']]) {
  assert.deepEqual(await evolve(process.env.DATABASE_URL, commands), await evolve('file:judge.db', commands))
  console.log(`ok: ${commands.join(' and ')}`)
}
