import { expect, test } from '@jest/globals'
import { DatabaseSync } from '@photostructure/sqlite'
import { deterministicStatement } from '../../src/determinism/make-deterministic.js'
import {
  bind,
  createSqlPlanner,
  originalDefinition,
  redefine,
  refusingSqliteFaults,
  setClock,
  withOriginalTexts,
  withoutHiddenTable,
} from '../../src/index.js'
import { KEYWORDS } from '../../src/syntax/grammar.js'
import { dialectOf, openReader } from '../dialect/reader.js'
import { createRandom, type Random } from '../support/generate/random.js'
import { schemaOf } from '../support/replica.js'
import { asSent } from '../support/sqlite.js'

/** To see a failure again: DBCLUSTER_TEST_SEED=... as it was printed. */
const seed = Number(process.env.DBCLUSTER_TEST_SEED ?? 1)

/** What the checks and rewrites look for, beside SQLite's keywords and functions. */
const OWN_WORDS =
  `edit eval symlink readfile writefile load_extension fsdir zipfile realpath uuid now subsec new old excluded
  true false strict stored sql dflt_value compress locale main temp expressions within dbcluster journal_size_limit application_id
  foreign_keys table_list json_each regexp generate_series vector vector32 vector_top_k pragma_notes pragma_database_list
  pragma_application_id sqlite_master sqlite_dbpage`.split(/\s+/)

const WORDS = [
  ...new Set([
    ...OWN_WORDS,
    ...[...KEYWORDS.keys()].map((keyword) => keyword.toLowerCase()),
    ...openReader()("SELECT name FROM pragma_function_list WHERE name GLOB '[a-z]*'").map(([name]) => String(name)),
  ]),
]

/**
 * `$` is the word as a name, and `#` as the name of a table, a view or a common table. `@` is the word as a text. `%` is a name
 * that stands alone in an expression, where a bare CURRENT_TIME is the time. Most statements also
 * have what is really rewritten: a default with the time, a computed rowid, `floor()`, a random value.
 */
const SCRIPTS = [
  [
    "CREATE TABLE # (id INTEGER PRIMARY KEY, $ DEFAULT @, at DEFAULT CURRENT_TIMESTAMP, CONSTRAINT $ CHECK (% <> 'x'))",
    'CREATE TABLE child (id INTEGER PRIMARY KEY, $ $ REFERENCES # (id) ON DELETE CASCADE, twice AS (floor(id) * 2))',
    'CREATE UNIQUE INDEX by_word ON # (%, id)',
    "CREATE TRIGGER $ AFTER UPDATE OF $ ON # BEGIN INSERT INTO child (id, $) VALUES (new.id + 10, new.id); INSERT INTO # ($) VALUES (@ || '!'); END",
    'INSERT INTO main.# ($) VALUES (@), (@ || 1) RETURNING id, #.$',
    'INSERT INTO # AS $ (id, $) SELECT 1 + 1 $, @ || 1 WHERE 1 ON CONFLICT (%, id) DO UPDATE SET $ = excluded.$ || 2',
    'INSERT INTO # DEFAULT VALUES',
    'UPDATE # SET $ = ceil(id) || @, at = CURRENT_DATE WHERE id = 1 AND random() NOTNULL',
    'UPDATE # SET ($, id) = (#.$ || 3, id + 20) WHERE id = 2',
    'ALTER TABLE child RENAME COLUMN $ TO renamed',
    'ALTER TABLE child ADD COLUMN $ DEFAULT @',
    'DELETE FROM # WHERE #.$ IN (SELECT $.$ FROM # AS $ JOIN # other USING ($)) AND id = 4',
    'SELECT id, #.$, at NOTNULL FROM # ORDER BY id',
    'SELECT * FROM child',
    'SELECT name, type, dflt_value || 0 FROM pragma_table_xinfo(@)',
    "SELECT sql || '' FROM sqlite_master ORDER BY name, type",
  ],
  [
    'CREATE TABLE t (id INTEGER PRIMARY KEY, v DEFAULT @ NOT NULL, at DEFAULT (unixepoch()))',
    'WITH # ($) AS (SELECT floor(2.5)) INSERT INTO t (id) SELECT #.$ FROM #',
    'REPLACE INTO t (id, v) VALUES (3, NULL) RETURNING v $',
    'CREATE VIEW # ($) AS SELECT floor(id) $ FROM t WHERE date(at) ISNULL OR v = @',
    'CREATE TABLE copy AS SELECT 1 $, sum(id) OVER $ AS s FROM t $ WHERE v IN (@) AND id IN # WINDOW $ AS (ORDER BY id)',
    'CREATE INDEX $ ON t (v COLLATE nocase) WHERE v <> @',
    'SELECT * FROM copy, # AS other',
    'DROP VIEW #',
    'ALTER TABLE t RENAME TO #',
    "SELECT name FROM pragma_table_info(@) UNION ALL SELECT name FROM pragma_table_info('copy')",
  ],
]

/** No table can have these prefixes. A table named json_each would hide a function that the rewrites use. */
const RESERVED = /^(?:pragma_|sqlite_|json_each$)/

const SPELLINGS = [
  (word: string) => `"${word}"`,
  (word: string) => `[${word}]`,
  (word: string) => `\`${word.toUpperCase()}\``,
]

/** A statement with the word in its places, and in a comment before some of them. */
const filled = (template: string, word: string, name: string, random: Random): string =>
  template.replace(/[$%#@]/g, (place) => {
    const comment = random.once(8) ? random.pick([`/* ${word}() */`, `-- ${word}(\n`]) : ''
    if (place === '#' && RESERVED.test(word)) return `${comment}other_name`
    if (place === '%' && name.startsWith('current_')) return `${comment}"${name}"`
    return comment + (place === '@' ? `'${word}'` : name)
  })

type Rows = (sql: string, params?: readonly unknown[]) => unknown[][]

const open = (): { readonly rows: Rows; readonly close: () => void } => {
  const database = new DatabaseSync(':memory:', { returnArrays: true, enableDoubleQuotedStringLiterals: true })
  const rows: Rows = (sql, params = []) =>
    Array.from(database.prepare(sql).all(...(params as never[])) as unknown as unknown[][], (row) => Array.from(row))
  return { rows, close: () => database.close() }
}

const planner = refusingSqliteFaults(createSqlPlanner(), () => undefined)
const dialect = dialectOf()

/** As a node runs a statement of a transaction on the oldest rqlited. */
const runAsNode = (rows: Rows, sql: string): unknown[][] => {
  const schema = schemaOf({ rows })
  const context = { nowMs: 1e12, randomBytes: (count: number) => new Uint8Array(count), schema, randomRows: 16 }
  const made = dialect.rewriteAndFix({ plan: planner.plan(sql) }, schema, ({ plan, args }) =>
    deterministicStatement(plan, args, context),
  )
  const plan = withOriginalTexts(withoutHiddenTable(made.plan), schema.definitions?.map((one) => one.sql) ?? [])
  const { after } = redefine(schema, plan)
  const bound = bind(plan, made.args)
  rows(setClock(context.nowMs))
  const result = rows(bound.sql, asSent(bound.params))
  for (const statement of after) rows(statement)
  return result
}

const outcome = (run: () => unknown): unknown => {
  try {
    return run()
  } catch (error) {
    if (error instanceof TypeError || error instanceof RangeError) throw error
    return `fails: ${(error as Error).message}`
  }
}

/** @returns how many statements SQLite has run */
const compare = (statements: readonly string[]): number => {
  const [sqlite, node] = [open(), open()]
  const definitions = 'SELECT sql FROM sqlite_schema WHERE sql NOTNULL ORDER BY name, type'
  const done = statements.filter((sql) => {
    const expected = outcome(() => sqlite.rows(sql))
    // A bare keyword may make another statement of it, which SQLite refuses for a reason that a node finds later or not at all.
    if (typeof expected === 'string') return false
    expect({ sql, rows: outcome(() => runAsNode(node.rows, sql)) }).toEqual({ sql, rows: expected })
    return true
  })
  expect(node.rows(definitions).flat().map(String).map(originalDefinition)).toEqual(sqlite.rows(definitions).flat())
  sqlite.close()
  node.close()
  return done.length
}

/** Puts special words into every position of a name, a text and a comment. SQLite is the judge. @param count default: all words */
export const describeSpecialWords = (count = WORDS.length): void => {
  test(`${count} special words are names and texts as they are to SQLite (DBCLUSTER_TEST_SEED=${seed})`, () => {
    const random = createRandom(seed)
    const words = count < WORDS.length ? Array.from({ length: count }, () => random.pick(WORDS)) : WORDS
    for (const word of words) {
      for (const script of SCRIPTS) {
        const withName = (name: string): number => compare(script.map((sql) => filled(sql, word, name, random)))
        withName(word)
        // Scripts that SQLite refuses prove little.
        expect([word, withName(random.pick(SPELLINGS)(word)) > script.length / 2]).toEqual([word, true])
      }
    }
  }, 600_000)
}
