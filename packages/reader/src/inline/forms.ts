import { createContext, Script } from 'node:vm'
import { LruMap } from '@dbcluster/base'
import { DONE, type Pointer, ROW, type SqliteMemory } from '../wasm/sqlite-memory.js'
import { compile } from '../wasm/statements.js'
import { type Budget, processorMs } from './budget.js'
import type { MoveReason } from './moves.js'

/*
 * SQLite checks the budget only at the end of a loop, and hardly while it compiles. So one pass over a statement's instructions must be
 * short, and a compilation that can multiply expressions needs another way to end.
 */

/** Functions whose time is linear in their arguments, and that give the same bits in each build. `trim` is so only with one argument. */
const LINEAR = new Set(
  `abs avg coalesce concat count current_date current_time current_timestamp date datetime dense_rank first_value group_concat hex json
  json_array json_array_length json_extract json_group_array json_group_object json_object json_type json_valid julianday lag last_value
  lead length lower ltrim(1) max min nullif octet_length rank round row_number rtrim(1) sign strftime string_agg substr substring sum time
  total trim(1) typeof unicode unixepoch upper -> ->>`.split(/\s+/),
)
const CALL = /^(?:Function|PureFunc|Agg(?:Step1?|Inverse|Value|Final))$/
/** The columns of EXPLAIN. */
const [OPCODE, P4] = [1, 5]

/** The longest value of a statement; and that length times the number of its instructions. */
const VALUE_MAX_BYTES = 64 * 1024
const PASS_MAX_BYTES = 2 * 1024 * 1024

const FORMS_MAX = { count: 10_000, characters: 8 * 1024 * 1024 } as const
/** V8 ends a compilation after this time. That costs the engine with all its connections. */
const COMPILE_MAX_MS = 10
/** After that, the file gets no such compilation for this time. */
const PAUSE = { ms: 10_000, files: 1_000 } as const
/** In a text without subqueries, only aliases and `*` repeat expressions. Within these limits, that takes a few milliseconds. */
const PLAIN_MAX = { characters: 600, stars: 8 } as const

/** What the limits of a statement are in the calling process, or why it cannot run there. */
export type Form = { readonly valueMaxBytes: number } | MoveReason

/** A connection, and its schema. */
export interface FormSource {
  readonly sqlite: SqliteMemory
  readonly budget: Budget
  readonly database: Pointer
  readonly path: string
  /** Equal for equal schemas. */
  readonly schemaHash: string
  readonly hasViews: boolean
}

/** Examines each text once for each schema. Databases with equal schemas share the result. */
export class Forms {
  readonly #forms = new LruMap<Form>(FORMS_MAX.count, {
    size: { max: FORMS_MAX.characters, of: (_, key) => key.length },
  })
  readonly #pausedUntilMs = new LruMap<number>(PAUSE.files)
  #guard: ((work: () => Form) => Form) | undefined

  /** @throws Error if V8 has ended the compilation. The engine is broken then */
  of(source: FormSource, sql: string): Form {
    const key = source.schemaHash + sql
    const known = this.#forms.get(key)
    if (known !== undefined) return known
    const form = source.hasViews || !isPlain(sql) ? this.#examineGuarded(source, sql, key) : examine(source, sql)
    if (form !== 'error' && form !== 'budget') this.#forms.set(key, form)
    return form
  }

  #examineGuarded(source: FormSource, sql: string, key: string): Form {
    if (source.budget.isHalfSpent() || performance.now() < (this.#pausedUntilMs.peek(source.path) ?? 0)) return 'budget'
    this.#guard ??= createGuard()
    const sinceMs = processorMs()
    try {
      return this.#guard(() => examine(source, sql))
    } catch (error) {
      this.#pausedUntilMs.set(source.path, performance.now() + PAUSE.ms)
      // Otherwise the machine was only busy.
      if (processorMs() - sinceMs > COMPILE_MAX_MS / 2) this.#forms.set(key, 'budget')
      throw error
    }
  }
}

const isPlain = (sql: string): boolean =>
  sql.length <= PLAIN_MAX.characters &&
  sql.split(/select|values/i).length <= 2 &&
  sql.split('*').length <= PLAIN_MAX.stars + 1

/** The bytecode shows all calls, also those of views and generated columns. */
const examine = ({ sqlite, database }: FormSource, sql: string): Form => {
  const { c } = sqlite
  const explained = compile(sqlite, database, `EXPLAIN ${sql}`)?.statement
  if (explained === undefined) return 'error'
  const textOf = (column: number): string => {
    const start = c.sqlite3_column_blob(explained, column)
    return sqlite.heap.toString('latin1', start, start + c.sqlite3_column_bytes(explained, column))
  }
  let [instructions, code, form] = [0, 0, undefined as Form | undefined]
  for (code = c.sqlite3_step(explained); code === ROW && form === undefined; code = c.sqlite3_step(explained)) {
    const opcode = textOf(OPCODE)
    instructions += 1
    if (opcode === 'VOpen' || (CALL.test(opcode) && !isLinear(textOf(P4)))) form = 'function'
    if (opcode === 'OpenWrite') form = 'error'
  }
  c.sqlite3_finalize(explained)
  const valueMaxBytes = Math.min(VALUE_MAX_BYTES, Math.floor(PASS_MAX_BYTES / instructions))
  return form ?? (code === DONE ? { valueMaxBytes } : 'error')
}

/** @param call such as `substr(3)` */
const isLinear = (call: string): boolean => LINEAR.has(call) || LINEAR.has(call.slice(0, call.lastIndexOf('(')))

/** Only a script with a timeout can be ended in the middle of WebAssembly. It starts a thread, so it is too slow for each read. */
const createGuard = (): ((work: () => Form) => Form) => {
  const [script, context] = [new Script('work()'), createContext()]
  return (work) => {
    context.work = work
    try {
      return script.runInContext(context, { timeout: COMPILE_MAX_MS })
    } finally {
      context.work = undefined
    }
  }
}
