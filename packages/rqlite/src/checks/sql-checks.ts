import { type DbClusterError, type ErrorCode, isDbClusterError } from '@dbcluster/protocol'
import type { RqliteResult } from '../client/types.js'
import { assertionSql } from '../internals/statement-error.js'
import type { Check } from './check.js'
import { expectValue } from './lab-replica.js'

/* Checks of how rqlited runs statements and reports their errors. */

/** Transactions, and the code that the text of their error must lead to. */
const FAILURES: readonly (readonly [ErrorCode, ...sql: string[]])[] = [
  ['SQLITE_CONSTRAINT_UNIQUE', `INSERT INTO t VALUES (2, '')`, `INSERT INTO t VALUES (1, '')`],
  ['SQLITE_CONSTRAINT_NOTNULL', 'CREATE TABLE u (a NOT NULL)', 'INSERT INTO u VALUES (NULL)'],
  ['SQLITE_CONSTRAINT_CHECK', 'CREATE TABLE u (a CHECK (a))', 'INSERT INTO u VALUES (0)'],
  ['SQLITE_CONSTRAINT_FOREIGNKEY', 'CREATE TABLE u (a REFERENCES t)', 'INSERT INTO u VALUES (9)'],
  [
    'SQLITE_CONSTRAINT_FOREIGNKEY',
    'CREATE TABLE u (a REFERENCES t DEFERRABLE INITIALLY DEFERRED)',
    'INSERT INTO u VALUES (9)',
  ],
  ['ASSERTION_FAILED', 'DELETE FROM t', assertionSql('0')],
]

export const errorTexts: Check = {
  name: 'error-texts',
  assumes: 'the texts of its errors are the known ones, and a failed transaction changes nothing',
  protectsData: true,
  async run(lab) {
    const one = await lab.founder()
    const { client } = one
    for (const [code, ...statements] of FAILURES) {
      const sent = statements.map((sql) => ({ sql }))
      await expectError(code, client.execute(sent, { transaction: true, returnsRows: true }))
    }
    await expectError(
      'SQL_NOT_A_READ',
      client.query([{ sql: 'DELETE FROM t' }]).then(({ results }) => results),
    )
    await one.expectRows('after failed transactions', [1])
    // The same text as of a full disk. The node must recognize it, because that replica lacks a write.
    const tooLarge = [{ sql: 'PRAGMA max_page_count = 1' }, { sql: 'INSERT INTO t VALUES (2, zeroblob(100000))' }]
    await expectError('SQLITE_FULL', client.execute(tooLarge))
    const alone = await lab.replica()
    await alone.start({ kind: 'warm' })
    await expectError(['NO_LEADER', 'DATABASE_UNAVAILABLE'], alone.client.execute([{ sql: 'DELETE FROM t' }]))
    return undefined
  },
}

const expectError = async (
  codes: ErrorCode | readonly ErrorCode[],
  request: Promise<readonly RqliteResult[]>,
): Promise<void> => {
  const error = await request.then(
    (results) => results.at(-1)?.error,
    (thrown: unknown): DbClusterError => {
      if (isDbClusterError(thrown)) return thrown
      throw thrown
    },
  )
  const expected = [codes].flat()
  if (error !== undefined && expected.includes(error.code)) return
  throw new Error(`expected ${expected.join(' or ')}, found ${error === undefined ? 'no error' : `"${error.message}"`}`)
}

export const values: Check = {
  name: 'values',
  assumes: 'values and statements arrive unchanged',
  protectsData: true,
  async run(lab) {
    const one = await lab.founder()
    const params = [2n ** 63n - 1n, 0.1, 'é"\u{1f600}', Uint8Array.of(0, 255)]
    const definition = 'CREATE TABLE v (i INTEGER, r REAL, t TEXT, b BLOB, d DEFAULT (random()))'
    await one.client.execute([{ sql: definition }, { sql: 'INSERT INTO v VALUES (?, ?, ?, unhex(?), 0)', params }])
    const [row] = (await one.client.query([{ sql: 'SELECT i, r, t, b FROM v' }])).results
    expectValue('a row', row?.error?.message ?? row?.rows, [params])
    expectValue('a definition', await one.column(`SELECT sql FROM sqlite_schema WHERE name = 'v'`), [definition])
    return undefined
  },
}

export const credentials: Check = {
  name: 'credentials',
  assumes: 'its HTTP port refuses a request without the credential of the database',
  protectsData: true,
  async run(lab) {
    const { assignment } = await lab.founder()
    for (const path of ['/status', '/db/backup', '/db/query?q=SELECT%201']) {
      const response = await fetch(`http://127.0.0.1:${assignment.httpPort}${path}`, { signal: lab.signal })
      await response.body?.cancel()
      expectValue(`the status of ${path}`, response.status, 401)
    }
    return undefined
  },
}

/** dbcluster writes calls of these into statements. */
const NEEDED_FUNCTIONS = ['json_extract', 'unhex']

/**
 * Functions of the tested builds that SQLite does not mark as deterministic. `@dbcluster/sql` replaces or refuses those whose value
 * can differ between replicas; the others belong to virtual tables.
 */
const KNOWN_VOLATILE: readonly RegExp[] = [
  /^(?:changes|current_(?:date|time|timestamp)|last_insert_rowid|random|randomblob|total_changes)$/,
  /^(?:fts3_tokenizer|load_extension|sqlite_(?:compileoption_get|compileoption_used|source_id|version))$/,
  /^(?:bm25|fts5|fts5_(?:get_locale|insttoken|locale|source_id)|highlight|match|matchinfo|offsets|optimize|snippet)$/,
  /^(?:geopoly_debug|rtreecheck|rtreedepth|rtreenode)$/,
]

/** SQLITE_DETERMINISTIC */
const DETERMINISTIC = 0x800

export const sqlFunctions: Check = {
  name: 'sql-functions',
  assumes: 'it has the SQL functions that dbcluster needs, and none that lets replicas differ',
  protectsData: true,
  async run(lab) {
    const one = await lab.founder()
    const all = await one.column('SELECT name FROM pragma_function_list')
    expectValue(
      'missing functions',
      NEEDED_FUNCTIONS.filter((name) => !all.includes(name)),
      [],
    )
    const volatile = await one.column(
      `SELECT DISTINCT name FROM pragma_function_list WHERE type = 's' AND NOT flags & ${DETERMINISTIC} ORDER BY name`,
    )
    const unknown = volatile.filter((name) => !KNOWN_VOLATILE.some((known) => known.test(String(name))))
    if (unknown.length === 0) return undefined
    return { warning: `replicas can differ after a write that calls one of these functions: ${unknown.join(', ')}` }
  },
}

/** Has the last of the fixes that `@dbcluster/sql` knows. */
const SAFE_SQLITE = '3.50.2'

export const sqliteVersion: Check = {
  name: 'sqlite-version',
  assumes: `it reports the version of its SQLite, which is ${SAFE_SQLITE} or newer`,
  protectsData: false,
  async run(lab) {
    const [version] = await (await lab.founder()).column('SELECT sqlite_version()')
    expectValue('the version of SQLite that -version reports', lab.binary.sqliteVersion, version)
    if (String(version).localeCompare(SAFE_SQLITE, 'en', { numeric: true }) >= 0) return undefined
    return {
      warning: `SQLite ${version} has memory faults that SQL can reach; nodes refuse such statements as far as they can see them`,
    }
  },
}
