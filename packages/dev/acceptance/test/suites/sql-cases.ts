import { randomUUID } from 'node:crypto'
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { createClient } from '@dbcluster/client'
import { isInt64, parseJsonExactly } from '@dbcluster/protocol'
import { createHttpHelper, type TestCluster } from '@dbcluster/testkit'
import { describe, expect, test } from '@jest/globals'
import { createClient as createLibsqlClient, type ResultSet } from '@libsql/client/http'
import { DatabaseSync } from '@photostructure/sqlite'
import { leaderOf, nodeAt } from '../support/placement.js'
import { SQL_CASES, type SqlCase } from '../support/sql/cases.js'
import { DIALECT_CASES } from '../support/sql/dialect-cases.js'
import { VECTOR_CASES } from '../support/sql/vector-cases.js'

type Rows = SqlCase['expected']

const DATABASE = 'cases'
const TABLES = "SELECT type, name FROM sqlite_schema WHERE type IN ('table', 'view') AND name NOT LIKE 'sqlite%'"

/** Each case runs through the node of a follower. They share one database. The nodes must serve HTTP. */
export const describeSqlCases = (of: () => TestCluster): void =>
  describe("through a follower's node", () => {
    let url: string
    const findFollower = async (): Promise<string> => {
      await of().ask(0, { op: 'open', database: DATABASE })
      return nodeAt(of(), ((await leaderOf(of(), 0, DATABASE)) + 1) % of().nodes.length).url
    }

    const overHttp = async (sql: string, args: SqlCase['args'] = []): Promise<Rows> => {
      const { status, text } = await createHttpHelper(() => url, of().key).request('/v1/database/exec', {
        method: 'POST',
        json: { database: DATABASE, sql, args },
      })
      if (status !== 200) throw new Error(text)
      return (parseJsonExactly(text, toNumber) as { readonly rows?: Rows }).rows ?? []
    }

    const withLibsql = async <T>(work: (db: ReturnType<typeof createLibsqlClient>) => Promise<T>): Promise<T> => {
      const db = createLibsqlClient({ url: `${url}/db/${DATABASE}/`, authToken: of().key })
      return work(db).finally(() => db.close())
    }

    const withSdk = async <T>(work: (client: ReturnType<typeof createClient>) => Promise<T>): Promise<T> => {
      const client = createClient({ url, apiKey: of().key })
      return work(client).finally(() => client.close())
    }

    const newPath = (): string => join(of().directory, `${randomUUID()}.sqlite`)

    const prepare = async ({ how, setup = [] }: SqlCase): Promise<void> => {
      url = await findFollower()
      if (how.startsWith('import')) {
        const script = setup.map((sql) => `${sql};\n`).join('')
        const file = how === 'import a text' ? Buffer.from(script) : await fileOf(script, newPath())
        await withSdk((client) => client.databases.import(DATABASE, new Uint8Array(file), { replace: true }))
        // An import can change the leader.
        url = await findFollower()
        return
      }
      const drops = (await overHttp(TABLES)).map(([type, name]) => `DROP ${type} ${name}`)
      await withLibsql((db) => db.migrate(drops))
      for (const sql of setup) await send({ how: how === 'HTTP' ? how : 'libSQL', sql })
    }

    const send = async ({ how, sql, args = [] }: Pick<SqlCase, 'how' | 'sql' | 'args'>): Promise<Rows> => {
      const statements = [sql].flat()
      if (!how.startsWith('libSQL')) return overHttp(String(sql), args)
      return withLibsql(async (db) => {
        if (how === 'libSQL') return rowsOf(await db.execute({ sql: String(sql), args: [...args] }))
        if (how === 'libSQL script') return db.executeMultiple(statements.join('')).then(() => [])
        if (how === 'libSQL transaction') {
          const transaction = await db.transaction('write')
          let result: ResultSet | undefined
          for (const statement of statements) result = await transaction.execute(statement)
          await transaction.commit()
          return rowsOf(result)
        }
        const last = (await db.batch(statements, 'write')).at(-1)
        return how === 'libSQL types' ? [last?.columnTypes ?? []] : rowsOf(last)
      })
    }

    const readExport = async (sql: string): Promise<Rows> => {
      const path = newPath()
      await withSdk(async (client) => writeFile(path, await (await client.database(DATABASE)).export()))
      const file = new DatabaseSync(path, { readOnly: true, returnArrays: true })
      try {
        return file
          .prepare(sql)
          .all()
          .map((row) => Object.values(row))
      } finally {
        file.close()
      }
    }

    test.each([...SQL_CASES, ...DIALECT_CASES, ...VECTOR_CASES])('$name', async (one) => {
      const { how, check, checksExport, expected } = one
      await prepare(one)
      const rows = await send(one)
      if (check === undefined) return expect(rows).toEqual(expected)
      if (checksExport) expect(await readExport(check)).toEqual(expected)
      expect(await send({ how: how.startsWith('libSQL') ? 'libSQL' : 'HTTP', sql: check })).toEqual(expected)
    })
  })

/** An INTEGER that JavaScript would round stays as digits. */
const toNumber = (digits: string): unknown => (isInt64(BigInt(digits)) ? { $int: digits } : Number(digits))

const rowsOf = (result: ResultSet | undefined): Rows => (result?.rows ?? []).map((row) => Array.from(row))

/** The SQLite file that a script makes. */
const fileOf = (script: string, path: string): Promise<Buffer> => {
  const file = new DatabaseSync(path, { defensive: false })
  file.exec(script)
  file.close()
  return readFile(path)
}
