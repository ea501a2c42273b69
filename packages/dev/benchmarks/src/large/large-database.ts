import type { Client, Database } from '@dbcluster/client'
import { eventually, type TestCluster, type TestNode } from '@dbcluster/testkit'
import { IS_INTACT, noteCount } from '../notes.js'

const REPLICAS = 3
/** A scan of so many rows ends well within the timeout of a read. */
const ROWS_PER_CHECK = 200_000
const POLL_EVERY_MS = 250

/** The small table that gets the writes. */
export const MARKS = 'CREATE TABLE marks (id INTEGER PRIMARY KEY)'

/** What the steps work with. */
export interface LargeSetting {
  readonly cluster: TestCluster
  readonly client: Client
  readonly megabytes: number
  /** For one step. */
  readonly limitMs: number
}

/** A large database, and the rows that it must have. */
export class LargeDatabase {
  readonly name: string
  /** The acknowledged rows of `marks`. */
  marks = 0
  readonly #setting: LargeSetting

  constructor(setting: LargeSetting, name: string) {
    this.#setting = setting
    this.name = name
  }

  handle(): Promise<Database> {
    return this.#setting.client.database(this.name, { open: false })
  }

  /** Inserts one row. It is safe to repeat after an unknown outcome. */
  async write(): Promise<void> {
    await (await this.handle()).execute('INSERT OR IGNORE INTO marks VALUES (?)', [this.marks + 1])
    this.marks += 1
  }

  /** Waits until three replicas serve on running nodes. @returns those nodes */
  whole(): Promise<readonly TestNode[]> {
    const { cluster, limitMs } = this.#setting
    const poll = async () => {
      const { replicas } = await cluster.ask(0, { op: 'status', database: this.name })
      const active = replicas.filter(({ status }) => status === 'active').map(({ peer_id }) => peer_id)
      const nodes = cluster.nodes.filter((node) => node.running && active.includes(node.peerId))
      if (nodes.length === REPLICAS && replicas.length === REPLICAS) return nodes
      throw new Error(`they are ${replicas.map(({ status }) => status).join(', ')}`)
    }
    return eventually(`${REPLICAS} replicas of ${this.name} serve`, poll, { limitMs, everyMs: POLL_EVERY_MS })
  }

  /** @throws Error unless the statement returns this number at the node, which reads its own replica */
  async expect(sql: string, expected: number, node = 0): Promise<void> {
    const query = { op: 'query', database: this.name, statement: { sql }, consistency: 'none' } as const
    await eventually(`node-${node} returns ${expected}`, async () => {
      const found = (await this.#setting.cluster.ask(node, query)).rows[0]?.[0]
      if (found !== expected) throw new Error(`${String(found)} for ${sql}`)
      return true
    })
  }

  /** @throws Error unless a write succeeds, each replica has all writes, and the last one has all of `notes` */
  async check(): Promise<void> {
    const { limitMs, megabytes } = this.#setting
    await eventually('a write succeeds', () => this.write().then(() => true), { limitMs })
    const nodes = await this.whole()
    for (const { index } of nodes) await this.expect('SELECT count(*) FROM marks', this.marks, index)
    const count = noteCount(megabytes)
    for (let done = 0; done < count; done += ROWS_PER_CHECK) {
      const sql = `SELECT sum(${IS_INTACT}) FROM notes WHERE id > ${done} AND id <= ${done + ROWS_PER_CHECK}`
      await this.expect(sql, Math.min(ROWS_PER_CHECK, count - done), nodes.at(-1)?.index)
    }
  }
}
