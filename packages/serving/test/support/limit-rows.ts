import { LIMITS } from '@dbcluster/protocol'
import { significantTokens } from '@dbcluster/sql'

/** A path and a body. */
export type Request = readonly [path: string, body: string]

/** A request of any size up to a limit, and beyond it. */
export interface Row {
  readonly limit: number
  /** Definitions that exist before the request. @default the table `t (a)` */
  schema?(size: number): readonly string[]
  /** SQL that then goes straight to rqlited. */
  stored?(size: number): readonly string[]
  /** Requests of libSQL that come first. Each later request gets the baton for the text `BATON`. */
  opening?(size: number): readonly Request[]
  request(size: number): Request
  /** The error up to the limit, if the request is invalid. */
  readonly within?: string
  /** The error at a tenth of the limit. @default that of `within` */
  readonly early?: string
  /** The error past the limit. Without one, the size has no limit of its own. */
  readonly past?: string
  /** Whether each statement gets an error of its own. That takes as long as running them. */
  readonly failsEach?: boolean
  /** Whether the request and its result also travel between nodes. */
  readonly isRemote?: boolean
}

const times = <T>(count: number, make: (at: number) => T): T[] => Array.from({ length: count }, (_, at) => make(at))
const api = (name: string, fields: object): Request => [
  `/v1/database/${name}`,
  JSON.stringify({ database: 'users', ...fields }),
]
const exec = (sql: string, args?: unknown): Request => api('exec', { sql, args })
const transaction = (queries: readonly unknown[]): Request => api('transaction', { queries })
/** Fills a statement up to a length. */
const padded = (head: string, part: string, tail: string, size: number): string =>
  (head + part.repeat((size - head.length - tail.length) / part.length) + tail).padStart(size)
const table = (at: number): string => `CREATE TABLE t${at} (id INTEGER PRIMARY KEY, a)`
const child = (at: number): string =>
  `CREATE TABLE t${at} (id INTEGER PRIMARY KEY, up REFERENCES t${Math.max(0, at - 1)} ON DELETE CASCADE)`
const views = (chars: number): string[] =>
  times(Math.ceil(chars / 2 ** 19), (at) => {
    const head = `CREATE VIEW v${at} AS SELECT '`
    return `${head.padEnd(Math.max(head.length, Math.min(2 ** 19, chars - at * 2 ** 19) - 1), 'x')}'`
  })
/** Two tables, and triggers for the rest. SQLite itself takes a minute for 10,000 CREATE statements. */
const withTriggers = (objects: number): string[] => [
  'CREATE TABLE t (a)',
  'PRAGMA writable_schema = ON',
  `WITH n(i) AS (VALUES (3) UNION ALL SELECT i + 1 FROM n WHERE i < ${objects}) INSERT INTO sqlite_schema
    SELECT 'trigger', 'g' || i, 't', 0, 'CREATE TRIGGER g' || i || ' AFTER INSERT ON t BEGIN DELETE FROM u; END' FROM n`,
  'PRAGMA writable_schema = RESET',
  'CREATE TABLE u (a)',
]
const COUNT = 'WITH n(i) AS (VALUES (1) UNION ALL SELECT i + 1 FROM n WHERE i < ?) SELECT i FROM n'

const listOf = (items: readonly string[]): string => `DELETE FROM t WHERE a IN (${items})`
/** Statements with so many arguments together. */
const spread = <T>(count: number, each: number, make: (length: number, at: number) => T): T[] =>
  times(Math.ceil(count / each), (at) => make(Math.min(each, count - at * each), at))
const positional = (length: number, value: unknown) => ({
  sql: listOf(Array(length).fill('?')),
  args: Array(length).fill(value),
})
const named = (length: number) => ({
  sql: listOf(times(length, (at) => `:a${at}`)),
  args: Object.fromEntries(times(length, (at) => [`a${at}`, at])),
})
/** Writes a number as `JSON.stringify` would not. */
const withNumber = (digits: string, [path, body]: Request): Request => [path, body.replaceAll('"number"', digits)]

const libsql = (name: string, body: object): Request => [`/db/users/${name}`, JSON.stringify(body)]
const pipeline = (...requests: readonly object[]): Request =>
  libsql('v3/pipeline', { requests: [...requests, { type: 'close' }] })
const onStream = (...requests: readonly object[]): Request => libsql('v3/pipeline', { baton: 'BATON', requests })
const execute = (sql: string, args?: readonly unknown[]) => ({ type: 'execute', stmt: { sql, args } })
const integer = (value: number) => ({ type: 'integer', value: String(value) })
const insert = (at: number) => ({ sql: 'INSERT INTO t VALUES (?)', args: [integer(at)] })
const batch = (statements: readonly object[]) => ({
  type: 'batch',
  batch: { steps: statements.map((stmt) => ({ stmt })) },
})
/** A transaction as libSQL's clients send it: each step runs if the one before has succeeded. */
const chain = (statements: readonly object[]) => {
  const all = [{ sql: 'BEGIN IMMEDIATE' }, ...statements, { sql: 'COMMIT' }]
  const steps = all.map((stmt, at) => ({ stmt, condition: at === 0 ? null : { type: 'ok', step: at - 1 } }))
  const rollback = { stmt: { sql: 'ROLLBACK' }, condition: { type: 'not', cond: { type: 'ok', step: all.length - 1 } } }
  return { type: 'batch', batch: { steps: [...steps, rollback] } }
}
/** A read of rows with 20 small values, each of which counts as 9 bytes. */
const wide = (bytes: number): string =>
  COUNT.replace('?', `${Math.ceil(bytes / 180)}`).replace('SELECT i FROM', `SELECT ${Array(20).fill('1')} FROM`)
/** A read of rows with 100 values of one digit. */
const tiny = (rows: number): string =>
  COUNT.replace('?', `${rows}`).replace('SELECT i FROM', `SELECT ${Array(100).fill('1')} FROM`)
/** Each operator is a level. SQLite folds an AND with 0, and so accepts more than its own 1,000. */
const nested = (depth: number): string => `DELETE FROM t WHERE 0${' AND 0'.repeat(depth - 3)}`

/** A statement with about so many tokens. Past the limit it has a part more, and otherwise none too many. */
const ofTokens = (size: number, head: string, part: string, tail: string): string => {
  const [own, each] = [significantTokens(head + tail).length, significantTokens(part).length]
  return head + part.repeat((size > LIMITS.sqlTokens ? Math.ceil : Math.floor)((size - own) / each)) + tail
}
const rowsOf = (size: number, row: string, tail = ''): string =>
  ofTokens(size, 'INSERT INTO t (a) VALUES ', `(${row}),`, `(1)${tail}`)
const WITH_DEFAULT = { schema: () => ['CREATE TABLE t (a, b DEFAULT CURRENT_TIMESTAMP)'] }

const TOKENS = { limit: LIMITS.sqlTokens, past: 'SQL_TOO_LARGE' }
const ARGUMENTS = { limit: LIMITS.argumentsPerRequest, past: 'REQUEST_TOO_LARGE' }
/** The request that closes the stream counts too. */
const STEPS = { limit: LIMITS.libsqlSteps - 1, past: 'REQUEST_TOO_LARGE' }
/** Whole rows of {@link wide}. A single query counts the shorter JSON of such values, and so is not at its limit yet. */
const WIDE_BYTES = LIMITS.resultBytes - (LIMITS.resultBytes % 180)
const RESULT = { limit: LIMITS.resultBytes, past: 'RESULT_TOO_LARGE' }
/** Rows of {@link tiny}. */
const TINY = { limit: LIMITS.resultValues / 100, past: 'RESULT_TOO_LARGE' }
const BODY = { limit: LIMITS.requestBytes - 200, past: 'REQUEST_TOO_LARGE' }
const STATEMENTS = { limit: LIMITS.statementsPerRequest, past: 'REQUEST_TOO_LARGE' }
const TEXT = { limit: LIMITS.sqlBytes, past: 'SQL_TOO_LARGE' }
const PARAMETERS = { limit: LIMITS.parameters, past: 'SQL_TOO_LARGE' }
const INVALID = { within: 'INVALID_REQUEST', past: 'INVALID_REQUEST' }
/** A body has up to 200 bytes beside its data. */
const bodyBytes = (size: number): number => (size > BODY.limit ? size + 200 : size)

export const ROWS: Readonly<Record<string, Row>> = {
  'a body with one text': {
    ...BODY,
    request: (size) => exec('INSERT INTO t VALUES (?)', ['x'.repeat(bodyBytes(size))]),
  },
  'a body with one text, from another node': {
    ...BODY,
    isRemote: true,
    request: (size) => exec('INSERT INTO t VALUES (?)', ['x'.repeat(bodyBytes(size))]),
  },
  'numbers where queries belong': {
    limit: 300_000,
    within: 'INVALID_REQUEST',
    past: 'REQUEST_TOO_LARGE',
    request: (size) => transaction(Array(size).fill(1)),
  },
  'unknown fields': {
    limit: 65_535,
    within: 'INVALID_REQUEST',
    past: 'REQUEST_TOO_LARGE',
    request: (size) => api('exec', Object.fromEntries(times(size, (at) => [`f${at}`, 1]))),
  },
  'statements with arguments': {
    ...STATEMENTS,
    request: (size) => transaction(times(size, (at) => ({ sql: 'INSERT INTO t VALUES (?)', args: [at] }))),
  },
  'statements that all differ': {
    ...STATEMENTS,
    request: (size) => api('batch', { queries: times(size, (at) => `INSERT INTO t VALUES (${at})`) }),
  },
  'statements of an open transaction': {
    ...STATEMENTS,
    request: (size) =>
      api('interact', { queries: times(size, () => positional(5, 1)), immediate: true, end: 'commit' }),
  },
  'statements with params for args': {
    ...STATEMENTS,
    ...INVALID,
    request: (size) => api('batch', { queries: times(size, (at) => ({ sql: 'SELECT ?', params: [at] })) }),
  },
  'statements of which the last has a syntax error': {
    ...STATEMENTS,
    within: 'SQL_ERROR',
    request: (size) => transaction(times(size, (at) => (at === size - 1 ? 'DELETE' : `DELETE FROM t WHERE a = ${at}`))),
  },
  'a statement with one long literal': {
    ...TEXT,
    request: (size) => exec(padded("INSERT INTO t VALUES ('", 'x', "')", size)),
  },
  'a statement with many rows': {
    ...TEXT,
    request: (size) => exec(padded('INSERT INTO t VALUES ', "('some words of a row'),", '(1)', size)),
  },
  'a statement with a quote that never ends': {
    ...TEXT,
    within: 'SQL_ERROR',
    request: (size) => exec(padded("INSERT INTO t VALUES ('", 'x', ')', size)),
  },
  'tokens of a list': { ...TOKENS, request: (size) => exec(ofTokens(size, 'DELETE FROM t WHERE a IN (', '1,', '1)')) },
  'tokens of a list in a read': {
    ...TOKENS,
    request: (size) => api('query', { sql: ofTokens(size, "SELECT a || '' FROM t WHERE a IN (", '1,', '1)') }),
  },
  'tokens of sums': { ...TOKENS, request: (size) => exec(rowsOf(size, '1+1')) },
  'tokens of calls that rqlited lacks': {
    ...TOKENS,
    early: 'ok',
    within: 'SQL_TOO_LARGE',
    request: (size) => exec(rowsOf(size, 'floor(1)')),
  },
  'tokens of times, in an open transaction': {
    ...TOKENS,
    request: (size) => api('interact', { queries: [rowsOf(size, "date('now')")], immediate: true, end: 'commit' }),
  },
  'tokens of a view': {
    schema: () => [],
    ...TOKENS,
    request: (size) => exec(ofTokens(size, 'CREATE VIEW v AS SELECT 1 IN (', '1,', '1)')),
  },
  'tokens with a syntax error at the end': {
    ...TOKENS,
    within: 'SQL_ERROR',
    request: (size) => exec(rowsOf(size, '1+1', ' x')),
  },
  'libSQL: tokens of random values': { ...TOKENS, request: (size) => pipeline(execute(rowsOf(size, 'randomblob(1)'))) },
  'parameters of rows that omit a default time': {
    ...PARAMETERS,
    ...WITH_DEFAULT,
    request: (size) => exec(`INSERT INTO t (a) VALUES ${Array(size).fill('(?)')} RETURNING b`, times(size, Number)),
  },
  parameters: {
    ...PARAMETERS,
    request: (size) => exec(`DELETE FROM t WHERE a IN (${Array(size).fill('?')})`, times(size, Number)),
  },
  'parameters of which the last is no value': {
    ...PARAMETERS,
    within: 'INVALID_VALUE',
    request: (size) => exec(`DELETE FROM t WHERE a IN (${Array(size).fill('?')})`, [...times(size - 1, Number), {}]),
  },
  'arguments of many statements, from another node': {
    ...ARGUMENTS,
    isRemote: true,
    request: (size) => transaction(spread(size, 25, (length) => positional(length, 1))),
  },
  'arguments with names': { ...ARGUMENTS, request: (size) => transaction(spread(size, 25, named)) },
  'arguments that are whole REALs': {
    ...ARGUMENTS,
    request: (size) => withNumber('0.0', transaction(spread(size, 200, (length) => positional(length, 'number')))),
  },
  'arguments that are long integers': {
    ...ARGUMENTS,
    request: (size) =>
      withNumber('9007199254740993', transaction(spread(size, 200, (length) => positional(length, 'number')))),
  },
  'a body full of whole REALs': {
    limit: 2_000_000,
    early: 'SQL_ERROR',
    within: 'REQUEST_TOO_LARGE',
    request: (size) =>
      withNumber(
        '0.0',
        transaction(spread(size, 20_000, (length) => ({ sql: 'x', args: Array(length).fill('number') }))),
      ),
  },
  'a body full of long integers where none belong': {
    limit: 300_000,
    early: 'INVALID_REQUEST',
    within: 'INVALID_VALUE',
    request: (size) =>
      withNumber('9007199254740993', transaction(spread(size, 20_000, (length) => Array(length).fill('number')))),
  },
  'a body full of statements': {
    limit: 8_000_000,
    request: (size) =>
      transaction(
        times(size / 800, (at) => padded('INSERT INTO t VALUES ', "('some words of a row'),", `(${at})`, 790)),
      ),
  },
  'the depth of a statement': { limit: 1_200, past: 'SQL_TOO_LARGE', request: (size) => exec(nested(size)) },
  'a result with long texts': {
    ...RESULT,
    request: (size) =>
      api('query', {
        sql: COUNT.replace('SELECT i FROM', "SELECT printf('%.*c', (?2 + i - 1) / 16 - 9, 'x') FROM"),
        args: [16, size > RESULT.limit ? size + 200 : size],
      }),
  },
  'a result with many values': { limit: WIDE_BYTES, request: (size) => api('query', { sql: wide(size) }) },
  'a result with the shortest values': { ...TINY, request: (size) => api('query', { sql: tiny(size) }) },
  'libSQL: a result with the shortest values': { ...TINY, request: (size) => pipeline(execute(tiny(size))) },
  'a result with many values, from another node': {
    ...RESULT,
    limit: WIDE_BYTES,
    isRemote: true,
    request: (size) => api('batch', { queries: [wide(size)] }),
  },
  'libSQL: a result with many values': {
    limit: WIDE_BYTES,
    request: (size) => pipeline(execute(wide(size))),
  },
  'libSQL: rows of a cursor': {
    limit: LIMITS.resultRows,
    past: 'RESULT_TOO_LARGE',
    request: (size) => libsql('v3/cursor', batch([{ sql: COUNT, args: [integer(size)] }])),
  },
  'libSQL: a body with one text': {
    ...BODY,
    request: (size) =>
      pipeline(execute('INSERT INTO t VALUES (?)', [{ type: 'text', value: 'x'.repeat(bodyBytes(size)) }])),
  },
  'libSQL: a statement with many rows': {
    ...TEXT,
    request: (size) => pipeline(execute(padded('INSERT INTO t VALUES ', "('some words of a row'),", '(1)', size))),
  },
  'libSQL: the commit of a transaction with the most texts': {
    limit: LIMITS.requestMaxBytes - 1_000,
    opening: (size) => [
      libsql('v3/pipeline', { requests: [execute('BEGIN IMMEDIATE')] }),
      ...times(4, () => onStream(execute('INSERT INTO t VALUES (?)', [{ type: 'text', value: 'x'.repeat(size / 4) }]))),
    ],
    request: () => onStream(execute('COMMIT'), { type: 'close' }),
  },
  'libSQL: steps of a transaction': { ...STATEMENTS, request: (size) => pipeline(chain(times(size, insert))) },
  'libSQL: steps that all differ': {
    ...STATEMENTS,
    request: (size) => pipeline(batch(times(size, (at) => ({ sql: `INSERT INTO t VALUES (${at})` })))),
  },
  'libSQL: steps with a syntax error': {
    ...STEPS,
    within: 'SQL_PARSE_ERROR',
    failsEach: true,
    request: (size) => pipeline(batch(times(size, () => ({ sql: 'x' })))),
  },
  'libSQL: steps that begin and commit': {
    ...STEPS,
    request: (size) => pipeline(batch(times(size, (at) => ({ sql: at % 2 === 0 ? 'BEGIN' : 'COMMIT' })))),
  },
  'libSQL: steps that a node refuses': {
    limit: LIMITS.statementsPerRequest,
    within: 'SQL_INPUT_ERROR',
    failsEach: true,
    request: (size) => pipeline(batch(times(size, () => ({ sql: 'SELECT ?' })))),
  },
  'libSQL: steps that repeat a stored text': {
    limit: 10_000,
    within: 'REQUEST_TOO_LARGE',
    request: (size) =>
      pipeline(
        { type: 'store_sql', sql_id: 1, sql: padded("SELECT '", 'x', "'", LIMITS.sqlBytes) },
        batch(Array(size).fill({ sql_id: 1 })),
      ),
  },
  'a result with a long name': {
    limit: 100_000,
    within: 'RESULT_TOO_LARGE',
    request: (size) =>
      api('batch', {
        queries: [{ sql: COUNT.replace('SELECT i FROM', `SELECT i ${'x'.repeat(10_000)} FROM`), args: [size] }],
      }),
  },
  'libSQL: requests that fail': {
    ...STEPS,
    within: 'SQL_PARSE_ERROR',
    failsEach: true,
    request: (size) => pipeline(...times(size, () => execute('x'))),
  },
  'libSQL: a sequence': {
    ...STATEMENTS,
    request: (size) =>
      pipeline({ type: 'sequence', sql: times(size, (at) => `INSERT INTO t VALUES (${at});`).join('') }),
  },
  'libSQL: a body with one sequence': {
    limit: 500_000,
    within: 'REQUEST_TOO_LARGE',
    request: (size) => pipeline({ type: 'sequence', sql: 'DELETE FROM t;'.repeat(size) }),
  },
  'libSQL: arguments of many steps': {
    ...ARGUMENTS,
    request: (size) => pipeline(chain(spread(size, 25, (length) => positional(length, { type: 'null' })))),
  },
  'libSQL: parameters of which the last is no value': {
    limit: LIMITS.parameters,
    within: 'INVALID_REQUEST',
    request: (size) =>
      pipeline(execute(listOf(Array(size).fill('?')), [...times(size - 1, integer), { type: 'text' }])),
  },
  'rows of a result': {
    limit: LIMITS.resultRows,
    past: 'RESULT_TOO_LARGE',
    request: (size) => api('query', { sql: COUNT, args: [size] }),
  },
  'a table that fills the objects of a schema': {
    limit: LIMITS.schemaObjects,
    past: 'SQL_TOO_LARGE',
    stored: (size) => withTriggers(size - 1),
    request: () => exec(table(0)),
  },
  'a transaction that creates tables': {
    limit: 4_000,
    schema: () => [],
    request: (size) => transaction(times(size, table)),
  },
  'a view that fills the characters of a schema': {
    limit: LIMITS.schemaChars,
    past: 'SQL_TOO_LARGE',
    schema: (size) => views(size).slice(0, -1),
    request: (size) => exec(views(size).at(-1) as string),
  },
  'an insert beside a default that repeats "initially"': {
    limit: LIMITS.sqlBytes,
    schema: (size) => [padded("CREATE TABLE t (a, b DEFAULT '", 'initially ', "')", size)],
    request: () => exec('INSERT INTO t (a) VALUES (1)'),
  },
  'an insert above a chain of cascades, beside a random trigger': {
    limit: 1_500,
    schema: (size) => [
      ...times(size, child),
      'CREATE TABLE log (a)',
      'CREATE TRIGGER draw AFTER INSERT ON log BEGIN UPDATE log SET a = random(); END',
    ],
    request: () => exec('INSERT INTO t0 VALUES (1, NULL)'),
  },
  'an UPDATE of generated columns that double each other': {
    limit: 130,
    within: 'SQL_TOO_LARGE',
    schema: () => [`CREATE TABLE t (g0, ${times(16, (at) => `g${at + 1} AS (g${at} + g${at})`)})`],
    request: (size) => exec(`UPDATE t SET g0 = ${Array(size).fill('g16').join('+')}`),
  },
}
