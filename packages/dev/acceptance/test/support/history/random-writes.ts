import { type Database, isDbClusterError } from '@dbcluster/client'
import { type Chance, pick } from '../chance.js'

/** The tables that {@link RandomWrites} needs. */
export const SCHEMA = [
  `CREATE TABLE owners (id INTEGER PRIMARY KEY, credit INTEGER NOT NULL DEFAULT 50 CHECK (credit >= 0),
    token DEFAULT (lower(hex(randomblob(8)))), since DEFAULT CURRENT_TIMESTAMP)`,
  `CREATE TABLE items (id INTEGER PRIMARY KEY AUTOINCREMENT, owner NOT NULL REFERENCES owners ON DELETE CASCADE,
    content BLOB, luck DEFAULT (random()))`,
  'CREATE TABLE loans (owner REFERENCES owners DEFERRABLE INITIALLY DEFERRED, amount REAL)',
  "CREATE TABLE audit (what, at DEFAULT (strftime('%Y-%m-%d %H:%M:%f', 'now')))",
  "CREATE TRIGGER removed AFTER DELETE ON items BEGIN INSERT INTO audit (what) VALUES ('item ' || old.id); END",
  "CREATE TRIGGER capped BEFORE INSERT ON loans WHEN new.amount > 10 BEGIN SELECT RAISE(ABORT, 'too much'); END",
  'INSERT INTO owners (id) VALUES (1), (2), (3), (4), (5), (6)',
]

/** Few enough that keys collide, and many enough that some parents are missing. */
const OWNERS = 16

/** An open transaction needs the leader's node, and would wait a minute for one that was killed. */
const STEP = { timeoutMs: 3_000 }

interface Statement {
  readonly sql: string
  readonly args?: readonly (number | bigint | string | Uint8Array | null)[]
}

/** Sends writes of all kinds, of which many fail. */
export class RandomWrites {
  /** How often requests ended with `ok`, and with each error code. */
  readonly outcomes: Record<string, number> = {}
  readonly #chance: Chance

  constructor(chance: Chance) {
    this.#chance = chance
  }

  /** Sends some requests at once, so that they may share an entry of the log. Resolves when all have ended. */
  async send(db: Database): Promise<void> {
    const requests = Array.from({ length: this.#chance.integer(1, 5) }, async () => {
      const outcome = await this.#request(db).then(
        () => 'ok',
        (error: unknown) => (isDbClusterError(error) ? error.code : Promise.reject(error)),
      )
      this.outcomes[outcome] = (this.outcomes[outcome] ?? 0) + 1
    })
    await Promise.all(requests)
  }

  /** All choices are made before the first response, so that timing does not change what a seed gives. */
  #request(db: Database): Promise<unknown> {
    const chance = this.#chance
    const { sql, args } = this.#statement()
    const some = Array.from({ length: chance.integer(2, 4) }, () => this.#statement())
    const inSteps = (): Promise<unknown> =>
      db.transaction(async (transaction) => {
        for (const one of some) await transaction.execute(one.sql, one.args, STEP).catch(() => undefined)
      })
    if (chance.happens(0.02)) return db.execute('VACUUM')
    if (chance.happens(0.5)) return db.execute(sql, args)
    return pick(chance, [() => db.batch(some), () => db.transaction(some), inSteps])()
  }

  #statement(): Statement {
    return this.#chance.happens(0.2) ? { sql: this.#schemaChange() } : this.#rowChange()
  }

  #rowChange(): Statement {
    const chance = this.#chance
    const owner = (): number => chance.integer(1, OWNERS)
    const blob = Uint8Array.from({ length: pick(chance, [0, 7, 300, 5_000]) }, () => chance.integer(0, 255))
    const onConflict = pick(chance, ['ABORT', 'FAIL', 'IGNORE', 'REPLACE', 'ROLLBACK'])
    const value = pick(chance, [null, 2n ** 62n + 1n, 0.1, "it's */ ; -- ü 🙂"])
    return pick<Statement>(chance, [
      { sql: `INSERT OR ${onConflict} INTO owners (id) VALUES (?), (?)`, args: [owner(), owner()] },
      { sql: 'INSERT INTO owners (id) VALUES (?) ON CONFLICT DO UPDATE SET credit = credit + 9', args: [owner()] },
      { sql: `UPDATE OR ${onConflict} owners SET credit = credit - 30 WHERE id >= ?`, args: [owner()] },
      { sql: 'DELETE FROM owners WHERE id IN (?, ?)', args: [owner(), owner()] },
      { sql: 'INSERT INTO items (owner, content) VALUES (?, ?) RETURNING id', args: [owner(), blob] },
      { sql: 'INSERT INTO items (owner, content) SELECT id, randomblob(20) FROM owners LIMIT 3' },
      { sql: "UPDATE items SET luck = random(), content = julianday('now') WHERE owner = ?", args: [owner()] },
      { sql: 'DELETE FROM items WHERE id IN (SELECT id FROM items ORDER BY random() LIMIT 2)' },
      { sql: 'INSERT INTO loans VALUES (?, ?)', args: [owner(), chance.integer(1, 100) / 7] },
      { sql: 'DELETE FROM loans WHERE owner <= ?', args: [owner()] },
      { sql: 'INSERT INTO audit (what) VALUES (?)', args: [value] },
      { sql: `INSERT INTO extra${chance.integer(1, 2)} (a) VALUES (?)`, args: [chance.integer(1, 1_000)] },
    ])
  }

  #schemaChange(): string {
    const chance = this.#chance
    const [table, column] = [`extra${chance.integer(1, 2)}`, `c${chance.integer(1, 2)}`]
    return pick(chance, [
      `CREATE TABLE ${table} (a, b DEFAULT (unixepoch()), twice AS (a * 2))`,
      `CREATE TABLE ${table} (a PRIMARY KEY, b DEFAULT (randomblob(4))) WITHOUT ROWID`,
      `DROP TABLE ${table}`,
      'ALTER TABLE extra1 RENAME TO extra2',
      `ALTER TABLE items ADD COLUMN ${column} DEFAULT ${chance.integer(1, 99)}`,
      `ALTER TABLE items DROP COLUMN ${column}`,
      `CREATE UNIQUE INDEX ${table}_a ON ${table} (a)`,
      "CREATE TRIGGER paid AFTER UPDATE ON owners BEGIN INSERT INTO audit (what) VALUES (new.credit || time('now')); END",
      'DROP TRIGGER paid',
      `PRAGMA user_version = ${chance.integer(1, 99)}`,
    ])
  }
}
