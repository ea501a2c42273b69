import { createClient } from '@libsql/client'

const { DATABASE_URL: url, DATABASE_TOKEN: authToken } = process.env

// Another client of the same database, without a local file.
const other = createClient({ url, authToken })
await other.execute('CREATE TABLE IF NOT EXISTS notes (id INTEGER PRIMARY KEY, text TEXT)')
await other.execute("INSERT INTO notes (text) VALUES ('earlier')")

const db = createClient({ url: 'file:notes.db', syncUrl: url, authToken })

/** Reads the local file. */
const report = async (when) => {
  const { rows } = await db.execute('SELECT count(*) AS count FROM notes')
  console.log(`${rows[0].count} ${when}`)
}

await db.sync()
await report('at the start')

await db.execute("INSERT INTO notes (text) VALUES ('mine')")
await report('after my write')

await other.execute("INSERT INTO notes (text) VALUES ('theirs')")
await report('after their write')
await db.sync()
await report('after a sync')

db.close()
other.close()
