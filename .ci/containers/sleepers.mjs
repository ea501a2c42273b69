import { join } from 'node:path'
import { ROOT } from '../check-report.mjs'
import { until } from '../machines/start-machines.mjs'

/** Enough for five nodes to get some. */
const DATABASES = 8

/** Repeats a call after errors that a user may retry. Each call here is safe to repeat. */
const soon = async (what, call) => {
  let [result, last] = []
  const hasSucceeded = async () => {
    try {
      result = await call()
      return true
    } catch (error) {
      // While the network grows, the move of a replica can keep a database from sleeping.
      const isBusy = error.code === 'CONFLICT' && error.hint?.includes('try again in a moment')
      if (error.retryable !== true && error.code !== 'OUTCOME_UNKNOWN' && !isBusy) throw error
      last = error
      return false
    }
  }
  await until(what, hasSucceeded).catch((error) => {
    throw new Error(`${what}: ${error.code ?? ''} ${error.message}; before that: ${last?.message}`)
  })
  return result
}

/** Databases that sleep while the containers come and go. No request makes the nodes repair them. */
export const openSleepers = async (url, apiKey) => {
  const { createClient } = await import(join(ROOT, 'apps/cli/dist/client/index.js'))
  const client = createClient({ url, apiKey })
  const databases = []
  for (let at = 0; at < DATABASES; at += 1)
    databases.push(await soon('a database', () => client.database(`sleeper${at}`)))
  let rows = 0
  return {
    /** Checks the rows, writes one more into each database, and puts it to sleep. @returns the faults */
    async check() {
      const faults = []
      for (const database of databases) {
        const { name } = database
        await soon(name, () => database.execute('CREATE TABLE IF NOT EXISTS numbers (n INTEGER PRIMARY KEY)'))
        await soon(name, () => database.execute('INSERT OR IGNORE INTO numbers VALUES (?)', [rows + 1]))
        const stored = (await soon(name, () => database.query('SELECT n FROM numbers'))).rows.length
        if (stored !== rows + 1) faults.push(`${name} has ${stored} of ${rows + 1} rows`)
        await soon(`the sleep of ${name}`, () => database.hibernate())
      }
      rows += 1
      return faults
    },
    close: () => client.close(),
  }
}
