/** unstorage keeps keys and values through db0, as Nitro and Nuxt do. */
import { createDatabase } from 'db0'
import libsql from 'db0/connectors/libsql/node'
import { createStorage } from 'unstorage'
import db0 from 'unstorage/drivers/db0'
import { compare } from './compare.js'

await compare(
  async (config, see) => {
    const database = createDatabase(libsql(config))
    const storage = createStorage({ driver: db0({ database }) })
    await storage.setItem('user:1', { name: 'Ann' })
    await storage.setItems([1.5, true, 'Zoë 🙂'].map((value, index) => ({ key: `cache:${index}`, value })))
    await storage.setItem('user:1', { name: 'Ann', visits: 2 })
    await storage.setItemRaw('file', new Uint8Array([0, 255, 7]))
    see('keys', [await storage.getKeys(), await storage.getKeys('cache'), await storage.hasItem('user:2')])
    see('values', await storage.getItems(['user:1', 'cache:0', 'cache:1', 'cache:2', 'missing']))
    see('bytes', await storage.getItemRaw('file'))
    see('times', await storage.getMeta('user:1'))
    await storage.removeItem('cache:1')

    await database.exec('CREATE TABLE visits (id INTEGER PRIMARY KEY, path TEXT, seconds REAL)')
    see('insert', await database.sql`INSERT INTO visits (path, seconds) VALUES (${'/'}, ${0.5})`)
    see('returning', (await database.sql`UPDATE visits SET seconds = seconds * ${3} RETURNING *`).rows)
    see('prepared', await database.prepare('SELECT * FROM visits WHERE path = ?').get('/'))
    await database.dispose()
  },
  { replica: true },
)
