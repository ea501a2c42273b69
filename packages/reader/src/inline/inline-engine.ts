import { DATABASE_HEADER } from '@dbcluster/base'
import type { FilePages } from '../file-pages.js'
import { REAL_TEXTS } from '../functions/real-texts.js'
import type { Pointer } from '../wasm/c-api.js'
import { Engine, type Work, type WriterOptions } from '../wasm/engine.js'
import { FUNCTION, functionOf } from '../wasm/functions.js'
import { execute } from '../wasm/statements.js'
import { Budget } from './budget.js'

const REAL_TEXT_FLAGS = FUNCTION.utf8 | FUNCTION.deterministic | FUNCTION.directOnly

/** V8 compiles each function of SQLite at its first call. This calls the usual ones, so that no read spends its budget on that. */
const WARM_UP = `CREATE TABLE t (id INTEGER PRIMARY KEY, a TEXT NOT NULL DEFAULT '' REFERENCES t, b, UNIQUE (a, b));
  INSERT INTO t VALUES (1, 'a', 1.5), (2, 'b', 2); EXPLAIN SELECT 1; SELECT json_group_array(sql), max(type = 'view') FROM sqlite_schema;
  UPDATE t SET b = b + 1 WHERE id = 1 RETURNING b; DELETE FROM t WHERE id = 3;
  SELECT t.*, count(*), (SELECT max(id) FROM t) FROM t LEFT JOIN t AS u ON u.a = t.a WHERE t.id IN (1, 2) GROUP BY t.b ORDER BY 3 LIMIT 1`

/** The engine in the calling process. It writes no file, keeps sorts in memory, and ends a statement when its budget is spent. */
export class InlineEngine extends Engine<Work> {
  readonly budget = new Budget()
  /** Whether SQLite has read a file since {@link begin}, and not only its cache. */
  hasReadPages = false
  /** Grows with each text that a connection keeps. */
  keptBytes = 0
  readonly #realTexts = [...REAL_TEXTS].map(([name, convert]) => ({
    name,
    address: functionOf(this.sqlite, ([value]) => (typeof value === 'number' ? convert(value) : value)),
  }))

  constructor(module: WebAssembly.Module) {
    super(module)
    this.work = { isLate: () => this.budget.check() }
    const database = this.open(':memory:', { foreignKeys: false })
    execute(this.sqlite, database, WARM_UP)
    this.sqlite.c.sqlite3_close_v2(database)
  }

  /** Whether this engine has to be replaced. */
  get isBroken(): boolean {
    return this.sqlite.lacks.isOutOfMemory || this.sqlite.hasOverflowed
  }

  /** Begins the work on one job. */
  begin(budgetMs: number): void {
    this.hasReadPages = false
    this.budget.start(budgetMs)
  }

  /** Opens a connection with the functions of reader processes. @param view gives it the options of rqlited instead */
  connect(pages: FilePages, view?: WriterOptions): Pointer {
    const file = {
      get bytes(): number {
        return pages.bytes
      },
      read: (target: Uint8Array, at: number) => this.#read(pages, target, at),
    }
    const [{ sqlite }, database] = [this, this.open(file, view)]
    for (const { name, address } of view === undefined ? this.#realTexts : [])
      sqlite.withCopy(name, (text) =>
        sqlite.c.sqlite3_create_function(database, text, 1, REAL_TEXT_FLAGS, 0, address, 0, 0),
      )
    return database
  }

  /** One instruction can read many pages, so each page checks the budget too. */
  #read(pages: FilePages, target: Uint8Array, at: number): true {
    const isPage = at + target.length > DATABASE_HEADER.bytes
    this.hasReadPages ||= isPage
    if ((isPage && this.budget.check()) || !pages.read(target, at)) throw new Error('the page is late or gone')
    return true
  }
}
