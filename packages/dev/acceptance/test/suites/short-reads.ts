import { eventually, type TestCluster } from '@dbcluster/testkit'
import { beforeAll, describe, expect, test } from '@jest/globals'

const DATABASE = 'short_reads'
const COUNTER = 'SELECT n FROM counter WHERE id = ?'

type Send = (url: string, sql: string, key: string) => Promise<Response>

const post = (url: string, key: string, body: unknown, accept = 'application/json'): Promise<Response> =>
  fetch(url, {
    method: 'POST',
    headers: { authorization: `Bearer ${key}`, 'content-type': 'application/json', accept },
    body: JSON.stringify(body),
  })

/** Sends one read with the argument 1 in each form that nodes forward as it came. */
const FORMS: Readonly<Record<string, Send>> = {
  plain: (url, sql, key) => post(`${url}/v1/database/query`, key, { database: DATABASE, sql, args: [1] }),
  tagged: (url, sql, key) =>
    post(`${url}/v1/database/query`, key, { database: DATABASE, sql, args: [1] }, 'application/vnd.dbcluster+json'),
  libsql: (url, sql, key) =>
    post(`${url}/db/${DATABASE}/v2/pipeline`, key, {
      requests: [{ type: 'execute', stmt: { sql, args: [{ type: 'integer', value: '1' }] } }, { type: 'close' }],
    }),
}

/** Single reads at each node and at the gateway, which needs the HTTP API on all nodes. */
export const describeShortReads = (the: () => TestCluster): void =>
  describe.each(Object.entries(FORMS))('a single read in the form %s', (_, send) => {
    const urls = (): readonly string[] => [...the().nodes, the().gateway].map(({ url }) => url)
    const execute = (sql: string) => the().ask(0, { op: 'execute', database: DATABASE, statement: { sql } })
    const read = async (url: string, sql: string, key = the().key): Promise<string> => {
      const response = await send(url, sql, key)
      const body = await response.text()
      return `${response.status} ${body.replace(/"(?:query_duration_ms|duration_ms|request_id|served_by)":[^,}]+/g, '')}`
    }

    beforeAll(async () => {
      await execute('CREATE TABLE IF NOT EXISTS counter (id INTEGER PRIMARY KEY, n)')
      await execute('CREATE TABLE IF NOT EXISTS secrets (secret)')
      await execute('INSERT OR REPLACE INTO counter VALUES (1, 0)')
    })

    test('sees the write before it, wherever it arrives', async () => {
      for (let value = 1_001; value <= 1_005; value += 1) {
        await execute(`UPDATE counter SET n = ${value}`)
        for (const url of urls()) expect(await read(url, COUNTER)).toContain(String(value))
      }
    })

    test.each([
      `SELECT ?, 9007199254740993, -0.0, 9e999, 2.0, x'00ff', 'é"😀' || char(10), NULL`,
      "SELECT id FROM counter WHERE id = ? AND 'a' LIKE 'A'",
      'SELECT name FROM sqlite_schema ORDER BY 1 LIMIT ?',
      'SELECT missing FROM counter WHERE id = ?',
      "SELECT json(? || '{')",
      'SELECT last_insert_rowid(), ?',
      'SELECT ?; SELECT 2',
    ])('has one response right after a write, wherever it arrives: %s', async (sql) => {
      const responses = new Set<string>()
      for (const url of urls()) {
        await execute('UPDATE counter SET n = n + 1')
        responses.add(await read(url, sql))
      }
      expect([...responses]).toHaveLength(1)
    })

    test('keeps to the tables of a narrow token, although another key has prepared its text', async () => {
      const sql = 'SELECT count(*) FROM secrets LIMIT ?'
      const { token } = await the().ask(0, {
        op: 'createToken',
        database: DATABASE,
        scope: 'read',
        tables: ['counter'],
      })
      for (const url of urls()) {
        await execute('UPDATE counter SET n = n + 1')
        expect(await read(url, sql)).toContain('count(*)')
        expect(await read(url, COUNTER, token)).not.toContain('error')
        expect(await read(url, sql, token)).toMatch(/FORBIDDEN|BLOCKED/)
      }
    })

    test('is refused after its key is revoked, although the text is prepared and the lease stands', async () => {
      const admin = the().client()
      const { key, id } = await admin.keys.create({ scope: 'read' })
      const answers = async (url: string, status: number): Promise<boolean> =>
        (await read(url, COUNTER, key)).startsWith(String(status))
      for (const url of urls()) await eventually('the key works', () => answers(url, 200))
      for (let count = 0; count < 10; count += 1)
        expect(await Promise.all(urls().map((url) => answers(url, 200)))).not.toContain(false)
      await admin.keys.revoke(id)
      // A lease would otherwise stand for two minutes.
      for (const url of urls()) await eventually('the key is refused', () => answers(url, 401), { limitMs: 60_000 })
    })
  })
