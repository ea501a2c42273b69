import { splitStatements } from '@dbcluster/sql'
import type { TestCluster } from '@dbcluster/testkit'
import { beforeAll, beforeEach, describe, expect, test } from '@jest/globals'
import { leaderOf, nodeAt } from '../support/placement.js'
import type { Address } from '../support/sql/connection.js'
import { httpConnection } from '../support/sql/http-connection.js'
import { libsqlConnection } from '../support/sql/libsql-connection.js'
import { readSqlPage } from '../support/sql/sql-page.js'
import { isFailure, literalOf, type Outcome, type Result } from '../support/sql/statement.js'

const DATABASE = 'sql-page'
const OBJECTS = "SELECT type, name FROM sqlite_schema WHERE type IN ('table', 'view') AND name NOT LIKE 'sqlite%'"

/** The examples of `docs/sql.md` give what the page says, over HTTP at a follower's node. */
export const describeSqlPage = (of: () => TestCluster): void =>
  describe('docs/sql.md', () => {
    const { blocks, refusals } = readSqlPage()
    const [schema = [], ...examples] = blocks
    let address: Address

    const send = async (sql: string): Promise<Outcome | undefined> =>
      (await httpConnection(address).alone({ sql }))[0]?.outcome

    /** @throws Error if the statement fails */
    const rowsOf = async (sql: string): Promise<Result['rows']> => {
      const outcome = await send(sql)
      if (isFailure(outcome)) throw new Error(`${sql} failed with ${outcome.code}: ${outcome.message}`)
      return outcome?.rows ?? []
    }

    beforeAll(async () => {
      const cluster = of()
      await cluster.ask(0, { op: 'open', database: DATABASE })
      const follower = ((await leaderOf(cluster, 0, DATABASE)) + 1) % cluster.nodes.length
      address = { url: nodeAt(cluster, follower).url, key: cluster.key, database: DATABASE }
    })

    beforeEach(async () => {
      const drops = (await rowsOf(OBJECTS)).map(([type, name]) => `DROP ${type} ${name}`)
      await libsqlConnection(address).batch(
        ['PRAGMA foreign_keys = OFF', 'BEGIN', ...drops, 'COMMIT'].map((sql) => ({ sql })),
      )
      for (const { sql } of schema) await rowsOf(sql)
    })

    test.each(examples.map((lines) => ({ lines, first: lines[0]?.sql })))('runs $first', async ({ lines }) => {
      // A block may begin with a transaction.
      const end = lines.findIndex(({ sql }) => sql === 'COMMIT')
      if (end > 0) {
        const exchanges = await httpConnection(address).transaction(lines.slice(1, end).map(({ sql }) => ({ sql })))
        expect(exchanges.filter(({ outcome }) => isFailure(outcome))).toEqual([])
      }
      for (const { sql, rows } of lines.slice(end + 1)) {
        const shown = (await rowsOf(sql)).map((row) => row.map(literalOf).join(', ')).join(' | ')
        expect({ sql, rows: shown }).toEqual({ sql, rows: rows ?? '' })
      }
    })

    test.each(refusals)(
      'refuses $example',
      async ({ example, needsOpenTransaction, isOfOldSqlite, code, says, instead }) => {
        const statements = splitStatements(example).map(({ sql }) => sql)
        const sql = statements.pop() ?? ''
        for (const earlier of statements) await rowsOf(earlier)
        const outcome = needsOpenTransaction
          ? (await httpConnection(address).open([[{ sql }]], 'COMMIT'))[1]?.outcome
          : await send(sql)
        const mayRun = isOfOldSqlite && process.env.DBCLUSTER_RQLITED !== undefined
        if (!mayRun || isFailure(outcome))
          expect(outcome).toMatchObject({ code, message: expect.stringContaining(says) })
        for (const other of instead) await rowsOf(other)
      },
    )
  })
