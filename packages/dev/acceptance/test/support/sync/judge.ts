import { expect } from '@jest/globals'
import { DatabaseSync } from '@photostructure/sqlite'
import type { EmbeddedClient } from '../embedded-client.js'

/** A row in `writes` replaces a range of `notes`. So a write changes many pages, and can be repeated without harm. */
export const SCHEMA = [
  'CREATE TABLE writes (stamp INTEGER PRIMARY KEY, low, high, repeats)',
  'CREATE TABLE notes (id INTEGER PRIMARY KEY, stamp, body)',
  'CREATE INDEX by_stamp ON notes (stamp)',
  'CREATE TABLE ids (id INTEGER PRIMARY KEY)',
  'INSERT INTO ids WITH RECURSIVE n (id) AS (SELECT 1 UNION ALL SELECT id + 1 FROM n WHERE id < 200) SELECT id FROM n',
  `CREATE TRIGGER written AFTER INSERT ON writes BEGIN
    DELETE FROM notes WHERE id BETWEEN new.low AND new.high;
    INSERT INTO notes (id, stamp, body)
      SELECT id, new.stamp, replace(hex(zeroblob(new.repeats)), '00', printf('%50d%50d', id, new.stamp))
      FROM ids WHERE id BETWEEN new.low AND new.high AND new.repeats > 0;
  END`,
] as const

const OWN = "m.tbl_name NOT LIKE 'sqlite%' AND m.tbl_name <> 'dbcluster_migrations'"
/** Together they depend on each byte of each row. */
const READS = [
  'SELECT * FROM writes ORDER BY stamp',
  "SELECT id, stamp, length(body), length(replace(body, printf('%50d%50d', id, stamp), '')) FROM notes ORDER BY id",
  'SELECT * FROM ids ORDER BY id',
  `SELECT m.name, c.name FROM sqlite_schema AS m LEFT JOIN pragma_table_info(m.name) AS c WHERE ${OWN} ORDER BY 1, 2`,
]

/** Plays each change on plain SQLite, and so knows every state that the database had. */
export class Judge {
  #database = new DatabaseSync(':memory:', { returnArrays: true })
  #script: readonly string[] = []
  readonly #states: string[] = []
  #acknowledged = 0

  /** The number of the last acknowledged state. */
  get acknowledged(): number {
    return this.#acknowledged
  }

  /** The statements that lead to the present state. */
  get script(): readonly string[] {
    return this.#script
  }

  /** Clients may see the new state as soon as `send` begins. Calls must not overlap. */
  async change(statements: readonly string[], send: () => Promise<unknown>): Promise<void> {
    for (const sql of statements) this.#database.exec(sql)
    this.#script = [...this.#script, ...statements]
    this.#states.push(JSON.stringify(READS.map((sql) => this.#database.prepare(sql).all())))
    await send()
    this.#acknowledged = this.#states.length - 1
  }

  /** The same for a return to the state after an earlier script. */
  restore(script: readonly string[], send: () => Promise<unknown>): Promise<void> {
    this.#database.close()
    this.#database = new DatabaseSync(':memory:', { returnArrays: true })
    this.#script = []
    return this.change(script, send)
  }

  /** @throws Error unless the local file is sound, and has the state with the number `oldest` or a later one */
  async check(client: EmbeddedClient, oldest: number): Promise<void> {
    // The client would send a PRAGMA to the nodes.
    expect(await client.execute('SELECT * FROM pragma_integrity_check')).toEqual([['ok']])
    const rows = []
    for (const sql of READS) rows.push(await client.execute(sql))
    const state = this.#states.lastIndexOf(JSON.stringify(rows))
    if (state < 0) throw new Error(`the database never had the state of the local file: ${JSON.stringify(rows)}`)
    if (state < oldest) throw new Error(`the local file has state ${state}, but ${oldest} was acknowledged`)
  }
}
