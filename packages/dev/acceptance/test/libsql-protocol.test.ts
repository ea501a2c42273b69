import { once } from 'node:events'
import { get } from 'node:http'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { startTestCluster, type TestCluster } from '@dbcluster/testkit'
import { afterAll, beforeAll, beforeEach, describe, expect, test } from '@jest/globals'
import { createClient } from '@libsql/client/web'
import { hibernate } from './support/asleep.js'
import { EmbeddedClient } from './support/embedded-client.js'

/**
 * What any client of the protocol may rely on, asked as plain HTTP. The cases are those that Turso checks its own servers with
 * (https://github.com/tursodatabase/turso/blob/main/serverless/rust/conformance/tests/protocol.rs).
 */
let cluster: TestCluster

beforeAll(async () => {
  const keys = { one: { app: 'demo', scope: 'write', databases: ['main'] } } as const
  cluster = await startTestCluster({
    nodes: 1,
    sets: ['http.listen=127.0.0.1:0', 'database.replication_factor=1', 'http.database_domain=db.test'],
    gateway: false,
    keys,
  })
})
afterAll(() => cluster?.stop())

interface Result {
  readonly type: string
  readonly error?: { readonly message: string; readonly code: string }
  readonly response?: {
    readonly type: string
    readonly is_autocommit?: boolean
    readonly result?: Record<string, unknown>
  }
}
interface Answer {
  readonly status: number
  readonly baton: string | null
  readonly results: readonly Result[]
}

const post = async (
  path: string,
  body: object,
  token = cluster.keys.one,
): Promise<{ status: number; text: string }> => {
  const response = await fetch(`${cluster.nodes[0]?.url}${path}`, {
    method: 'POST',
    headers: token === undefined ? {} : { authorization: `Bearer ${token}` },
    body: JSON.stringify(body),
  })
  return { status: response.status, text: await response.text() }
}

const send = async (
  requests: readonly object[],
  baton: string | null = null,
  path = '/v3/pipeline',
): Promise<Answer> => {
  const { status, text } = await post(path, { baton, requests })
  return { status, ...JSON.parse(text) }
}

const CLOSE = { type: 'close' }
const execute = (sql: string, more: object = {}) => ({ type: 'execute', stmt: { sql, ...more } })
const integer = (value: number | bigint) => ({ type: 'integer', value: String(value) })
const rowsOf = ({ response }: Result = { type: '' }): unknown => response?.result?.rows
const run = async (...sql: readonly string[]): Promise<readonly Result[]> => {
  const { results } = await send([...sql.map((one) => execute(one)), CLOSE])
  expect(results.map(({ error }) => error)).toEqual(results.map(() => undefined))
  return results
}
const count = async (): Promise<unknown> => rowsOf((await run('SELECT count(*) FROM t'))[0])

beforeEach(() => run('DROP TABLE IF EXISTS t', 'CREATE TABLE t (x INTEGER UNIQUE)'))

describe("Turso's shell", () => {
  const dump = async (path: string, token = cluster.keys.one, host = 'localhost') => {
    const request = get(`${cluster.nodes[0]?.url}${path}`, { headers: { host, authorization: `Bearer ${token}` } })
    const [response] = await once(request, 'response')
    return [response.statusCode, await text(response)]
  }

  test('gets a dump at each form of the address', async () => {
    await run('INSERT INTO t VALUES (7)')
    const whole = [200, expect.stringMatching(/CREATE TABLE t .*INSERT INTO "?t"?.*7.*COMMIT;/s)]
    for (const path of ['/dump', '//dump']) expect(await dump(path)).toEqual(whole)
    for (const path of ['/db/main/dump', '/db/main//dump']) expect(await dump(path, cluster.key)).toEqual(whole)
    expect(await dump('/dump', cluster.key, 'main.db.test')).toEqual(whole)
    expect(await dump('/dump', (await cluster.ask(0, { op: 'createToken', database: 'main' })).token)).toEqual(whole)
  })

  test('gets no dump with a narrow token, of another database, or without a name', async () => {
    const { token } = await cluster.ask(0, { op: 'createToken', database: 'main', rowsOnly: true })
    expect(await dump('/dump', token)).toEqual([403, expect.stringContaining('only reads and writes rows')])
    expect(await dump('/db/other/dump')).toEqual([403, expect.stringContaining('other')])
    expect(await dump('/db/other/dump', cluster.key)).toEqual([404, expect.stringContaining('other')])
    expect(await dump('/dump', cluster.key)).toEqual([400, expect.stringContaining('/db/NAME/')])
    expect(await dump('/dump', 'wrong')).toEqual([401, expect.any(String)])
  })
})

describe('statements', () => {
  test('BEGIN CONCURRENT is refused with what to use instead', async () => {
    const { results } = await send([execute('BEGIN CONCURRENT'), { type: 'sequence', sql: 'BEGIN CONCURRENT; COMMIT' }])
    for (const { error } of results) expect(JSON.stringify(error)).toContain('Use BEGIN IMMEDIATE')
  })

  test('have columns, rows, counts, and integers of 64 bits as texts', async () => {
    const args = [integer(9223372036854775807n), { type: 'text', value: 'hello' }]
    const { status, baton, results } = await send([execute('SELECT ? AS n, ? AS t', { args, want_rows: true }), CLOSE])
    expect([status, baton]).toEqual([200, null])
    expect(results).toEqual([
      {
        type: 'ok',
        response: {
          type: 'execute',
          result: {
            cols: [
              { name: 'n', decltype: null },
              { name: 't', decltype: null },
            ],
            rows: [args],
            affected_row_count: 0,
            last_insert_rowid: null,
            query_duration_ms: expect.any(Number),
          },
        },
      },
      { type: 'ok', response: { type: 'close' } },
    ])
  })

  test('that fail are told with status 200, and do not keep others from running', async () => {
    const { status, results } = await send([execute('SELECT FROM WHERE'), execute('SELECT 1'), CLOSE])
    expect(status).toBe(200)
    expect(results[0]).toMatchObject({ type: 'error', error: { message: expect.any(String), code: 'SQL_PARSE_ERROR' } })
    expect(rowsOf(results[1])).toEqual([[integer(1)]])
  })

  test('take named arguments with and without the sign before the name, but no positional ones besides', async () => {
    const named = (name: string) => execute('SELECT :a', { named_args: [{ name, value: integer(7) }] })
    const both = { args: [integer(1)], named_args: [{ name: 'b', value: integer(2) }] }
    const { results } = await send([named('a'), named(':a'), execute('SELECT :a, :b', both), CLOSE])
    expect(results.slice(0, 2).map(rowsOf)).toEqual([[[integer(7)]], [[integer(7)]]])
    expect(results[2]?.type).toBe('error')
  })

  test('give no rows to those who want none', async () => {
    expect(rowsOf((await send([execute('SELECT 1, 2', { want_rows: false }), CLOSE])).results[0])).toEqual([])
  })

  test('take blobs with and without padding', async () => {
    const blobs = ['3q2+7w', '3q2+7w=='].map((base64) => execute('SELECT ?', { args: [{ type: 'blob', base64 }] }))
    const answer = [[{ type: 'blob', base64: '3q2+7w' }]]
    expect((await send([...blobs, CLOSE])).results.slice(0, 2).map(rowsOf)).toEqual([answer, answer])
  })

  test('run through version 2, too', async () => {
    expect((await send([execute('SELECT 1'), CLOSE], null, '/v2/pipeline')).results[0]?.type).toBe('ok')
  })

  test('are described: parameters, columns, and whether they only read', async () => {
    const about = (sql: string) => ({ type: 'describe', sql })
    const { results } = await send([about('SELECT x FROM t WHERE x = :id'), about('DELETE FROM t'), CLOSE])
    expect(results[0]?.response?.result).toEqual({
      params: [{ name: ':id' }],
      cols: [{ name: 'x', decltype: 'INTEGER' }],
      is_explain: false,
      is_readonly: true,
    })
    expect(results[1]?.response?.result).toMatchObject({ is_readonly: false })
  })

  test('in a sequence run up to the first that fails', async () => {
    const sql = 'INSERT INTO t VALUES (1); INSERT INTO missing VALUES (2); INSERT INTO t VALUES (3)'
    expect((await send([{ type: 'sequence', sql }, CLOSE])).results[0]?.type).toBe('error')
    expect(await count()).toEqual([[integer(1)]])
  })
})

describe('batches', () => {
  const step = (sql: string, condition?: object) => ({ stmt: { sql }, condition })
  const ok = (at: number) => ({ type: 'ok', step: at })
  const not = (cond: object) => ({ type: 'not', cond })
  const fates = async (...steps: readonly object[]): Promise<readonly string[]> => {
    const { results } = await send([{ type: 'batch', batch: { steps } }, CLOSE])
    const { step_results: given = [], step_errors: errors } = (results[0]?.response?.result ?? {}) as Record<
      string,
      unknown[]
    >
    return given.map((result, at) => (result !== null ? 'ok' : errors?.[at] === null ? 'skipped' : 'failed'))
  }

  test('run each step whose condition holds', async () => {
    await run('INSERT INTO t VALUES (1)')
    const found = await fates(
      step('SELECT 1'),
      step('INSERT INTO t VALUES (1)'),
      step('SELECT 2', ok(0)),
      step('SELECT 3', ok(1)),
      step('SELECT 4', { type: 'error', step: 1 }),
      step('SELECT 5', not({ type: 'error', step: 3 })),
    )
    expect(found).toEqual(['ok', 'failed', 'ok', 'skipped', 'ok', 'skipped'])
  })

  test('undo a transaction that fails', async () => {
    const insert = 'INSERT INTO t VALUES (1)'
    const steps = [step('BEGIN'), step(insert, ok(0)), step(insert, ok(1)), step('COMMIT', ok(2))]
    expect(await fates(...steps, step('ROLLBACK', not(ok(3))))).toEqual(['ok', 'ok', 'failed', 'skipped', 'ok'])
    expect(await count()).toEqual([[integer(0)]])
  })
})

describe('streams', () => {
  test('keep a transaction from one request to the next, and each baton is good for one', async () => {
    const first = await send([execute('BEGIN'), execute('INSERT INTO t VALUES (1)')])
    expect(first.baton).toEqual(expect.any(String))
    const second = await send([execute('SELECT x FROM t')], first.baton)
    expect(rowsOf(second.results[0])).toEqual([[integer(1)]])
    expect((await send([execute('SELECT 1')], first.baton)).status).toBe(404)
    expect((await send([execute('COMMIT'), CLOSE], second.baton)).baton).toBeNull()
    expect(await count()).toEqual([[integer(1)]])
  })

  test('tell whether a transaction is open', async () => {
    const ask = { type: 'get_autocommit' }
    const { results } = await send([ask, execute('BEGIN'), ask, execute('ROLLBACK'), ask, CLOSE])
    expect([0, 2, 4].map((at) => results[at]?.response?.is_autocommit)).toEqual([true, false, true])
  })

  test('store texts for themselves', async () => {
    const stored = { type: 'execute', stmt: { sql_id: 1, args: [integer(41)] } }
    const { results } = await send([
      { type: 'store_sql', sql_id: 1, sql: 'SELECT ? + 1' },
      stored,
      { type: 'close_sql', sql_id: 1 },
      { type: 'close_sql', sql_id: 42 },
      CLOSE,
    ])
    expect(results.map(({ type }) => type)).toEqual(['ok', 'ok', 'ok', 'ok', 'ok'])
    expect(rowsOf(results[1])).toEqual([[integer(42)]])
    expect((await send([stored, CLOSE])).results[0]?.type).toBe('error')
  })

  const later = { type: 'batch', batch: { steps: [{ condition: { type: 'ok', step: 1 }, stmt: { sql: 'SELECT 1' } }] } }
  test.each([
    ['a request behind close', [CLOSE, execute('SELECT 1')]],
    ['a condition on a later step', [later, CLOSE]],
  ])('refuse %s', async (_, requests) => {
    expect((await send(requests)).status).toBe(400)
  })

  test('want a token', async () => {
    const jwt = 'eyJhbGciOiJFZERTQSIsInR5cCI6IkpXVCJ9.e30.aW52YWxpZC1zaWduYXR1cmU'
    const body = { baton: null, requests: [execute('SELECT 1')] }
    const statuses = [jwt, 'no-token'].map(async (token) => (await post('/v3/pipeline', body, token)).status)
    expect(await Promise.all(statuses)).toEqual([401, 401])
    const without = await fetch(`${cluster.nodes[0]?.url}/v3/pipeline`, { method: 'POST', body: JSON.stringify(body) })
    expect([without.status, Object.keys((await without.json()) as object)]).toEqual([401, ['error', 'message', 'code']])
  })
})

describe('cursors', () => {
  /** The first line, and the entries behind it. */
  const open = async (...steps: readonly object[]) => {
    const { status, text } = await post('/v3/cursor', { baton: null, batch: { steps } })
    const [first, ...entries] = text
      .trimEnd()
      .split('\n')
      .map((line) => JSON.parse(line) as Record<string, unknown>)
    expect(status).toBe(200)
    expect(first?.baton).toEqual(expect.any(String))
    expect(entries.pop()?.type).toBe('replication_index')
    const closed = await send([CLOSE], first?.baton as string)
    expect(closed.status).toBe(200)
    return entries
  }
  const step = (sql: string, more: object = {}) => ({ stmt: { sql }, ...more })

  test('give rows line by line', async () => {
    await run('INSERT INTO t VALUES (1), (2)')
    expect(await open(step('SELECT x FROM t ORDER BY x'))).toEqual([
      { type: 'step_begin', step: 0, cols: [{ name: 'x', decltype: 'INTEGER' }] },
      { type: 'row', row: [integer(1)] },
      { type: 'row', row: [integer(2)] },
      { type: 'step_end', affected_row_count: 0, last_insert_rowid: null },
    ])
  })

  test('go on behind a step that fails, and tell what a step inserted', async () => {
    await run('INSERT INTO t VALUES (1)')
    const entries = await open(step('INSERT INTO t VALUES (1)'), step('INSERT INTO t VALUES (2)'))
    expect(entries).toEqual([
      { type: 'step_error', step: 0, error: expect.objectContaining({ code: 'SQLITE_CONSTRAINT' }) },
      { type: 'step_begin', step: 1, cols: [] },
      { type: 'step_end', affected_row_count: 1, last_insert_rowid: '2' },
    ])
  })

  test('know whether a transaction is open', async () => {
    const condition = { type: 'is_autocommit' }
    const steps = [step('BEGIN'), step('SELECT 1', { condition }), step('ROLLBACK'), step('SELECT 2', { condition })]
    const begun = (await open(...steps)).filter(({ type }) => type === 'step_begin')
    expect(begun.map((entry) => entry.step)).toEqual([0, 2, 3])
  })
})

describe('version 1', () => {
  const ask = async (path: string, body: object, token?: string): Promise<readonly [number, unknown]> => {
    const { status, text } = await post(path, body, token)
    return [status, JSON.parse(text)]
  }
  const batchOf = (...sql: readonly string[]) => ({ batch: { steps: sql.map((one) => ({ stmt: { sql: one } })) } })
  const INSERT = 'INSERT INTO t VALUES (1)'

  test.each(['', '/db/main'])('runs a statement at %s/v1/execute, and its failure is an HTTP error', async (prefix) => {
    const body = { stmt: { sql: 'INSERT INTO t VALUES (?) RETURNING x', args: [integer(7)] } }
    expect(await ask(`${prefix}/v1/execute`, body)).toMatchObject([
      200,
      { result: { rows: [[integer(7)]], affected_row_count: 1, last_insert_rowid: '1' } },
    ])
    expect(await ask(`${prefix}/v1/execute`, body)).toMatchObject([
      400,
      { code: 'SQLITE_CONSTRAINT', message: 'UNIQUE constraint failed: t.x' },
    ])
  })

  test('runs a batch, and the failure of a step is a result', async () => {
    const done = expect.objectContaining({ rows: [] })
    expect(await ask('/v1/batch', batchOf('BEGIN', INSERT, INSERT, 'COMMIT'))).toMatchObject([
      200,
      {
        result: {
          step_results: [done, done, null, done],
          step_errors: [null, null, { code: 'SQLITE_CONSTRAINT' }, null],
        },
      },
    ])
    expect(await count()).toEqual([[integer(1)]])
  })

  test('rolls back a transaction that a batch leaves open', async () => {
    expect((await ask('/v1/batch', batchOf('BEGIN IMMEDIATE', INSERT)))[0]).toBe(200)
    await run(INSERT)
  })

  test.each([
    ['execute', { stmt: { sql: 'SELECT 1' } }],
    ['batch', batchOf('SELECT 1')],
  ])('checks the token, the database and the body of /v1/%s', async (type, body) => {
    expect(await ask(`/v1/${type}`, body, 'no-token')).toMatchObject([401, { code: 'UNAUTHENTICATED' }])
    expect(await ask(`/db/other/v1/${type}`, body)).toMatchObject([403, { code: 'BLOCKED' }])
    expect(await ask(`/v1/${type}`, { sql: 'SELECT 1' })).toMatchObject([400, { code: 'INVALID_REQUEST' }])
  })
})

describe('@libsql/client', () => {
  test('a lone PRAGMA foreign_keys=ON wakes a database only to end an earlier OFF, which no copy inherits', async () => {
    const db = createClient({ url: `${cluster.nodes[0]?.url}/db/keys-on/`, authToken: cluster.key })
    const statusAfterOn = async (): Promise<string> => {
      await hibernate(cluster, 0, 'keys-on')
      await db.execute('PRAGMA foreign_keys=ON')
      return (await cluster.ask(0, { op: 'status', database: 'keys-on' })).status
    }
    await db.batch(['CREATE TABLE p (id PRIMARY KEY)', 'CREATE TABLE c (p REFERENCES p ON DELETE CASCADE)'])
    await db.batch(['INSERT INTO p VALUES (1)', 'INSERT INTO c VALUES (1)'])
    expect(await statusAfterOn()).toBe('hibernating')
    await db.execute('PRAGMA foreign_keys=OFF')
    await cluster.client().databases.create('keys-copy', { from: 'keys-on' })
    expect(await (await cluster.client().database('keys-copy')).execute('DELETE FROM p')).toMatchObject({
      rowsAffected: 1,
    })
    expect(await statusAfterOn()).toBe('active')
    await db.execute('DELETE FROM p')
    expect((await db.execute('SELECT * FROM c')).rows).toEqual([])
    db.close()
  })

  test('a lone PRAGMA foreign_keys=OFF outlasts the replacements of its database, and an ON does too', async () => {
    const db = createClient({ url: `${cluster.nodes[0]?.url}/db/keys-off/`, authToken: cluster.key })
    const client = cluster.client()
    const SQL = `CREATE TABLE p (id PRIMARY KEY); CREATE TABLE c (p REFERENCES p ON DELETE CASCADE);
      INSERT INTO p VALUES (1); INSERT INTO c VALUES (1);`
    const isRefused = () => expect(db.execute('DELETE FROM p')).rejects.toThrow('came on another connection')
    await db.execute('PRAGMA foreign_keys=OFF')
    await client.databases.import('keys-off', new TextEncoder().encode(SQL))
    await isRefused()
    await hibernate(cluster, 0, 'keys-off')
    await client.databases.import('keys-off', new TextEncoder().encode(SQL), { replace: true })
    await isRefused()
    await (await client.database('keys-off')).branch('keys-off-pr')
    const branch = await client.database('keys-off-pr')
    await branch.promote('keys-off', { force: true })
    await isRefused()
    await db.execute('PRAGMA foreign_keys=ON')
    await branch.promote('keys-off', { force: true })
    await db.execute('DELETE FROM p')
    expect((await db.execute('SELECT * FROM c')).rows).toEqual([])
    db.close()
  })

  test.each(['http', 'ws'])("shows hints over %s, and SQLite's own messages as they are", async (scheme) => {
    const url = cluster.nodes[0]?.url.replace('http', scheme) ?? ''
    const db = createClient({ url, authToken: cluster.keys.one ?? '' })
    const orphan = 'INSERT INTO children VALUES (2)'
    const hint = /1 of children: to rebuild the table, .*PRAGMA foreign_keys=OFF/
    try {
      await db.batch([
        'CREATE TABLE children (x REFERENCES t (x) ON DELETE CASCADE)',
        'INSERT INTO t VALUES (1)',
        'INSERT INTO children VALUES (1)',
      ])
      await expect(db.execute('DROP TABLE t')).rejects.toThrow(hint)
      await expect(db.batch(['DROP TABLE t'], 'write')).rejects.toThrow(hint)
      const transaction = await db.transaction('write')
      await transaction.execute('DROP TABLE t')
      await expect(transaction.commit()).rejects.toThrow(hint)
      await db.execute('PRAGMA foreign_keys=OFF')
      await expect(db.execute('DELETE FROM t')).rejects.toThrow('came on another connection')
      await db.execute('PRAGMA foreign_keys=ON')
      expect((await db.execute('SELECT x FROM children')).rows).toHaveLength(1)
      await expect(db.execute('PRAGMA foreign_keys = maybe')).rejects.toThrow(/write ON or OFF/)
      await expect(db.execute(orphan)).rejects.toThrow(/FOREIGN KEY constraint failed$/)
      await expect(db.execute('SELECT * FROM missing')).rejects.toThrow(/no such table: missing$/)
      expect((await send([execute(orphan), CLOSE])).results[0]?.error).toHaveProperty('hint')
    } finally {
      db.close()
      await run('DROP TABLE IF EXISTS children')
    }
  })

  const embedded = (file: string, path: string, more = {}): EmbeddedClient =>
    new EmbeddedClient({
      url: `file:${join(cluster.directory, file)}`,
      syncUrl: `${cluster.nodes[0]?.url}${path}`,
      authToken: cluster.keys.one ?? '',
      ...more,
    })

  test.each(['', '/db/main/'])('keeps an embedded replica of "%s"', async (path) => {
    await using replica = embedded(`replica-${path.length}.db`, path)
    await run('DROP TABLE IF EXISTS synced')
    await run('CREATE TABLE synced (a CHECK (iif(a < 1_000, 1)))')
    await replica.execute('INSERT INTO synced VALUES (1)')
    await run('INSERT INTO synced VALUES (2)')
    expect(await replica.execute('SELECT a FROM synced')).toEqual([[1]])
    await replica.sync()
    expect(await replica.execute('SELECT a FROM synced')).toEqual([[1], [2]])
  })

  test('gets definitions that its SQLite would refuse in another form, and no hidden table', async () => {
    await using replica = embedded('translated.db', '')
    const computed = [
      'floor(n)',
      'ceil(n)',
      'trunc(n)',
      'sign(n)',
      'mod(n, 2)',
      'radians(n)',
      'n * log(2, 8)',
      "'[4]' ->> -1",
    ]
    await run(
      `CREATE TABLE x (n CHECK (ceil(n) < pow(2, 9)), function, language, ${computed.map((one, at) => `c${at} AS (${one})`)})`,
      'CREATE INDEX by_sign ON x (sign(n), ceiling(n)) WHERE floor(n) < pi()',
      'CREATE VIEW named AS SELECT 1_000, if(n > 0, 1) FROM x',
      "INSERT INTO x (n) VALUES (2.5), (-2.5), (0), (-7), ('3'), ('three'), (x'31'), (NULL)",
    )
    // A newer rqlited refuses this type itself.
    await send([execute('ALTER TABLE x ADD COLUMN s VARCHAR(1_000)'), CLOSE])
    const all = `SELECT ${computed.map((_, at) => `typeof(c${at}) || printf('%.9f', c${at})`).join(' || ')} FROM x ORDER BY rowid`
    const expected = await Promise.all(
      [0, 1, 2, 3, 4, 5, 6, 7].map(async (at) => (await run(`${all} LIMIT 1 OFFSET ${at}`))[0]?.response?.result?.rows),
    )
    const local = await replica.execute(all)
    expect(expected).toEqual(local.map(([value]) => [[{ type: 'text', value }]]))
    expect(await replica.execute('SELECT "1_000", "if(n > 0, 1)" FROM named LIMIT 1')).toEqual([[1000, 1]])
    expect(await replica.execute('SELECT * FROM pragma_integrity_check')).toEqual([['ok']])
    expect(await replica.execute("SELECT name FROM sqlite_schema WHERE name LIKE '%dbc%'")).toEqual([])
    await run('DROP VIEW named', 'DROP TABLE x')
  })

  test('reads definitions with UUIDs and random values, but not their pool', async () => {
    await using replica = embedded('uuids.db', '')
    const trigger =
      'CREATE TRIGGER tag AFTER INSERT ON u BEGIN UPDATE u SET tag = uuid4() || random() WHERE id = new.id; END'
    await run(
      'CREATE TABLE u (id DEFAULT (uuid7()) CHECK (uuid7_timestamp_ms(id) > 0), tag DEFAULT (gen_random_uuid()), ms AS (uuid7_timestamp_ms(id)))',
      'CREATE INDEX by_bytes ON u (uuid_str(uuid_blob(id)))',
      'CREATE VIEW times AS SELECT uuid7_timestamp_ms(id) FROM u',
      trigger,
    )
    await replica.execute('INSERT INTO u DEFAULT VALUES')
    expect(await replica.execute('SELECT ms = "uuid7_timestamp_ms(id)", ms > 1e12 FROM u, times')).toEqual([[1, 1]])
    expect(await replica.execute('SELECT * FROM pragma_integrity_check')).toEqual([['ok']])
    const shown = "SELECT sql FROM sqlite_schema WHERE name = 'tag' OR sql LIKE '%dbcluster%'"
    expect(await replica.execute(shown)).toEqual([[trigger]])
    await run('DROP VIEW times', 'DROP TABLE u')
  })

  test('learns that it has dropped the named arguments of a write', async () => {
    await using replica = embedded('named.db', '')
    await replica.execute('CREATE TABLE named (a)')
    const sql = 'INSERT INTO named VALUES (:a)'
    await expect(replica.call('execute', { sql, args: { a: 1 } })).rejects.toThrow(/syncUrl leaves out the named/)
    await replica.call('execute', { sql, args: [1] })
    await run('DROP TABLE named')
  })

  test('can read its embedded replica although definitions exceed the limits of its SQLite', async () => {
    await using replica = embedded('limits.db', '')
    const nested = (form: string, depth: number): string =>
      depth === 0 ? '1' : form.replace('#', nested(form, depth - 1))
    const forms = [
      '(SELECT * FROM (SELECT #))',
      '(SELECT 1 WHERE 1 AND 1 = #)',
      'max(0, #)',
      'abs(#)',
      '(1 * #)',
      'CASE WHEN 0 THEN 0 WHEN 1 THEN # END',
    ]
    const wide = `coalesce(${Array(130).fill(1)})`
    const values = [
      wide,
      ...forms.flatMap((form) => [3, 6, 8, 10, 14, 17, 20, 27, 33].map((depth) => nested(form, depth))),
    ]
    // An older rqlited refuses some of them itself.
    await send([...values.map((value, at) => execute(`CREATE VIEW deep${at} AS SELECT ${value}`)), CLOSE])
    expect(await replica.execute('SELECT * FROM deep1')).toEqual([[1]])
    await send([...values.map((_, at) => execute(`DROP VIEW deep${at}`)), CLOSE])
  })

  test.each([
    ['a wrong token', '', { authToken: 'wrong' }, /Unauthorized/],
    ['the database of another', '/db/other/', {}, /403.*other/],
    ['offline writes', '', { offline: true }, /does not support offline writes/],
  ])('learns why it gets no embedded replica with %s', async (what, path, more, reason) => {
    await using replica = embedded(what.replaceAll(' ', '-'), path, more)
    await expect(replica.execute('CREATE TABLE local (a)').then(() => replica.sync())).rejects.toThrow(reason)
  })

  test.each([
    ['GET', '/sync/2/1/2', 'too old'],
    ['GET', '/sync/2/0/129', 'count from 1'],
    ['GET', '/export/x', 'no number'],
    ['POST', '/pull-updates', '@tursodatabase/sync'],
    ['POST', '/wal_log.ReplicationLog/Hello', 'gRPC'],
  ])('is refused %s %s', async (method, path, reason) => {
    const headers = { authorization: `Bearer ${cluster.keys.one}` }
    const response = await fetch(`${cluster.nodes[0]?.url}${path}`, { method, headers })
    expect([response.status, await response.text()]).toEqual([409, expect.stringContaining(reason)])
  })
})
