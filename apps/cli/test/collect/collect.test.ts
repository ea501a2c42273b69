import { readFileSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { DbClusterError } from '@dbcluster/protocol'
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals'
import { createPlayground, deleted, failed, gave, last, page } from './playground.js'

let the: ReturnType<typeof createPlayground>
beforeEach(() => {
  the = createPlayground()
})
afterEach(() => the.dispose())

const refuseWrite = (): never => {
  throw new DbClusterError('SQL_NOT_A_READ', 'a write')
}

test('a later run begins at the stored positions, lists no names, and replaces only what changed', async () => {
  const first = await the.run([page(gave('a', [[1], [2]]), gave('b', [[3]])), last(gave('c', [[4]]))])
  expect(first).toMatchObject({ isComplete: true, checks: 1, said: 'all.db: 3 databases, 3 read\n' })
  const moved = { ...last(gave('a', [[5]], { position: 'a-2' }), deleted('b')), positions: new Map([['c', 'c-2']]) }
  expect(await the.run([moved])).toMatchObject({ checks: 0, since: [{ a: 'a-1', b: 'b-1', c: 'c-1' }] })
  expect((await the.run([last()])).since).toEqual([{ a: 'a-2', c: 'c-2' }])
  expect(the.rows()).toEqual(['a,5', 'c,4'])
  expect(String(the.sql("EXPLAIN QUERY PLAN SELECT * FROM rows WHERE database = 'a'"))).toContain('USING INDEX')
  expect([the.files(), statSync(the.path).mode & 0o777]).toEqual([['all.db'], 0o600])
})

test('a query that fails in a new database is recorded as such, until that database is gone', async () => {
  const kinds = () => the.sql('SELECT database, kind FROM dbcluster_errors').map(String)
  await the.run([last(gave('a', [[1]]), failed('b', 'SQL_ERROR'))])
  expect(kinds()).toEqual(['b,query'])
  expect(await the.run([last()])).toMatchObject({ isComplete: true })
  expect(kinds()).toEqual([])
})

test('values keep their type and their bytes', async () => {
  const values = [2n ** 63n - 1n, -(2n ** 63n), 5, 5, 0.1, 1e300, -Infinity, '007', 'a\0é', '', new Uint8Array(), null]
  await the.run([
    last(
      gave(
        'a',
        values.map((value) => [0, value]),
        { columns: ['n', 'v'], reals: [7] },
      ),
    ),
  ])
  expect(the.sql("SELECT iif(typeof(v) = 'text', 'text ' || hex(v), quote(v)) FROM rows").flat()).toEqual([
    ...['9223372036854775807', '-9223372036854775808', '5', '5.0', '0.1', '1.0e+300', '-9.0e+999'],
    ...['text 303037', 'text 6100C3A9', 'text ', "X''", 'NULL'],
  ])
})

test('any name is a column or a table, and a name that is taken gets a number', async () => {
  const columns = ['id', 'ID', 'id:1', 'Database', '"); DROP TABLE x; --', '', 'é', 'É']
  const change = gave('a', [columns], { columns })
  for (const _ of [1, 2]) await the.run([last(change)], { table: 'my "t"' })
  expect(the.sql(`SELECT name FROM pragma_table_info('my "t"')`).flat()).toEqual([
    ...['database', 'id', 'ID:2', 'id:1', 'Database:1'],
    ...columns.slice(4),
  ])
  expect(the.sql('SELECT * FROM "my ""t"""')).toEqual([['a', ...columns]])
})

describe('a file', () => {
  test.each([
    [{ sql: 'SELECT 2' }, 'with another query: SELECT v FROM t'],
    [{ app: 'blog' }, 'from another application: shop'],
    [{ filters: { match: ['a*'] } }, "from another selection: --match 'a*' --match 'b*'"],
    [{ table: 'other' }, 'into another table: rows'],
  ])('refuses %j, and stays as it is', async (init, text) => {
    await the.run([last(gave('a', [[1]]))])
    const before = the.bytes()
    await expect(the.run([last()], init)).rejects.toMatchObject({
      code: 'CONFLICT',
      message: expect.stringContaining(text),
    })
    expect(the.bytes().equals(before)).toBe(true)
    await the.run([last()], { filters: { match: ['b*', 'a*'] }, sql: 'SELECT v FROM t\n' })
  })

  test.each<[string, () => unknown]>([
    ['of text', () => writeFileSync(the.path, 'notes')],
    ['of another program', () => the.sql('CREATE TABLE rows (v)')],
    ['of a later format', () => the.run([last()]).then(() => the.sql('UPDATE dbcluster_collect SET format = 2'))],
    ['without its table', () => the.run([last(gave('a', []))]).then(() => the.sql('DROP TABLE rows'))],
  ])('%s is refused, and stays as it is', async (_, make) => {
    await make()
    const before = readFileSync(the.path)
    await expect(the.run([last()])).rejects.toMatchObject({ code: 'FILE_INVALID' })
    expect([the.files(), readFileSync(the.path).equals(before)]).toEqual([['all.db'], true])
  })

  test('in a missing directory is refused', async () => {
    const path = join(the.directory, 'typo', 'all.db')
    await expect(the.run([last()], { path })).rejects.toMatchObject({ code: 'STORE_WRITE_FAILED' })
  })

  test('of a failed first run does not block the corrected query', async () => {
    await expect(the.run([refuseWrite], { sql: 'DELETE FROM t' })).rejects.toMatchObject({ code: 'SQL_NOT_A_READ' })
    expect(the.files()).toEqual([])
    const typo = await the.run([last(failed('a', 'SQL_ERROR', 'a-0'))], { sql: 'SELECT typo FROM t' })
    expect([typo.isComplete, the.errors()]).toEqual([false, ['a,query,SQL_ERROR']])
    expect(await the.run([last(gave('a', [[1]]))])).toMatchObject({ isComplete: true, since: [{}] })
  })

  test('has one collector, also through a link', async () => {
    const path = join(the.directory, 'link.db')
    symlinkSync(the.path, path)
    const second = () => expect(the.run([last()], { path })).rejects.toMatchObject({ code: 'CONFLICT' })
    expect(await the.run([page(gave('a', [[1]])), second, last()])).toMatchObject({ isComplete: true })
  })

  test('that is deleted during a run ends that run, and its successor keeps its own file', async () => {
    const replace = async (): Promise<void> => {
      for (const name of the.files()) rmSync(join(the.directory, name))
      await the.run([last(gave('b', [[2]]))])
    }
    await expect(the.run([last(gave('a', [[1]])), replace, last()], { follow: true })).rejects.toMatchObject({
      code: 'CONFLICT',
      message: expect.stringContaining('deleted, moved or replaced'),
    })
    expect(the.rows()).toEqual(['b,2'])
  })

  test('gets all of a page or nothing', async () => {
    await the.run([last(gave('a', [[1]]))])
    the.sql('CREATE UNIQUE INDEX mine ON rows (v)')
    const clash = last(gave('a', [[2]], { position: 'a-2' }), gave('b', [[2]]))
    await expect(the.run([clash])).rejects.toMatchObject({ hint: expect.stringContaining('unique index') })
    expect([the.rows(), (await the.run([last()])).since]).toEqual([['a,1'], [{ a: 'a-1' }]])
  })
})

describe('a failure', () => {
  test('of the query removes the rows, and a database that cannot be read keeps them', async () => {
    await the.run([last(gave('a', [[1]]), gave('b', [[2]]))])
    const failures = [failed('a', 'RESULT_TOO_LARGE', 'a-2'), failed('b', 'NO_LEADER'), failed('c', 'NO_LEADER')]
    expect(await the.run([last(...failures)])).toMatchObject({
      isComplete: false,
      said: expect.stringMatching(/^a: failed.*incomplete: 3 of 3 databases failed.*mend RESULT_TOO_LARGE/s),
    })
    expect([the.rows(), the.errors()]).toEqual([
      ['b,2'],
      ['a,query,RESULT_TOO_LARGE', 'b,unread,NO_LEADER', 'c,unread,NO_LEADER'],
    ])
    // The feed does not mention b, which is unchanged, or c, which is gone.
    expect(await the.run([last(gave('a', [[3]]))])).toMatchObject({ isComplete: true, since: [{ a: 'a-2', b: 'b-1' }] })
    expect([the.rows(), the.errors()]).toEqual([['a,3', 'b,2'], []])
  })

  test('is listed once while following, and at most ten are', async () => {
    const pass = last(...Array.from({ length: 25 }, (_, at) => failed(`d${at}`, 'NO_LEADER')))
    const { said } = await the.run([pass, pass, pass], { follow: true })
    expect([said.match(/^d\d+: /gm)?.length, said.match(/and 15 more databases/g)?.length]).toEqual([10, 1])
  })
})

test.each([
  ['before the first page', [], false],
  ['in the first pass', [page(gave('a', [[1]]))], false],
  ['between two passes', [last(gave('a', [[1]])), page()], true],
  ['in a later pass with changes', [last(gave('a', [[1]])), page(gave('b', [[1]]))], false],
  ['in a later pass with a failure', [last(gave('a', [[1]])), page(failed('a', 'NO_LEADER'))], false],
])('a run that is stopped %s says whether the file is complete', async (_, steps, isComplete) => {
  const outcome = await the.run(steps, { follow: true })
  expect([outcome.isComplete, outcome.said.includes('is incomplete')]).toEqual([isComplete, !isComplete])
  if (steps.length > 0) expect(the.sql('SELECT is_complete FROM dbcluster_collect')).toEqual([[Number(isComplete)]])
})

describe('other columns', () => {
  const wide = (database: string) => gave(database, [[1, 2]], { columns: ['v', 'w'] })

  test('of a minority are a failure, which outlasts an outage', async () => {
    const { said } = await the.run([last(gave('a', [[1]]), wide('b'))])
    expect(said).toContain('b: its columns are (v, w), but the table has (v)')
    await the.run([last(failed('b', 'NO_LEADER'))])
    expect(await the.run([last()])).toMatchObject({ isComplete: false })
    expect([the.rows(), the.errors()]).toEqual([['a,1'], ['b,columns,CONFLICT']])
  })

  test('of the majority become those of the table, which keeps the indexes and views that fit', async () => {
    const old = (database: string) => gave(database, [[1, 0]], { columns: ['v', 'gone'] })
    await the.run([last(old('a'), old('b'), old('c'))])
    for (const what of ['INDEX kept ON rows (v)', 'INDEX lost ON rows (gone)', 'VIEW mine AS SELECT v FROM rows'])
      the.sql(`CREATE ${what}`)
    await the.run([last(wide('a'))])
    const { since, said } = await the.run([last(wide('b')), last(wide('a'), wide('b'))])
    expect([since[1], said]).toEqual([{ c: 'c-1' }, expect.stringContaining('a column is gone: lost')])
    expect([the.rows(), the.errors()]).toEqual([['a,1,2', 'b,1,2'], ['c,columns,CONFLICT']])
    expect(await the.run([last(wide('c'))])).toMatchObject({ isComplete: true })
    expect(the.sql('SELECT count(*) FROM mine, rows INDEXED BY kept WHERE rows.v = 1')).toEqual([[9]])
  })
})

describe('a deleted database', () => {
  test('leaves no byte, although SQLite has moved its rows between pages', async () => {
    // With this seed, `secure_delete` alone leaves a copy of a row.
    let state = 8
    const below = (limit: number): number => {
      state = (state * 48_271) % 2_147_483_647
      return state % limit
    }
    const write = () => {
      const name = `${below(2) === 0 ? 'kept' : 'secret'}-${below(300)}`
      return gave(
        name,
        Array.from({ length: 1 + below(8) }, () => [name.padEnd(below(200), 'x')]),
      )
    }
    await the.run([last(gave('a', []))])
    the.sql('CREATE INDEX mine ON rows (v)')
    await the.run([last(...Array.from({ length: 1_500 }, write))])
    the.sql('ANALYZE')
    const gone = Array.from({ length: 300 }, (_, at) => deleted(`secret-${at}`))
    const isGone = () => expect([the.bytes().includes('secret'), the.bytes().includes('kept')]).toEqual([false, true])
    await the.run([last(...gone), isGone], { follow: true })
  })

  test('is wiped after the transaction of a reader, which does not delay the rows', async () => {
    await the.run([last(gave('a', [['secret']]))])
    const reader = the.open()
    reader.exec('BEGIN; SELECT * FROM rows')
    const endRead = (): void => {
      expect(the.rows()).toEqual([])
      reader.exec('COMMIT')
    }
    const { said, isWiped } = await the.run([last(deleted('a')), endRead], { follow: true })
    expect([said, isWiped]).toEqual([expect.stringContaining('keeps bytes of deleted databases'), true])
    expect(the.bytes().includes('secret')).toBe(false)
    reader.close()
  })
})
