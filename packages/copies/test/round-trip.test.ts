import { readFileSync, writeFileSync } from 'node:fs'
import { afterEach, beforeAll, beforeEach, expect, it } from '@jest/globals'
import { copiesProgram } from './support/copies-program.js'
import { Workshop } from './support/workshop.js'

const NOTES = `
CREATE TABLE users (id INTEGER PRIMARY KEY, name TEXT NOT NULL);
CREATE TABLE notes (id INTEGER PRIMARY KEY, "user" INTEGER REFERENCES users (id), at TEXT DEFAULT CURRENT_TIMESTAMP);
CREATE INDEX by_user ON notes ("user");
CREATE TABLE _cf_KV (key TEXT PRIMARY KEY, value BLOB) WITHOUT ROWID;
INSERT INTO users VALUES (1, 'Ada'), (2, 'Bob');
INSERT INTO notes VALUES (1, 1, 'then'), (2, 2, 'later');`

let program: string
let workshop: Workshop

beforeAll(() => {
  program = copiesProgram()
})
beforeEach(() => {
  workshop = new Workshop(program)
})
afterEach(() => workshop.remove())

it('loads a SQLite file in the form that replicas store, and writes it out as it was written', async () => {
  const { copies, signal } = workshop
  const from = workshop.database('from.sqlite', NOTES)
  const loaded = workshop.path('loaded.sqlite')
  const phases: string[] = []
  const onProgress = ({ phase }: { readonly phase: string }): void => void phases.push(phase)
  expect(await copies.loadCopy({ from, to: loaded }, { signal, onProgress })).toEqual({
    tables: 2,
    rows: 4,
    left_out: ['_cf_KV'],
  })
  expect(phases).toEqual(['checking'])
  const schema = `SELECT sql FROM sqlite_schema WHERE name = 'notes'`
  expect(String(workshop.rows('loaded.sqlite', schema))).toContain('dbcluster volatile default')
  const to = workshop.path('out.sqlite')
  await copies.writeOut({ copy: loaded, to, format: 'sqlite' }, { signal })
  expect(workshop.rows('out.sqlite', schema)).toEqual(workshop.rows('from.sqlite', schema))
  expect(workshop.rows('out.sqlite', 'SELECT * FROM notes')).toEqual(
    workshop.rows('from.sqlite', 'SELECT * FROM notes'),
  )
  expect(workshop.files()).toEqual(['from.sqlite', 'loaded.sqlite', 'out.sqlite'])
})

it('loads and writes out columns and indexes that convert UUIDs', async () => {
  const { copies, signal } = workshop
  const [text, copy, file] = [workshop.path('from.sql'), workshop.path('loaded.sqlite'), workshop.path('out.sqlite')]
  const id = '018bcfe5-687b-7000-8000-000000000000'
  writeFileSync(
    text,
    `CREATE TABLE t (id, shown AS (uuid_str(id)) NOT NULL, bytes AS (uuid_blob(id)) STORED);
    CREATE INDEX by_time ON t (uuid7_timestamp_ms(id)); INSERT INTO t VALUES ('${id}');`,
  )
  await copies.loadCopy({ from: text, to: copy }, { signal })
  await copies.writeOut({ copy, to: file, format: 'sqlite' }, { signal })
  await copies.loadCopy({ from: file, to: workshop.path('again.sqlite') }, { signal })
  expect(
    workshop.rows('again.sqlite', "SELECT shown FROM t, pragma_integrity_check WHERE integrity_check = 'ok'"),
  ).toEqual([[id]])
})

it.each([
  ['1_000', '1000'],
  ['0xa_0', '0xa0'],
  ['1.0_0', '1.00'],
])('writes out the size %s in a form that SQLite reads', async (given, plain) => {
  const { copies, signal } = workshop
  const copy = workshop.database(
    'stored.sqlite',
    `CREATE TABLE t (a VARCHAR(/*dbcluster 1 ${given}*/${plain}), b DEFAULT 1_0)`,
  )
  await copies.writeOut({ copy, to: workshop.path('out.sqlite'), format: 'sqlite' }, { signal })
  expect(workshop.rows('out.sqlite', 'SELECT sql FROM sqlite_schema')).toEqual([
    [`CREATE TABLE t (a VARCHAR(${plain}), b DEFAULT 1_0)`],
  ])
})

it('loads a view with the current time, and writes it out as it was written', async () => {
  const { copies, signal } = workshop
  const view = "CREATE VIEW dated AS SELECT name, date('now') > '2020' AS late FROM users"
  const from = workshop.database('from.sqlite', `${NOTES} ${view}`)
  const copy = workshop.path('loaded.sqlite')
  await copies.loadCopy({ from, to: copy }, { signal })
  const written = async (format: 'csv' | 'sql'): Promise<string> => {
    const to = workshop.path(`out.${format}`)
    await copies.writeOut({ copy, to, format, ...(format === 'csv' && { table: 'dated' }) }, { signal })
    return readFileSync(to, 'utf8')
  }
  expect(await written('csv')).toBe('"name","late"\r\n"Ada",1\r\n"Bob",1\r\n')
  expect(await written('sql')).toContain(`${view};`)
})

it('lists all that replicas could not keep, and makes no file', async () => {
  const from = workshop.database(
    'from.sqlite',
    `${NOTES}
    CREATE TRIGGER touch AFTER UPDATE ON notes BEGIN UPDATE notes SET at = 1 WHERE id = random(); END;
    CREATE VIEW recent AS SELECT * FROM notes ORDER BY random();`,
  )
  const loading = workshop.copies.loadCopy({ from, to: workshop.path('loaded.sqlite') }, { signal: workshop.signal })
  const failure = await loading.then(
    () => undefined,
    (error: unknown) => error,
  )
  expect(failure).toMatchObject({
    code: 'IMPORT_REFUSED',
    details: {
      findings: [{ where: 'trigger "touch" on "notes"' }, { where: 'view "recent"' }],
    },
  })
  expect(workshop.files()).toEqual(['from.sqlite'])
})

it('copies a database that is in use, and ends at once when it is cancelled', async () => {
  const from = workshop.database('live.sqlite', `PRAGMA journal_mode = wal; ${NOTES}`)
  const to = workshop.path('copy.sqlite')
  await workshop.copies.copyDatabase(from, to, { signal: workshop.signal })
  expect(workshop.rows('copy.sqlite', 'SELECT count(*) FROM notes')).toEqual([[2n]])
  const end = new AbortController()
  const cancelled = workshop.copies.copyDatabase(from, workshop.path('never.sqlite'), { signal: end.signal })
  end.abort(new Error('over'))
  await expect(cancelled).rejects.toThrow('over')
  expect(workshop.files()).not.toContain('never.sqlite')
  expect(workshop.files()).not.toContain('never.sqlite.part')
})

it('checks a copy without changing it, and tells what is damaged', async () => {
  const { copies, signal } = workshop
  const file = workshop.database(
    'copy.sqlite',
    `${NOTES} WITH n(i) AS (SELECT 3 UNION ALL SELECT i + 1 FROM n WHERE i < 99) INSERT INTO notes SELECT i, 1, hex(randomblob(400)) FROM n;`,
  )
  const before = readFileSync(file)
  await copies.checkCopy(file, { signal })
  expect(readFileSync(file).equals(before)).toBe(true)
  expect(workshop.files()).toEqual(['copy.sqlite'])

  writeFileSync(file, before.fill(7, 3 * 4_096, 4 * 4_096))
  await expect(copies.checkCopy(file, { signal })).rejects.toMatchObject({ code: 'FILE_INVALID' })
})
