import { createClient as createDbClusterClient } from '@dbcluster/client'
import { startTestCluster } from '@dbcluster/testkit'
import { type Client, createClient } from '@libsql/client/http'
import { leadingNode } from './leading-node.js'
import { post } from './post.js'
import { QUIET } from './quiet.js'
import { latencyTable } from './report.js'
import { Samples, timed } from './samples.js'

const READ = 'SELECT balance FROM accounts WHERE id = ?'
const WRITE = 'UPDATE accounts SET balance = balance + 1 WHERE id = ?'
const ACCOUNTS = 100
/** Rounds before those that count, for programs in JavaScript to be compiled. */
const WARM_UP = 100

const threeWrites = async (libsql: Client, id: number): Promise<void> => {
  const transaction = await libsql.transaction('write')
  for (let write = 0; write < 3; write += 1) await transaction.execute({ sql: WRITE, args: [id] })
  await transaction.commit()
}

/** Each round does everything once, so that whatever else the machine does meets all of it. */
export const benchLibsql = async (runs: number): Promise<string> => {
  await using cluster = await startTestCluster({ ...QUIET, sets: [...QUIET.sets, 'http.listen=127.0.0.1:0'] })
  await (await cluster.httpClient().database('bench')).transaction([
    'CREATE TABLE accounts (id INTEGER PRIMARY KEY, balance INTEGER NOT NULL)',
    [`INSERT INTO accounts SELECT value, 0 FROM json_each(?)`, [JSON.stringify([...Array(ACCOUNTS).keys()])]],
  ])
  const { url } = await leadingNode(cluster, 'bench')
  await using client = createDbClusterClient({ url, apiKey: cluster.key })
  const database = await client.database('bench')
  const headers = { authorization: `Bearer ${cluster.key}` }
  const overHttp = (endpoint: string, sql: string, id: number): Promise<void> =>
    post(`${url}/v1/database/${endpoint}`, { database: 'bench', sql, args: [id] }, headers)
  const overLibsql = (sql: string, id: number): Promise<void> => {
    const stmt = { sql, args: [{ type: 'integer', value: String(id) }] }
    return post(`${url}/db/bench/v2/pipeline`, { requests: [{ type: 'execute', stmt }, { type: 'close' }] }, headers)
  }
  const withLibsql = (at: string) => {
    const libsql = createClient({ url: `${at}/db/bench/`, authToken: cluster.key })
    return (id: number): Promise<void> => threeWrites(libsql, id)
  }
  const withSdk = (id: number): Promise<void> =>
    database.transaction(async (transaction) => {
      for (let write = 0; write < 3; write += 1) await transaction.execute(WRITE, [id])
    })
  const work: Readonly<Record<string, readonly [string, (id: number) => Promise<void>][]>> = {
    'A read of one row': [
      ['HTTP API', (id) => overHttp('query', READ, id)],
      ['libSQL protocol', (id) => overLibsql(READ, id)],
    ],
    'A write': [
      ['HTTP API', (id) => overHttp('exec', WRITE, id)],
      ['libSQL protocol', (id) => overLibsql(WRITE, id)],
    ],
    'A transaction that stays open, with three writes': [
      ['@libsql/client', withLibsql(url)],
      ['@libsql/client, through a gateway', withLibsql(cluster.gateway.url)],
      ['SDK, HTTP', withSdk],
    ],
  }
  const samples = new Map(Object.values(work).flatMap((ways) => ways.map((way) => [way, new Samples()] as const)))
  for (let run = -WARM_UP; run < runs; run += 1) {
    for (const [way, own] of samples)
      await timed(run < 0 ? new Samples() : own, () => way[1]((run + WARM_UP) % ACCOUNTS))
  }
  const sections = Object.entries(work).flatMap(([title, ways]) => {
    const [first, ...others] = ways.map((way) => ({ name: way[0], samples: samples.get(way) ?? new Samples() }))
    if (first === undefined) return []
    const rows = [first, ...others.map((other) => ({ ...other, against: first.samples }))]
    return [`## ${title}`, '', latencyTable(rows), '']
  })
  const about = 'One request at a time, at the node of the leader; three replicas on one machine. Milliseconds.'
  return ['# libSQL clients', '', about, '', ...sections].join('\n')
}
