import { readFileSync } from 'node:fs'
import { InlineReads } from '../../src/inline/inline-reads.js'
import { ReadScheduler } from '../../src/process/read-scheduler.js'
import { WrittenFile } from './written-file.js'

const range = <T>(count: number, of: (at: number) => T): T[] => Array.from({ length: count }, (_, at) => of(at))
const nested = (count: number, wrap: (inner: string, at: number) => string, core: string): string =>
  range(count, (at) => at).reduce(wrap, core)
const numbers = (count: number): string =>
  `WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT ${count})`

const TABLES = `CREATE TABLE many (id INTEGER PRIMARY KEY, text); INSERT INTO many ${numbers(100_000)} SELECT i, hex(i * 7919 % 100003) FROM n;
  CREATE TABLE long (text, part, json, deep);
  INSERT INTO long ${numbers(40)} SELECT printf('%.*c', 25000, 'a'), printf('%.*c', 12000, 'a') || 'b',
    '[' || replace(printf('%.*c', 12000, 'a'), 'a', '1,') || '1]', printf('%.*c%.*c', 999, '[', 999, ']') FROM n;
  CREATE TABLE huge (blob, after); INSERT INTO huge VALUES (zeroblob(30000000), 77);
  CREATE TABLE wide (${range(450, (at) => `c${at}`)})`

/** Reads that would hold a thread for long. Each has a query, and perhaps definitions of its own. */
export const COSTLY_READS: Readonly<Record<string, readonly [sql: string, schema?: string]>> = {
  'an endless loop': ['WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT count(*) FROM n'],
  'a cross join': ['SELECT count(*) FROM many, many AS other'],
  'a sort': ['SELECT id FROM many ORDER BY text LIMIT 1 OFFSET 90000'],
  'a window': ['SELECT sum(id) OVER (ORDER BY text) FROM many'],
  'a large value': ['SELECT length(blob || after) FROM huge'],
  'a value behind a large one': ['SELECT sum(after) FROM huge, (SELECT 1 FROM many LIMIT 50)'],
  'a value that doubles': [
    "WITH RECURSIVE s(t) AS (SELECT 'a' UNION ALL SELECT t || t FROM s) SELECT max(length(t)) FROM s",
  ],
  'a large result': ['SELECT text FROM long'],
  instr: ['SELECT instr(text, part) FROM long'],
  LIKE: ["SELECT text LIKE '%' || part FROM long"],
  replace: ["SELECT length(replace(text, part, '')) FROM long"],
  'trim of characters': ["SELECT length(trim(text, replace(part, 'a', 'c') || 'a')) FROM long"],
  printf: ["SELECT length(printf('%.*f', 100000000, 1))"],
  'a pattern': ["SELECT text REGEXP '(a+)+b' FROM long"],
  'a virtual table': ['SELECT count(*) FROM long, json_tree(json)'],
  'many calls on a long text': [`SELECT ${range(400, () => 'length(upper(text))')} FROM long`],
  'some calls on a long text': [`SELECT ${range(12, () => 'length(json_array(text))')} FROM long`],
  'some calls on long JSON': [`SELECT ${range(8, (at) => `length(json(json || '${' '.repeat(at)}'))`)} FROM long`],
  'a long path in JSON': [
    'SELECT json_extract(keys, path, path, path), keys ->> path FROM paths',
    `CREATE TABLE paths AS SELECT '{${'"a":1,'.repeat(3_000)}"b":1}' AS keys, '$."${'\\\n'.repeat(15_000)}b"' AS path`,
  ],
  'long types of many columns': [
    `SELECT ${range(280, () => 'a')} FROM typed`,
    `CREATE TABLE typed (a ${'T'.repeat(15_000)})`,
  ],
  'deep JSON': ['SELECT length(json(deep)) FROM long, (SELECT 1 FROM many LIMIT 1000)'],
  'deep expressions': [`SELECT ${nested(900, (inner) => `-(${inner})`, 'id')} FROM many`],
  'deep subqueries': [nested(300, (inner) => `SELECT * FROM (${inner})`, 'SELECT sum(a.id) FROM many AS a, many')],
  'subqueries that multiply': [
    nested(12, (inner) => `SELECT x+x+x+x+x+x AS x FROM (${inner})`, 'SELECT id AS x FROM many'),
  ],
  'common tables that multiply': [
    `WITH t0 AS (SELECT 1 AS x),${range(30, (at) => `t${at + 1} AS (SELECT a.x FROM t${at} AS a, t${at} AS b)`)} SELECT * FROM t30`,
  ],
  'an alias that multiplies': [
    `SELECT coalesce(${range(130, () => 'id')}) x FROM many WHERE coalesce(${range(85, () => 'x')}) = 0`,
  ],
  'stars that multiply': [`SELECT ${range(2_000, () => '*')} FROM wide`],
  'stars over many tables': [`SELECT *,*,*,*,*,*,*,* FROM ${range(110, () => 'wide')}`],
  'natural joins': [`SELECT 1 FROM wide${' NATURAL JOIN wide'.repeat(30)}`],
  'a join of 60 tables': [
    `SELECT count(*) FROM ${range(60, (at) => `many t${at}`)} WHERE ${range(59, (at) => `(t${at}.id=t${at + 1}.id OR t${at}.text=t${at + 1}.id)`).join(' AND ')}`,
  ],
  'a generated column': [
    'SELECT found FROM computed',
    'CREATE TABLE computed (text, part); INSERT INTO computed SELECT text, part FROM long; ALTER TABLE computed ADD found AS (instr(text, part))',
  ],
  'generated columns that multiply': [
    'SELECT g12 FROM doubling',
    `CREATE TABLE doubling (g0,${range(12, (at) => `g${at + 1} AS (g${at} + g${at})`)})`,
  ],
  'a large schema': [
    'SELECT 1 FROM t0',
    range(2_500, (at) => `CREATE TABLE t${at} (a PRIMARY KEY, b UNIQUE, c)`).join(';'),
  ],
  'a long definition': ['SELECT 1 FROM checked', `CREATE TABLE checked (a CHECK (a IN (${range(100_000, String)})))`],
}

const HOPELESS_MS = 50

/** The processor time of this thread. Other threads compile SQLite's functions meanwhile. */
const threadMs = (): number => {
  // This makes Linux update the count.
  process.cpuUsage()
  return Number.parseInt(readFileSync('/proc/thread-self/schedstat', 'utf8'), 10) / 1e6
}

/** Runs costly reads in the calling process. Needs Linux. */
export class CostlyReads {
  readonly #written = new WrittenFile()
  readonly #pool: ReadScheduler

  /** @param program of reader processes */
  constructor(program: string) {
    this.#pool = new ReadScheduler({ program, processesMax: 1 })
    this.#written.write(`PRAGMA synchronous = OFF; ${TABLES}`)
  }

  /** @returns why the read moves, how long it has held the thread, and the rows of a quick read afterwards */
  async run([sql, schema = '']: (typeof COSTLY_READS)[string], isBehindView: boolean) {
    const inline = new InlineReads()
    const text = isBehindView ? 'SELECT * FROM costly' : sql
    const copy = this.#written.copy()
    const quick = (): string =>
      read(inline, this.#written, { sql: 'SELECT id FROM many WHERE id = 7', budgetMs: 5_000 }).outcome
    const costly = () => read(inline, copy, { sql: text, budgetMs: 2 })
    try {
      copy.write(
        `BEGIN; PRAGMA user_version = 1; ${schema}; ${isBehindView ? `CREATE VIEW costly AS ${sql}` : ''}; COMMIT`,
      )
      quick()
      const first = costly()
      if (first.outcome === 'new')
        await inline.admit(copy.file.path, { sql: text, params: [] }, () => this.#timeCompilation(copy, text))
      const { outcome, heldMs } = costly()
      return { outcome, heldMs: Math.max(first.heldMs, heldMs), afterwards: quick() }
    } finally {
      inline.files.closeAll()
      await this.#pool.release(copy.file.path)
      copy.remove()
    }
  }

  /** The best of a few tries, as a text gets them when it is sent again and again. */
  async #timeCompilation({ file }: WrittenFile, sql: string): Promise<number> {
    const time = (): Promise<number> => this.#pool.timeCompilation(file, sql)
    const firstMs = await time()
    return firstMs > HOPELESS_MS ? firstMs : Math.min(firstMs, await time(), await time())
  }

  async close(): Promise<void> {
    await this.#pool.close()
    this.#written.remove()
  }
}

const read = (inline: InlineReads, { file }: WrittenFile, { sql, budgetMs }: { sql: string; budgetMs: number }) => {
  const limits = { rowsMax: 100_000, bytesMax: 16 * 1024 * 1024 }
  const beforeMs = threadMs()
  const results = inline.read({ file, statements: [{ sql, params: [] }], limits, budgetMs })
  return { heldMs: threadMs() - beforeMs, outcome: typeof results === 'string' ? results : String(results[0]?.rows) }
}
