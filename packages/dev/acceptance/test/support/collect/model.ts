import type { Client } from '@dbcluster/client'
import { isDbClusterError, type SqlValue } from '@dbcluster/protocol'
import { eventually, type TestCluster } from '@dbcluster/testkit'
import { expect } from '@jest/globals'
import { type Chance, pick } from '../chance.js'
import { retried } from '../rows.js'
import { Consumer, MATCH, QUERY } from './consumers.js'

const NAMES = ['m-a', 'm-b', 'm-c', 'm-d']
/** Gossip may delay a change. A change that is missing after this time is lost. */
const REST_LIMIT_MS = 45_000

/** A cluster, and two files that collect from it: one with `--follow`, and one with single runs. */
export class CollectModel {
  readonly cluster: TestCluster
  readonly chance: Chance
  readonly client: Client
  readonly follower: Consumer
  readonly single: Consumer
  /** What has happened, for the report of a failure. */
  readonly log: string[] = []
  #stamps = 0

  constructor(cluster: TestCluster, chance: Chance) {
    this.cluster = cluster
    this.chance = chance
    this.client = cluster.httpClient()
    this.follower = new Consumer(cluster, 'follower.db')
    this.single = new Consumer(cluster, 'single.db')
  }

  /** Creates the databases, and both files. */
  async begin(): Promise<void> {
    for (const name of NAMES) await this.write(name)
    this.follow()
    await this.rest()
  }

  /** Starts the follower. */
  follow(): void {
    void this.follower.start('--follow')
  }

  /** Chooses a name. Its database may have been deleted. */
  anyName(except?: string): string {
    return pick(
      this.chance,
      NAMES.filter((name) => name !== except),
    )
  }

  /** Replaces the rows of a database in one transaction, and creates it if necessary. @returns a text that only these rows have */
  async write(name: string, size = this.chance.integer(0, 40)): Promise<string> {
    const stamp = `stamp-${String(++this.#stamps).padStart(6, '0')}`
    this.log.push(`  ${name} gets ${size} rows with ${stamp}`)
    const fill = `INSERT INTO items WITH RECURSIVE c(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM c LIMIT ${size})
      SELECT n, '${stamp}', ${size}, zeroblob(50 * n) FROM c`
    await this.execute(name, ['CREATE TABLE IF NOT EXISTS items (n, stamp, size, filler)', 'DELETE FROM items', fill])
    return stamp
  }

  /** Runs a transaction that may be repeated. */
  execute(name: string, statements: readonly string[]): Promise<void> {
    return retried(`${name} is written`, async () => (await this.client.database(name)).transaction(statements))
  }

  /** Sends a database to sleep. The nodes refuse that while they work on it. */
  async sleep(database: string): Promise<void> {
    await eventually(`${database} sleeps`, async () => {
      const { status } = await (await this.client.database(database, { open: false })).hibernate()
      return status === 'hibernating'
    })
  }

  /** Waits until both files, a fresh query and the ordinary reads of each database agree. Nothing is written or woken meanwhile. */
  async rest(): Promise<void> {
    let tries = 0
    const agree = async (): Promise<true> => {
      tries++
      const { code } = await this.single.start()
      const judge = await this.#readEach()
      const found = { query: await this.#readAll(), single: this.single.lines(), follower: this.follower.lines() }
      const hasFailures = judge.some((line) => line.endsWith('SQL_ERROR'))
      expect({ ...found, code }).toEqual({ query: judge, single: judge, follower: judge, code: hasFailures ? 1 : 0 })
      return true
    }
    await eventually('the files equal a fresh query', agree, { limitMs: REST_LIMIT_MS, everyMs: 500 })
    this.log.push(`  at rest after ${tries} tries`)
  }

  async #readAll(): Promise<readonly string[]> {
    const lines: string[] = []
    for await (const result of this.client.databases.query({ match: [MATCH] }, QUERY)) {
      if (result.error === undefined) lines.push(...linesOf(result.database, result.values))
      else lines.push(`${result.database} ${result.error.code}`)
    }
    return lines.sort()
  }

  /** The judge uses neither the list of databases nor the query over many. */
  async #readEach(): Promise<readonly string[]> {
    const read = async (name: string): Promise<readonly string[]> => {
      try {
        const database = await this.client.database(name, { open: false })
        return linesOf(name, (await database.query(QUERY, [], { peek: true })).values)
      } catch (error) {
        if (isDbClusterError(error) && error.code === 'DATABASE_NOT_FOUND') return []
        if (isDbClusterError(error) && error.code === 'SQL_ERROR') return [`${name} SQL_ERROR`]
        throw error
      }
    }
    return (await Promise.all(NAMES.map(read))).flat().sort()
  }
}

const linesOf = (database: string, values: readonly (readonly SqlValue[])[]): readonly string[] =>
  values.map(([n, stamp, size, filler]) => [database, n, stamp, size, (filler as Uint8Array).length].join(' '))
