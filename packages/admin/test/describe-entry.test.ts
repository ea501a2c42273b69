import { DbClusterError, type EntryOutcome, type HistoryRecord, type SqlValue } from '@dbcluster/protocol'
import { entryOf } from '@dbcluster/query/test-notes'
import { Notebook, withNote, writeUnits } from '@dbcluster/replica'
import type { RqliteResult } from '@dbcluster/rqlite'
import { planStatement } from '@dbcluster/sql'
import { describe, expect, test } from '@jest/globals'
import { describeEntry } from '../src/index.js'

const VERSION = { sql: 'PRAGMA application_id=1' }

const recordOf = (sqls: readonly string[], outcome?: EntryOutcome, params: readonly SqlValue[] = []): HistoryRecord => {
  const place = { before: 0, after: 0, caller: 'key:k1', written: undefined, argumentCount: params.length }
  const note = { id: 'a', isGroup: false, writes: sqls.map((_, at) => ({ at, ...place })) }
  return { outcome, ...entryOf(withNote([...sqls.map((sql) => ({ sql, params })), VERSION], note) ?? []) }
}

describe('an entry', () => {
  test.each([
    [
      "UPDATE t SET a = 'secret', b = x'5ec2e7', c = -4711 /* secret */ WHERE d = ?",
      'UPDATE t SET a = ?, b = ?, c = ? WHERE d = ?',
    ],
    ['INSERT INTO "t" VALUES ("secret", ?)', 'INSERT INTO "t" VALUES (?, ?)'],
    [`UPDATE t SET a = '${'secret '.repeat(1_000)}'`, 'UPDATE t SET a = …'],
  ])('hides values unless they are requested (%#)', (sql, shown) => {
    const [write] = describeEntry(recordOf([sql], { results: [2] }, ['secret']))
    expect(write).toEqual({ caller: 'key:k1', sql: shown, outcome: 'applied', rows: 2 })
  })

  test('hides the words of a failed statement that may be parts of a value', () => {
    const record = recordOf(["UPDATE t SET a = 'the ' secret ' one'"], { results: ['SQL_ERROR'] })
    expect(describeEntry(record)[0]?.sql).toBe('UPDATE t SET a = ? …')
  })

  test('does not match a hidden value', () => {
    const record = recordOf(["DELETE FROM t WHERE a = 'secret'"])
    expect(describeEntry(record, { match: 'SECRET' })).toEqual([])
    expect(describeEntry(record, { match: 'SECRET', values: true })).toHaveLength(1)
  })

  test.each([
    ['delete from orders', 1],
    ['FROM `orders`  WHERE id=', 1],
    ['delete from users', 0],
  ])('is searched for %j without regard to case, spacing and quotes', (match, count) => {
    const record = recordOf(['DELETE FROM "orders"\nWHERE "id" = 7'])
    for (const values of [false, true]) expect(describeEntry(record, { match, values })).toHaveLength(count)
  })

  test('is filtered by rows changed, without the writes whose rows are not known', () => {
    const sqls = ['DELETE FROM a', 'DELETE FROM b', 'DELETE FROM c', 'DELETE FROM d']
    const record = recordOf(sqls, { results: [4, 5, 'SQL_ERROR'] })
    expect(describeEntry(record, { minRows: 5 })).toMatchObject([{ sql: 'DELETE FROM b' }])
  })

  test('cuts long statements and arguments, and no character', () => {
    const params = [`${'a'.repeat(998)}😀b`, ...Array.from({ length: 200 }, () => 1)]
    const [write] = describeEntry(recordOf([`DELETE FROM t WHERE a IN (${'?,'.repeat(9_000)})`], undefined, params), {
      values: true,
    })
    expect(write?.sql).toMatch(/^DELETE.{3993}…$/)
    expect(write?.args).toEqual([`'${'a'.repeat(998)}…'`, ...Array.from({ length: 99 }, () => '1'), '…'])
  })

  test('with thousands of statements has a small note, sums up the rest, and finds a late one', () => {
    const sqls = [...Array.from({ length: 4_999 }, () => 'UPDATE t SET a = 1'), 'DELETE FROM t']
    const record = recordOf(sqls, { results: sqls.map((_, at) => (at === 2_000 ? 'SQL_ERROR' : 2)) })
    const writes = describeEntry(record)
    expect(writes.slice(1_000)).toEqual([
      { caller: 'key:k1', sql: '… 4000 more statements, 1 failed', outcome: 'applied', rows: 7_998 },
    ])
    expect(describeEntry(record, { match: 'delete' })).toMatchObject([{ sql: 'DELETE FROM t', rows: 2 }])
    expect(record.command.length - entryOf(sqls.map((sql) => ({ sql }))).command.length).toBeLessThan(200)
  })

  test('with many long statements is limited by their characters', () => {
    const sqls = Array.from({ length: 200 }, () => `UPDATE t SET a = '${'a'.repeat(5_000)}'`)
    expect(describeEntry(recordOf(sqls), { values: true })).toHaveLength(133)
  })

  test('with a note in this stored form stays readable', () => {
    const note = Buffer.from('["id",0,["key:k1"],["DELETE FROM v"],[[2,1,9,0,0,0,0]]]').toString('base64url')
    const sqls = ['BEGIN', 'SELECT 1;DELETE FROM t', 'SELECT 1;DELETE FROM t', `${VERSION.sql} /*dbcluster1 ${note}*/`]
    const write = { caller: 'key:k1', sql: 'DELETE FROM v', outcome: 'unknown', rows: null }
    expect(describeEntry(entryOf(sqls.map((sql) => ({ sql }))))).toEqual([write, write])
  })

  test.each([
    ['a damaged note', VERSION.sql, '["id",0,["key:k1"],[],[[1e9,0,0,0,0,-1,0]]]'],
    ["a note in a caller's statement", 'SELECT 1', '["id",0,["key:k1"],[],[[1,0,0,0,0,-1,0]]]'],
  ])('with %s shows its writes without a caller', (_, last, note) => {
    const entry = entryOf([
      { sql: 'DELETE FROM t' },
      { sql: `${last} /*dbcluster1 ${Buffer.from(note).toString('base64url')}*/` },
    ])
    expect(describeEntry(entry)).toEqual([{ caller: null, sql: 'DELETE FROM t', outcome: 'unknown', rows: null }])
  })
})

test("a note never follows a caller's statement, whose text SQLite may store or return", () => {
  for (const sql of ['CREATE VIEW v AS SELECT 1', 'SELECT 1 + 1', 'PRAGMA user_version=1'])
    expect(withNote([VERSION, { sql }], { id: 'a', isGroup: false, writes: [] })).toBeUndefined()
})

describe('an outcome', () => {
  /** Sends a write to an rqlited that responds when the test says so. */
  const send = (notebook: Notebook) => {
    const sql = 'DELETE FROM t'
    const { statements, sentBy } = writeUnits([{ plan: planStatement(sql), bound: { sql } }], false)
    let entry = entryOf([])
    let respond: (over: Partial<RqliteResult> | Error) => void = () => undefined
    const done = notebook.send(statements, sentBy('key:k1'), (noted) => {
      entry = entryOf(noted)
      const result = { columns: [], types: [], rows: [], rowsAffected: 7, lastInsertId: 0 }
      return new Promise((resolve, reject) => {
        respond = (over) => (over instanceof Error ? reject(over) : resolve(noted.map(() => ({ ...result, ...over }))))
      })
    })
    return { entry, respond, done }
  }

  test('that is on its way is awaited, and is there again at a second call', async () => {
    const notebook = new Notebook({ waitMaxMs: 60_000 })
    const { entry, respond } = send(notebook)
    const records = notebook.annotate([entry])
    setTimeout(() => respond({}), 20)
    expect(await records).toEqual([{ ...entry, outcome: { results: [7] } }])
    expect(await notebook.annotate([entry])).toEqual(await records)
  })

  test('is unknown without a response, after a timeout, and on another node', async () => {
    const notebook = new Notebook({ waitMaxMs: 10 })
    const [silent, lost, other] = [send(notebook), send(notebook), send(new Notebook())]
    lost.respond(new DbClusterError('TIMEOUT', 'no response'))
    other.respond({})
    await expect(lost.done).rejects.toMatchObject({ code: 'TIMEOUT' })
    const entries = [silent.entry, lost.entry, other.entry, { ...other.entry, command: Uint8Array.of(255) }]
    expect(await notebook.annotate(entries)).toEqual(entries)
  })

  test('has the code of an error, and not its message', async () => {
    const notebook = new Notebook()
    const { entry, respond } = send(notebook)
    respond({ error: new DbClusterError('SQL_ERROR', 'no such column: secret') })
    expect((await notebook.annotate([entry]))[0]?.outcome).toEqual({ results: ['SQL_ERROR'] })
  })

  test('is forgotten when newer ones need its memory', async () => {
    const notebook = new Notebook({ memoryMaxBytes: 1_000 })
    const sent = Array.from({ length: 6 }, () => send(notebook))
    for (const { respond } of sent) respond({})
    const records = await notebook.annotate(sent.map(({ entry }) => entry))
    expect(records.map(({ outcome }) => outcome !== undefined)).toEqual([false, false, true, true, true, true])
  })
})
