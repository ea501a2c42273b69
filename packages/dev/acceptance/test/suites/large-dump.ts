import { createWriteStream, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { PLAYS_ALL, REPEAT, type TestCluster } from '@dbcluster/testkit'
import { expect, test } from '@jest/globals'
import { DatabaseSync } from '@photostructure/sqlite'
import { runCommand } from '../support/command.js'
import { dumpOfFile } from '../support/sqlite-file.js'

/** Even the small dump needs two parts of an upload. */
const ORDERS = PLAYS_ALL ? Math.min(50_000 * REPEAT, 200_000) : 15_000
const CUSTOMERS = 100

/** What `sqlite3 shop.db .dump` writes: tables by name, so that rows come before those that they refer to. */
function* dumpOfShop(inTheMiddle: string): Generator<string> {
  yield `PRAGMA foreign_keys=OFF;
BEGIN TRANSACTION;
CREATE TABLE "all orders" (
  id INTEGER PRIMARY KEY AUTOINCREMENT,
  customer TEXT NOT NULL REFERENCES customers (id) ON DELETE CASCADE,
  note TEXT, -- what they said
  total REAL,
  paid_at TEXT DEFAULT CURRENT_TIMESTAMP
);
`
  for (let id = 1; id <= ORDERS; id++) {
    if (id === ORDERS / 2) yield inTheMiddle
    const note = id % 3 === 0 ? 'NULL' : `'it''s no. ${id}; really'`
    yield `INSERT INTO "all orders" VALUES(${id},'c${id % CUSTOMERS}',${note},${id}.25,'2026-12-17 20:00:00');\n`
  }
  yield 'CREATE TABLE customers (id TEXT PRIMARY KEY, photo BLOB) WITHOUT ROWID;\n'
  for (let id = 0; id < CUSTOMERS; id++) yield `INSERT INTO customers VALUES('c${id}',X'00ff${10 + (id % 90)}');\n`
  yield `DELETE FROM sqlite_sequence;
INSERT INTO sqlite_sequence VALUES('all orders',${ORDERS + 7});
CREATE INDEX by_customer ON "all orders" (customer);
CREATE VIEW spent AS SELECT customer, sum(total) AS total FROM "all orders" GROUP BY customer;
CREATE TRIGGER no_total AFTER INSERT ON "all orders" WHEN NEW.total IS NULL BEGIN UPDATE "all orders" SET total = 0 WHERE id = NEW.id; END;
COMMIT;
`
}

const write = (folder: string, name: string, pieces: Iterable<string>): Promise<void> =>
  pipeline(Readable.from(pieces), createWriteStream(join(folder, name)))

/** What SQLite itself makes of a text. @returns everything in it, as text */
const contentOfText = (folder: string, name: string): Promise<string> => {
  const path = join(folder, `${name}.by-sqlite`)
  const database = new DatabaseSync(path, { enableForeignKeyConstraints: false })
  database.exec(readFileSync(join(folder, name), 'utf8'))
  database.close()
  return dumpOfFile(path)
}

/** A large SQL dump goes in and out with the command. Its files are written to `folder`. */
export const testLargeDump = (the: () => TestCluster, folder: string): void => {
  test(`a dump of ${ORDERS} rows with foreign keys comes in with one command, and goes out as the same`, async () => {
    const cluster = the()
    const run = (...args: readonly string[]) => {
      const variables = { DBCLUSTER_API_KEY: cluster.key }
      return runCommand({ directory: folder, variables }, ['db', ...args, '--url', cluster.gateway.url])
    }

    await write(folder, 'shop.sql', dumpOfShop(''))
    expect(await run('import', 'shop', 'shop.sql')).toEqual({
      code: 0,
      stdout: `shop was made: ${(ORDERS + CUSTOMERS).toLocaleString('en')} rows in 2 tables\n`,
      stderr: '',
    })
    const expected = await contentOfText(folder, 'shop.sql')
    expect(await run('export', 'shop', 'out.sqlite')).toMatchObject({ code: 0, stderr: '' })
    expect((await dumpOfFile(join(folder, 'out.sqlite'))) === expected).toBe(true)
    expect(await run('export', 'shop', 'out.sql')).toMatchObject({ code: 0, stderr: '' })
    expect((await contentOfText(folder, 'out.sql')) === expected).toBe(true)

    // It would give the attacker a file of the node.
    const hostile = `ATTACH DATABASE '${join(folder, 'stolen')}' AS stolen;\n`
    await write(folder, 'hostile.sql', dumpOfShop(hostile))
    const line = 10 + ORDERS / 2 - 1
    for (const args of [
      ['import', 'new', 'hostile.sql'],
      ['import', 'shop', 'hostile.sql', '--replace'],
    ]) {
      expect(await run(...args)).toEqual({
        code: 1,
        stdout: '',
        stderr: expect.stringMatching(new RegExp(`^line ${line}: .*ATTACH.*\nWhat to do: nothing was imported`)),
      })
    }
    expect((await cluster.ask(0, { op: 'list' })).databases).not.toContain('new')
    expect(await run('export', 'shop', 'after.sqlite')).toMatchObject({ code: 0, stderr: '' })
    expect((await dumpOfFile(join(folder, 'after.sqlite'))) === expected).toBe(true)
  })
}
