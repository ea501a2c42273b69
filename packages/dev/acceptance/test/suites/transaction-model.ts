import { eventually, signalProcess, type TestCluster } from '@dbcluster/testkit'
import { expect, test } from '@jest/globals'
import { createClient } from '@libsql/client/http'
import { createClient as createWebSocketClient } from '@libsql/client/ws'
import { chanceFrom } from '../support/chance.js'
import { leaderOf, nodeAt } from '../support/placement.js'
import { judge } from '../support/transactions/judge.js'
import { type Driver, libsqlDriver, type Played, play, sdkDriver } from '../support/transactions/play.js'
import { type Api, DUMP, RESET, SCHEMA, type Script, scriptsOf } from '../support/transactions/scripts.js'

/** Private views lack FTS4. So a transaction takes the fallback from its first insert into `notes` on. */
const FALLBACK = [
  'CREATE VIRTUAL TABLE words USING fts4(n)',
  'CREATE TRIGGER indexed AFTER INSERT ON notes BEGIN INSERT INTO words VALUES (new.n); END',
]

interface ModelInit {
  /** Each round is one test. @default 1 */
  readonly rounds?: number
  /** Of one round. */
  readonly seeds: number
  /** Databases on which seeds are played side by side. Odd seeds get the fallback. */
  readonly databases: number
}

/**
 * Random transactions of several applications at once, through every API, judged by plain SQLite. The cluster's nodes serve HTTP.
 * A seed fixes the scripts, and the machine their timing. `DBCLUSTER_TEST_SEED` is the first seed.
 */
export const testTransactionModel = (cluster: () => TestCluster, init: ModelInit): void => {
  const { rounds = 1, seeds, databases } = init
  const firstSeed = Number(process.env.DBCLUSTER_TEST_SEED ?? 0)
  const firsts = Array.from({ length: rounds }, (_, round) => firstSeed + round * seeds)
  const tables: Table[] = []
  test.each(firsts)(
    `each transaction is whole or absent, and commits what it saw: ${seeds} seeds from %d`,
    async (first) => {
      const all: Played[] = []
      const faults: string[] = []
      for (let lane = tables.length; lane < databases; lane += 1)
        tables.push(await openTable(cluster(), `model-${lane}`, (first + lane) % 2 === 1))
      const playOn = async (table: Table, lane: number): Promise<void> => {
        for (let seed = first + lane; seed < first + seeds && faults.length === 0; seed += databases) {
          const { played, rows } = await table.play(scriptsOf(chanceFrom(seed)))
          all.push(...played)
          faults.push(...judge(played, rows).map((fault) => `seed ${seed}: ${fault}`))
        }
      }
      await Promise.all(tables.map(playOn))
      expect(faults.join('\n\n')).toBe('')
      // A server that refuses everything would satisfy the judge.
      expect(all.filter(({ end }) => end === 'ok').length).toBeGreaterThan(all.length / 5)
    },
  )
}

type Table = Awaited<ReturnType<typeof openTable>>

/** A database with the model's tables, and the ways to it. */
const openTable = async (cluster: TestCluster, name: string, hasFallback: boolean) => {
  const database = await eventually(`${name} is created`, () => cluster.client().database(name))
  await database.transaction([...SCHEMA, ...(hasFallback ? FALLBACK : [])])
  const overHttp = await cluster.httpClient().database(name)
  const urls = [cluster.gateway.url, ...cluster.nodes.map(({ url }) => url)]
  let used = 0
  const killLeader = async (): Promise<void> => {
    const replicas = nodeAt(cluster, await leaderOf(cluster, 0, name)).rqliteds()
    for (const one of replicas) if (one.database === `${cluster.app}_${name}`) signalProcess(one, 'SIGKILL')
  }
  const withDriver = async (api: Api, work: (driver: Driver) => Promise<Played>): Promise<Played> => {
    if (api.startsWith('SDK')) return work(sdkDriver(api === 'SDK over HTTP' ? overHttp : database))
    used += 1
    const url = `${urls[used % urls.length]}/db/${name}/`
    const client =
      api === 'libSQL over HTTP'
        ? createClient({ url, authToken: cluster.key })
        : createWebSocketClient({ url: url.replace('http:', 'ws:'), authToken: cluster.key })
    return work(libsqlDriver(client)).finally(() => client.close())
  }
  const playInTurn = async (scripts: readonly Script[]): Promise<readonly Played[]> => {
    const played: Played[] = []
    for (const script of scripts)
      played.push(await withDriver(script.api, (driver) => play(script, driver, killLeader)))
    return played
  }
  return {
    async play(applications: readonly (readonly Script[])[]) {
      await eventually(`${name} is reset`, () => database.transaction(RESET))
      const played = (await Promise.all(applications.map(playInTurn))).flat()
      const { values } = await eventually(`${name} is read`, () => database.query(DUMP, [], { consistency: 'strong' }))
      return { played, rows: String(values[0]?.[0]) }
    },
  }
}
