import { execFile } from 'node:child_process'
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { createClient } from '@dbcluster/client'
import { appProgram, eventually } from '@dbcluster/testkit'
import { DatabaseSync } from '@photostructure/sqlite'
import { nameOf, signUpAll, write, writeToSome } from './customers/databases.js'
import { type Run, resumable } from './customers/run.js'
import { memoryOfNode, peakMemory } from './resident.js'
import { Samples, timed } from './samples.js'

const SQL = 'SELECT count(*) AS rows, max(n) AS last FROM t'
/** Queries for `db collect`, by the rows that each database gives: a sum, and a list such as a customer's orders. */
const COLLECTED = [
  [1, SQL],
  [
    50,
    `WITH RECURSIVE orders(id) AS (SELECT 1 UNION ALL SELECT id + 1 FROM orders WHERE id < 50)
    SELECT id, 'Order ' || id AS title, id * 1.5 AS total, (SELECT max(n) FROM t) AS last FROM orders`,
  ],
] as const
const FILTERS = { match: ['customer-*'] }
const ROUNDS = 5
const CHANGES = 10
const TARGETS = { query: 3, collect: 0.1, share: 0.5 } as const
/** The other app's connections, and how long each of its turns lasts. */
const OTHER = { lanes: 8, turnMs: 3_000 } as const

const allAsleep = async ({ network, journal }: Run): Promise<void> => {
  const client = network.client(network.node(0))
  await eventually('all databases sleep', async () => {
    for (const name of await client.databases.list({ status: 'active' }))
      await (await client.database(name, { open: false })).hibernate()
    return (await client.databases.list({ status: 'hibernating', ...FILTERS })).length === journal.customers
  })
}

/** @throws Error unless each customer gives its row */
const queryAll = async ({ network, journal }: Run): Promise<void> => {
  let count = 0
  for await (const result of network.client(network.node(0)).databases.query(FILTERS, SQL)) {
    if (result.error !== undefined) throw result.error
    if (result.values[0]?.[1] !== (journal.content.writes[result.database] ?? 0))
      throw new Error(`${result.database} gave ${result.values}`)
    count += 1
  }
  if (count !== journal.customers) throw new Error(`${count} of ${journal.customers} databases gave their row`)
}

/** The baseline: this process opens and queries the files of the first node, with nothing between it and SQLite. */
const queryFiles = async ({ network, journal }: Run): Promise<void> => {
  for (let at = 0; at < journal.customers; at++) {
    const file = new DatabaseSync(join(network.node(0).dataDir, `demo_${nameOf(at)}`, 'rqlite', 'db.sqlite'), {
      readOnly: true,
    })
    file.prepare(SQL).all()
    file.close()
  }
}

const query = async (run: Run): Promise<void> => {
  const { network, journal } = run
  await allAsleep(run)
  const [ours, files] = [new Samples(), new Samples()]
  const logged = network.running.map(({ output }) => output.length)
  const memory = [Math.max(...network.running.map(memoryOfNode))]
  for (let round = 0; round < ROUNDS; round++) {
    await timed(files, () => queryFiles(run))
    memory.push(Math.max(...(await peakMemory(network.running, () => timed(ours, () => queryAll(run))))))
  }
  noteRatio(run, 'a query, to one process', [ours, files], TARGETS.query)
  journal.note(
    'MB of the largest node, before and in each query',
    memory.map((bytes) => Math.round(bytes / 1e6)).join(', '),
  )
  if (network.running.some(({ output }, at) => output.includes('Database instance started database=demo_', logged[at])))
    journal.fail('the sleep', 'the query has woken a database')
}

const collect = async (run: Run): Promise<void> => {
  const { directory, network, journal } = run
  const [file, client] = [join(directory, 'all.sqlite'), network.client(network.node(0))]
  const collectInto = (match: string, sql: string) => command(run, ['collect', '--match', match, '--into', file, sql])
  for (const [rows, sql] of COLLECTED) {
    const [first, second] = [new Samples(), new Samples()]
    for (let round = 0; round < ROUNDS; round++) {
      rmSync(file, { force: true })
      await timed(first, () => collectInto('customer-*', sql))
      for (let at = 0; at < CHANGES; at++)
        await write(client, nameOf(Math.floor((at * journal.customers) / CHANGES)), journal)
      await allAsleep(run)
      await timed(second, () => collectInto('customer-*', sql))
      checkFile(run, file, rows)
    }
    noteRatio(
      run,
      `a collect after ${CHANGES} changes, to the first; rows of each: ${rows}`,
      [second, first],
      TARGETS.collect,
    )
  }
  rmSync(file)
  const start = new Samples()
  while (start.count < ROUNDS) await timed(start, () => collectInto('template', SQL))
  journal.note('a collect of one database', `${start.percentile(0.5).toFixed(0)} ms`)
}

const checkFile = ({ journal }: Run, path: string, rowsEach: number): void => {
  const file = new DatabaseSync(path, { readOnly: true })
  const found = file.prepare('SELECT database, last, count(*) AS count FROM rows GROUP BY 1, 2').all()
  file.close()
  const { writes } = journal.content
  const wrong = found.find(
    ({ database, last, count }) => last !== (writes[String(database)] ?? 0) || count !== rowsEach,
  )
  if (wrong !== undefined || found.length !== journal.customers)
    throw new Error(`the file has ${found.length} databases, and the wrong one ${JSON.stringify(wrong)}`)
}

/** Another app reads by key, reads in a reader process, and writes: alone, and beside one query after the other. */
const share = async (run: Run): Promise<void> => {
  const { network, journal } = run
  await using client = createClient({ url: network.node(0).url, apiKey: network.otherKey })
  const db = await client.database('neighbour')
  await db.transaction([
    'CREATE TABLE IF NOT EXISTS t (n INTEGER PRIMARY KEY, name TEXT)',
    "REPLACE INTO t VALUES (1, 'a')",
  ])
  const request = (at: number): Promise<unknown> => {
    if (at % 10 === 0) return db.execute('UPDATE t SET name = ? WHERE n = 1', [`a${at}`])
    return db.query(at % 10 < 3 ? "SELECT n FROM t WHERE name LIKE 'a%'" : 'SELECT name FROM t WHERE n = 1')
  }
  const turn = async (times: Samples): Promise<void> => {
    const endMs = performance.now() + OTHER.turnMs
    const lane = async (): Promise<void> => {
      for (let at = 0; performance.now() < endMs; at++) await timed(times, () => request(at))
    }
    await Promise.all(Array.from({ length: OTHER.lanes }, lane))
  }
  await turn(new Samples())
  const [alone, beside] = [new Samples(), new Samples()]
  for (let round = 0; round < ROUNDS; round++) {
    await turn(alone)
    let isOver = false
    const queries = async (): Promise<void> => {
      while (!isOver) await command(run, ['query', '--match', 'customer-*', SQL])
    }
    const end = (): void => {
      isOver = true
    }
    await Promise.all([queries(), turn(beside).finally(end)])
  }
  const ratio = beside.count / alone.count
  const slowest = [beside, alone].map((times) => times.percentile(0.99).toFixed(0)).join(' and ')
  journal.note("another app's requests beside queries, to alone", `${ratio.toFixed(2)}; target ≥ ${TARGETS.share}`)
  journal.note('its 99th percentile, beside and alone', `${slowest} ms`)
}

/** Runs `dbcluster db …` over HTTP, with the key of the app. @throws Error unless it exits with 0 */
const command = ({ network, signal }: Run, words: readonly string[]): Promise<unknown> =>
  promisify(execFile)(process.execPath, [appProgram('cli'), 'db', ...words, '--url', network.node(0).url], {
    env: { DBCLUSTER_API_KEY: network.key },
    maxBuffer: Number.POSITIVE_INFINITY,
    signal,
  })

const noteRatio = ({ journal }: Run, title: string, samples: readonly Samples[], target: number): void => {
  const [value = 0, base = 0] = samples.map((one) => one.percentile(0.5))
  journal.note(title, `${value.toFixed(0)} / ${base.toFixed(0)} ms = ${(value / base).toFixed(2)}; target ≤ ${target}`)
}

/** One query over many sleeping databases, `db collect` after a few changes, and another app meanwhile. */
export const benchCollect = resumable({
  hasStore: false,
  steps: {
    signup: { work: signUpAll },
    write: { work: writeToSome },
    query: { work: query },
    collect: { work: collect },
    share: { work: share },
  },
})
