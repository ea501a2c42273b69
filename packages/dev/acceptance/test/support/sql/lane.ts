import { join } from 'node:path'
import { eventually, type TestCluster } from '@dbcluster/testkit'
import { allActive, hibernate } from '../asleep.js'
import { databaseHashes } from '../dump.js'
import { EmbeddedClient } from '../embedded-client.js'
import { leaderOf, nodeAt } from '../placement.js'
import type { Address } from './connection.js'
import { playEmbedded } from './embedded-play.js'
import { libsqlConnection } from './libsql-connection.js'
import type { PlainSqlite } from './plain-sqlite.js'
import { type Group, type Played, play, type Stage, type Way } from './play.js'
import { isFailure, type Outcome, type Result, type Statement } from './statement.js'

/** What all lanes share. */
export interface LaneComponents extends Pick<Stage, 'refusalOf'> {
  readonly cluster: TestCluster
  readonly openPlain: () => PlainSqlite
}

/** Keeps the rows of earlier plays as each replica had them, so that one comparison of the replicas covers them all. */
const KEPT = 'CREATE TABLE kept (line)'
const OBJECTS = `SELECT type, name, iif(type = 'table', (SELECT group_concat('quote("' || name || '")', ' || ')
  FROM pragma_table_info(m.name)), NULL) FROM sqlite_schema m WHERE type IN ('table', 'view') AND name NOT IN ('kept', 'sqlite_sequence')`

/** On a busy machine, a database can lose its leader. Such a play is repeated. */
const DISTURBED = /^(?:OUTCOME_UNKNOWN|TIMEOUT|NO_LEADER|DATABASE_UNAVAILABLE|TRANSACTION_NOT_FOUND|STREAM_EXPIRED)/
const PLAYS_MAX = 3

/** One database, in which scenarios are played one after the other. A database for each would cost more than its statements. */
export class Lane {
  readonly #components: LaneComponents
  readonly database: string
  #leader = 0

  constructor(components: LaneComponents, database: string) {
    this.#components = components
    this.database = database
  }

  /** Creates the database. */
  async create(): Promise<void> {
    const { database } = this
    await eventually(`${database} is created`, () => this.#components.cluster.ask(0, { op: 'open', database }))
    await this.#run([KEPT])
    await this.#findLeader()
  }

  /** Plays statements in an empty database. @param keeps whether the rows of the play before count for {@link hashes} */
  async play(groups: readonly Group[], way: Way, keeps = true): Promise<Played> {
    const { openPlain, refusalOf } = this.#components
    for (let plays = 1; ; plays += 1) {
      await eventually(`${this.database} is emptied`, () => this.#empty(keeps), { everyMs: 500 })
      const plain = openPlain()
      plain.run({ sql: KEPT, args: [] })
      const stage = { address: this.#address(way.node), plain, refusalOf }
      const played = await play(groups, way, stage).finally(() => plain.close())
      if (plays === PLAYS_MAX || !played.differences.some(({ got }) => DISTURBED.test(got))) return played
      await this.#findLeader()
    }
  }

  /** Plays scenarios through one embedded replica. It prints each fault at once. @returns the faults */
  async playEmbedded(scenarios: ReadonlyMap<number, readonly Statement[]>): Promise<readonly string[]> {
    const address = this.#address('follower')
    const open = (seed: number): EmbeddedClient =>
      new EmbeddedClient({
        url: `file:${join(this.#components.cluster.directory, `embedded-${seed}.db`)}`,
        syncUrl: `${address.url}/db/${this.database}/`,
        authToken: address.key,
        intMode: 'bigint',
      })
    const faults: string[] = []
    let client: EmbeddedClient | undefined
    for (const [seed, statements] of scenarios) {
      await eventually(`${this.database} is emptied`, () => this.#empty(false), { everyMs: 500 })
      client ??= open(seed)
      const fault = await playEmbedded(statements, client, address)
      if (fault === undefined) continue
      faults.push(`seed ${seed}: ${fault}`)
      process.stdout.write(`${faults.at(-1)}\n`)
      // Its file may be ruined.
      await client.kill()
      client = undefined
    }
    await client?.kill()
    return faults
  }

  /** The different hashes of the replicas, before and after a sleep. Equal replicas have one. It then drops the kept rows. */
  async hashes(): Promise<{ readonly nodes: number; readonly rqliteds: number }> {
    const { cluster } = this.#components
    await this.#empty(true)
    const before = await databaseHashes(cluster, this.database)
    await hibernate(cluster, this.#leader, this.database)
    const after = await databaseHashes(cluster, this.database)
    await this.#findLeader()
    await this.#run(['DELETE FROM kept'])
    return {
      nodes: new Set([...before.nodes, ...after.nodes]).size,
      rqliteds: new Set([...before.rqliteds, ...after.rqliteds]).size,
    }
  }

  async #findLeader(): Promise<void> {
    await allActive(this.#components.cluster, 0, this.database)
    this.#leader = await leaderOf(this.#components.cluster, 0, this.database)
  }

  #address(node: Way['node']): Address {
    const { cluster } = this.#components
    const index = (this.#leader + (node === 'leader' ? 0 : 1)) % cluster.nodes.length
    return { url: nodeAt(cluster, index).url, key: cluster.key, database: this.database }
  }

  async #empty(keeps: boolean): Promise<true> {
    const [{ rows }] = (await this.#run([OBJECTS])) as [Result]
    const keep = rows.flatMap(([, name, line]) =>
      keeps && line ? `INSERT INTO kept SELECT hex(${line}) FROM ${name}` : [],
    )
    const drop = rows.map(([type, name]) => `DROP ${type} ${name}`)
    if (rows.length > 0) await this.#run(['PRAGMA foreign_keys = OFF', 'BEGIN', ...keep, ...drop, 'COMMIT'])
    return true
  }

  /** @throws Error if a statement fails */
  async #run(texts: readonly string[]): Promise<readonly (Outcome | undefined)[]> {
    const exchanges = await libsqlConnection(this.#address('leader')).batch(texts.map((sql) => ({ sql })))
    for (const { statement, outcome } of exchanges) {
      if (isFailure(outcome)) throw new Error(`${statement.sql} failed in ${this.database}: ${outcome.message}`)
    }
    return exchanges.map(({ outcome }) => outcome)
  }
}
