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
  const before = network.running.map(memoryOfNode)
  const peaks = await peakMemory(network.running, async () => {
    for (let round = 0; round < ROUNDS; round++) {
      await timed(files, () => queryFiles(run))
      await timed(ours, () => queryAll(run))
    }
  })
  noteRatio(run, 'a query, to one process', [ours, files], TARGETS.query)
  const growth = Math.max(...peaks.map((peak, at) => peak - (before[at] ?? 0)))
  journal.note('the most that a node has grown meanwhile', `${(growth / 1e6).toFixed(0)} MB`)
  if (network.running.some(({ output }, at) => output.includes('Database instance started', logged[at])))
    journal.fail('the sleep', 'the query has woken a database')
}

const collect = async (run: Run): Promise<void> => {
  const { directory, network, journal } = run
  const [file, client] = [join(directory, 'all.sqlite'), network.client(network.node(0))]
  const words = ['collect', '--match', 'customer-*', '--into', file, SQL]
  const [first, second, start] = [new Samples(), new Samples(), new Samples()]
  for (let round = 0; round < ROUNDS; round++) {
    rmSync(file, { force: true })
    await timed(first, () => command(run, words))
    for (let at = 0; at < CHANGES; at++)
      await write(client, nameOf(Math.floor((at * journal.customers) / CHANGES)), journal)
    await allAsleep(run)
    await timed(second, () => command(run, words))
    await timed(start, () => command(run, ['query', '--match', 'template', SQL]))
    checkFile(run, file)
  }
  noteRatio(run, `a collect after ${CHANGES} changes, to the first`, [second, first], TARGETS.collect)
  journal.note('a command that reads one database', `${start.percentile(0.5).toFixed(0)} ms`)
}

const checkFile = ({ journal }: Run, path: string): void => {
  const file = new DatabaseSync(path, { readOnly: true })
  const rows = file.prepare('SELECT database, last FROM rows').all()
  file.close()
  const wrong = rows.find(({ database, last }) => last !== (journal.content.writes[String(database)] ?? 0))
  if (wrong !== undefined || rows.length !== journal.customers)
    throw new Error(`the file has ${rows.length} rows, and the wrong one ${JSON.stringify(wrong)}`)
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
