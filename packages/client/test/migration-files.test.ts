import { createHash } from 'node:crypto'
import { expect, test } from '@jest/globals'
import { prepareMigrations } from '../src/index.js'

const prepare = async (content: string | Uint8Array) => {
  const [migration] = (await prepareMigrations({ '1_a.sql': content })).list
  if (migration === undefined) throw new Error('no migration')
  return migration
}
const textsOf = async (sql: string): Promise<readonly string[]> => (await prepare(sql)).statements.map((one) => one.sql)
const ofFiles = (files: readonly string[]) => prepareMigrations(Object.fromEntries(files.map((file) => [file, ''])))

const TEXT = "-- Grüße\nCREATE TABLE t (a);\n\nINSERT INTO t\n  VALUES ('é\n;');\n"
const utf16 = (text: string): Buffer => Buffer.from(text, 'utf16le')

test.each([
  ['a byte order mark', Buffer.from(`\ufeff${TEXT}`)],
  ['CRLF', TEXT.replaceAll('\n', '\r\n')],
  ['CR', TEXT.replaceAll('\n', '\r')],
  ['UTF-16 LE', utf16(`\ufeff${TEXT}`)],
  ['UTF-16 BE', utf16(`\ufeff${TEXT}`).swap16()],
  ['UTF-16 without a mark', utf16(TEXT)],
  ['no last semicolon', TEXT.slice(0, -2)],
  ['a comment at its end', `${TEXT}/* done; */ -- it's done`],
  ['Ctrl-Z at its end', `${TEXT}\x1a`],
  ['a down section', `${TEXT}-- migrate:down\nDROP TABLE t; it's`],
])('a file with %s is the same migration', async (_, content) => {
  expect(await prepare(content)).toEqual({
    name: '1_a',
    file: '1_a.sql',
    // Databases have stored this hash.
    sha256: createHash('sha256').update("CREATE TABLE t ( a );\nINSERT INTO t VALUES ( 'é\n;' );\n").digest('hex'),
    statements: [
      { sql: 'CREATE TABLE t (a)', line: 2 },
      { sql: "INSERT INTO t\n  VALUES ('é\n;')", line: 4 },
    ],
    foreignKeys: true,
  })
})

test.each([
  ['\n', 'a\r\nb\rc\n', 'a\r\nb\rc\n'],
  ['\r\n', 'a\r\nb\rc\n', 'a\nb\rc\n'],
])('a file whose lines end with %j keeps other line ends in its strings', async (end, written, kept) => {
  const textOf = (value: string, end: string) => `-- it's${end}A;${end}B${end}('${value}', "${value}")${end}C;${end}D`
  const { statements, sha256 } = await prepare(textOf(written, end))
  expect(statements.map(({ sql }) => sql)).toEqual(['A', `B\n('${kept}', "${kept}")\nC`, 'D'])
  // Databases have stored the hash of the text with line feeds.
  expect(sha256).toBe((await prepare(textOf('a\nb\nc\n', '\n'))).sha256)
})

test('white space counts only inside of quotes', async () => {
  const { sha256 } = await prepare("INSERT INTO t VALUES('a b')")
  expect((await prepare("INSERT  INTO t /**/ VALUES (\n'a b' ) ;")).sha256).toBe(sha256)
  expect((await prepare("INSERT INTO t VALUES('a  b')")).sha256).not.toBe(sha256)
})

test.each([
  '-- +goose Up\n-- +goose StatementBegin\nA;\n-- +goose StatementEnd\n-- +goose Down\nB;',
  '-- +goose Down\nB;\n-- +goose Up\nA;',
  '-- +micrate Up\nA;\n-- +micrate Down\nB;',
  '-- +migrate Up notransaction\nA\n-- +migrate Down\nB',
  '-- migrate:up transaction:false\nA;\n  -- migrate:down\nB;',
  '-------\n-- Up\n-------\nA;\n-------\n-- Down\n-------\nB;',
  '-- Up Migration\nA;\n-- Down Migration\nB;',
  'A;\n---- create above / drop below ----\nB;',
  'A;\n-- //@UNDO\nB;',
  ...['-- Rollback', '-- Down migration (rollback)', '-- Migration Down', '/* Down */', '-- @down', '-- Down SQL'].map(
    (mark) => `-- Up\nA;\n${mark}\nB;`,
  ),
  'A;\n-- Rollback:\n-- B;',
  '-- migrate up\nA;\n-- migrate down\nB;',
  '-- upgrade --\nA;\n-- downgrade --\nB;',
  '-- !Ups\nA;\n-- !Downs\nB;',
  '-- +goose Up\n-- Undo\nA;\n-- +goose Down\n-- Up\nB;',
  '-- Up\n-- rollbacks\n-- Таблица для undo\nA;\n-- Down\n-- Rollback\n-- UPS\n-- Откат Up\nB;',
  '-- Revert the last change\nA;',
  'BEGIN IMMEDIATE TRANSACTION; SAVEPOINT s; A; RELEASE s; END; PRAGMA foreign_keys = ON;',
  '--> statement-breakpoint\nA--> statement-breakpoint\n',
])('only A runs of %j', async (sql) => {
  expect(await textsOf(sql)).toEqual(['A'])
})

test.each([
  "INSERT INTO t VALUES ('\n-- +goose Down\n')",
  'CREATE TABLE t (\n-- down\na, -- down\nb)',
  'CREATE TRIGGER g AFTER INSERT ON t BEGIN SELECT CASE WHEN 1 THEN 2 END; DELETE FROM [a;b]; END',
  'create virtual table v using m(a;b)',
  'UPDATE "a;""" SET `;` = 1 /* ; */ + 1',
])('%j is one statement', async (sql) => {
  expect(await textsOf(`${sql}; B; -- down\n-- down the road\nC`)).toEqual([sql, 'B', 'C'])
})

test('foreign keys are off in a file that asks for it or drops a table', async () => {
  const prisma = 'PRAGMA defer_foreign_keys=ON; PRAGMA foreign_keys=OFF; A; PRAGMA foreign_key_check; PRAGMA optimize'
  expect(await textsOf(prisma)).toEqual(['PRAGMA defer_foreign_keys=ON', 'A'])
  for (const sql of [prisma, "pragma main.foreign_keys('0')", 'A; drop table t'])
    expect((await prepare(sql)).foreignKeys).toBe(false)
  expect((await prepare("PRAGMA foreign_keys=1; SELECT 'DROP TABLE t'")).foreignKeys).toBe(true)
})

test.each([
  [Buffer.from("A;\nINSERT INTO t VALUES ('é')", 'latin1'), '1_a.sql:2: the text is not UTF-8'],
  [utf16('A;').toString(), '1_a.sql:1: the text has a NUL character'],
  ["A;\n\nB 'x;", "1_a.sql:3: ' is not closed"],
  ["A '\u00a0';\nCREATE TABLE t (a\u00a0TEXT)", '1_a.sql:2: "a\u00a0TEXT" has a non-breaking'],
  ['A; /* B;', '1_a.sql:1: /* is not closed'],
  ['A;\n-- down\nALTER TABLE votes ADD down;', '1_a.sql:3: the comment above may mean'],
  ['A;\n-- Rollback\nDROP TABLE t;', '1_a.sql:3: the comment above may mean'],
  ['-- Up\nA;\n-- Undo all of that\nB;', '1_a.sql:4: the comment above may mean'],
  ['A;\n-- Down: drop the table\nB;', '1_a.sql:3: the comment above may mean'],
  ['-- Up\n-- Rollback:\n-- B;\nA;', '1_a.sql:4: the comment above may mean'],
  ['-- Up\nA;\n-- Undo\nB;\n-- Down', '1_a.sql:5: the down section has already begun'],
  ['-- Up\nA;\n-- Down\nB;\n-- Up\nC;', '1_a.sql:5: the down section has already begun'],
  ['-- +goose Up\n-- +goose ENVSUB ON\nA;', '1_a.sql:2: ENVSUB'],
  ['-- Up migration for t\nA;\n-- Down migration for t\nB;', '1_a.sql:4: the comment above may mean'],
  ['\nBEGIN; A;', '1_a.sql:2: BEGIN has no COMMIT'],
  ['BEGIN; A;\nROLLBACK', '1_a.sql:2: a migration cannot roll back'],
  ['DROP TABLE t;\nSELECT a FROM u', '1_a.sql:2: a migration that drops a table'],
])('a file that cannot be used is refused with its line (%#)', async (content, message) => {
  await expect(prepare(content)).rejects.toMatchObject({
    code: 'FILE_INVALID',
    message: expect.stringContaining(message),
  })
})

test('files are sorted by their numbers, and those that undo one are left out', async () => {
  const ups = [
    'V1__a.sql',
    'V1_1__b.sql',
    'x/2_c.up.sql',
    '3_scale_down.sql',
    '04-d-up.sql',
    'x\\10_e\\migration.sql',
    '11_f/up.sql',
  ]
  const downs = ['x/2_c.down.sql', '04-d-down.sql', '11_f/down.sql', 'U1__a.sql', '5.undo.g.sql', 'down/6_h.sql']
  const { list, skipped } = await ofFiles([...downs, ...ups.toReversed()])
  expect(list.map(({ name }) => name)).toEqual(['V1__a', 'V1_1__b', '2_c', '3_scale_down', '04-d-up', '10_e', '11_f'])
  expect(skipped).toEqual(downs)
})

test('an array keeps its order, and has the names that its files would have', async () => {
  const { list } = await prepareMigrations(['users.sql', 'orders'].map((name) => ({ name, sql: '' })))
  expect(list.map(({ name }) => name)).toEqual(['users', 'orders'])
})

test('files without a number, and two of one name, are refused', async () => {
  await expect(ofFiles(['1_a.sql', 'schema.sql'])).rejects.toThrow('schema.sql: the name does not begin with a number')
  await expect(ofFiles(['1_a.sql', '1_a/up.sql'])).rejects.toThrow('1_a/up.sql: it has the same name as 1_a.sql')
})

test.each([
  ['2_x copy.sql', 'be its copy'],
  ['2_x (1).sql', 'be its copy'],
  ['2_x_old.sql', 'be its copy'],
  ['2_rollback.sql', 'undo it'],
  ['02_down_x.sql', 'undo it'],
])('%s is refused beside 2_x.sql', async (file, reason) => {
  await expect(ofFiles(['2_x.sql', file])).rejects.toThrow(
    `${file}: it has the number of 2_x.sql, and seems to ${reason}`,
  )
})

test('other files of one number all run', async () => {
  const { list, skipped } = await ofFiles(['2_x.sql', '2_x_index.sql', '2_downloads.sql', '2_x_revert.sql'])
  expect([list.map(({ name }) => name), skipped]).toEqual([['2_downloads', '2_x', '2_x_index'], ['2_x_revert.sql']])
})

test('a file that says it goes up is never left out', async () => {
  const { skipped } = await ofFiles(['1_app.rollback.up.sql', '2.do.undo.sql', '3_upgrade.sql', '3_downgrade.sql'])
  expect(skipped).toEqual(['3_downgrade.sql'])
})

test('a name that begins with a digit does not hide a shared number', async () => {
  await expect(ofFiles(['1_2fa.sql', '1_rollback.sql'])).rejects.toThrow('it has the number of 1_2fa.sql')
})

test("goose's StatementEnd ends a statement without a semicolon", async () => {
  expect(await textsOf('-- +goose Up\n-- +goose StatementBegin\nA\n-- +goose StatementEnd\nB;')).toEqual(['A', 'B'])
})

const namesOf = async (files: Record<string, string>) => {
  const { list, skipped } = await prepareMigrations(files)
  return [list.map(({ name }) => name), skipped]
}

test("Drizzle's journal says which files run, and in which order", async () => {
  const journal = JSON.stringify({ entries: [{ tag: '0002_c' }, { tag: '0001_b' }] })
  const files = { 'd/0001_b.sql': '', 'd/0001_lost.sql': '', 'd/0002_c.sql': '', 'd/meta/_journal.json': journal }
  expect(await namesOf(files)).toEqual([['0002_c', '0001_b'], ['d/0001_lost.sql']])
  await expect(namesOf({ '0001_b.sql': '', 'meta/_journal.json': journal })).rejects.toThrow('it lists 0002_c')
  for (const broken of [`<<<<<<< HEAD\n${journal}`, '', 'null', '{"entries":[null]}'])
    await expect(namesOf({ ...files, 'd/meta/_journal.json': broken })).rejects.toThrow('it is no journal')
})

test.each([
  ['Prisma', '20260102090000_a', '20260103_b', '/migration.sql', ''],
  ['Diesel', '20260102090000_a', '2026-01-03-090000_b', '/up.sql', ''],
  ['dbmate', '20260102090000_a', '20260103_b', '.sql', '-- migrate:up'],
  ['goose', '20260103_b', '20260102090000_a', '.sql', '-- +goose Up'],
])('dates of different lengths have the order that %s gives them', async (_, first, second, end, sql) => {
  expect(await namesOf({ [second + end]: sql, [first + end]: sql })).toEqual([[first, second], []])
})

test("beside Prisma's lock file, only folders run, in the order of their names", async () => {
  const files = { '2_a/migration.sql': '', '10_b/migration.sql': '', '3_stray.sql': '' }
  const lock = { 'migration_lock.toml': 'provider = "sqlite"' }
  expect(await namesOf({ ...files, ...lock })).toEqual([['10_b', '2_a'], ['3_stray.sql']])
})

const PLACEHOLDER = `INSERT INTO t VALUES ('$${'{owner}'}');`

test.each([
  ['V1__a.sql', `A;\n${PLACEHOLDER}`],
  ['1_a.sql', `--liquibase formatted sql\n${PLACEHOLDER}`],
  ['1_a.sql', '--liquibase formatted sql\n--changeset ann:1 context:test\nA;'],
  ['1_a.sql', `A;\n${PLACEHOLDER}\n-- //@UNDO`],
  ['1_a.sql', "A;\nB '{{.owner}}';\n---- create above / drop below ----"],
])('what only its own tool can evaluate is refused: %s %j', async (file, sql) => {
  await expect(namesOf({ [file]: sql })).rejects.toMatchObject({ code: 'FILE_INVALID', details: { file, line: 2 } })
})

test('in other files, a placeholder is text', async () => {
  expect(await textsOf(PLACEHOLDER)).toEqual([PLACEHOLDER.slice(0, -1)])
})
