/** Writes numbered rows without a pause, through the SDK and through a libSQL client. The program of `load.mjs`. */
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { ROOT } from '../check-report.mjs'

/** Writes that take this long are reported. */
const SLOW_SECONDS = 5

const { URLS, BALANCER, KEY } = process.env
/** The SDK as it was packed. */
const sdk = await import(join(ROOT, 'apps/cli/dist/client/index.js'))
const libsql = createRequire(join(ROOT, 'packages/dev/acceptance/package.json'))('@libsql/client/web')

const database = await sdk.createClient({ url: URLS.split(','), apiKey: KEY }).database('sdk')
const client = libsql.createClient({ url: `${BALANCER}/db/libsql/`, authToken: KEY })
const CLIENTS = {
  sdk: {
    write: (sql, args) => database.execute(sql, args),
    read: async (sql) => (await database.query(sql)).rows,
  },
  libsql: {
    write: (sql, args = []) => client.execute({ sql, args }),
    read: async (sql) => (await client.execute(sql)).rows,
  },
}

const tallies = Object.fromEntries(
  Object.keys(CLIENTS).map((name) => [name, { acknowledged: [], errors: [], slow: [] }]),
)

const keepWriting = async ({ write }, { acknowledged, errors, slow }) => {
  for (let number = 1; ; number += 1) {
    const [sinceMs, failed] = [performance.now(), errors.length]
    try {
      // Without a key, so that a write that was applied twice shows.
      if (acknowledged.length === 0) await write('CREATE TABLE IF NOT EXISTS numbers (n INTEGER)')
      await write('INSERT INTO numbers VALUES (?)', [number])
      acknowledged.push(number)
    } catch (error) {
      errors.push(error.code ?? error.message)
    }
    const seconds = Math.round((performance.now() - sinceMs) / 1_000)
    if (seconds >= SLOW_SECONDS) slow.push(`${seconds} s: ${errors[failed] ?? 'ok'}`)
    await pause(50)
  }
}

/** What became of the writes that were acknowledged before the read. */
const compare = async ({ read }, tally) => {
  const acknowledged = [...tally.acknowledged]
  const rows = await read('SELECT n FROM numbers')
  const stored = new Set(rows.map(({ n }) => n))
  const lost = acknowledged.filter((number) => !stored.has(number))
  const [failed, twice] = [tally.errors.length, rows.length - stored.size]
  return { acknowledged: acknowledged.length, failed, lost, twice, slow: tally.slow.splice(0) }
}

const ANSWERS = {
  count: (name) => tallies[name].acknowledged.length,
  errors: (name) => [...new Set(tallies[name].errors)],
  compare: (name) => compare(CLIENTS[name], tallies[name]).catch((error) => ({ error: error.message })),
}

process.on('message', async (question) => {
  const answers = await Promise.all(Object.keys(CLIENTS).map(async (name) => [name, await ANSWERS[question](name)]))
  process.send(Object.fromEntries(answers))
})
process.send('ready')
await Promise.all(Object.keys(CLIENTS).map((name) => keepWriting(CLIENTS[name], tallies[name])))
