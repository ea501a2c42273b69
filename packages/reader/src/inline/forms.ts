import { LruMap } from '@dbcluster/base'
import { Catalog, type RealArguments, withRealTexts } from '@dbcluster/sql'
import { REAL_TEXTS } from '../functions/real-texts.js'
import type { ReadStatement } from '../types.js'
import { variantOf } from '../values.js'
import { DONE, type Pointer, ROW } from '../wasm/c-api.js'
import type { SqliteInstance } from '../wasm/instance.js'
import { bindArguments, compile } from '../wasm/statements.js'
import type { MoveReason } from './moves.js'

/*
 * SQLite checks the budget only at the end of a loop, and hardly while it compiles. So one pass over a statement's instructions must be
 * short, and a text whose compilation can multiply expressions is first compiled in a reader process.
 */

/**
 * Functions whose time is linear in their arguments, and that give the same bits in each build. Some are so only with a certain number of
 * arguments: a JSON path is compared with each key, and `substr` without a length takes the connection's limit on values for it.
 */
const LINEAR = new Set(
  `abs avg coalesce concat count current_date current_time current_timestamp date datetime dense_rank first_value group_concat hex json
  json_array json_array_length(1) json_group_array json_group_object json_object json_type(1) json_valid julianday lag last_value lead
  length lower ltrim(1) max min nullif octet_length rank round row_number rtrim(1) sign strftime string_agg substr(3) substring(3) sum time
  total trim(1) typeof unhex(1) unicode unixepoch upper ${[...REAL_TEXTS.keys()].join(' ')}`.split(/\s+/),
)
const CALL = /^(?:Function|PureFunc|Agg(?:Step1?|Inverse|Value|Final))$/
/** The columns of EXPLAIN. */
const [OPCODE, P4] = [1, 5]

/** The longest value of a statement; and that length times the number of its instructions. */
const VALUE_MAX_BYTES = 64 * 1024
const PASS_MAX_BYTES = 2 * 1024 * 1024

const FORMS_MAX = { count: 10_000, characters: 8 * 1024 * 1024 } as const
/** A reader process must compile a text within this time. The calling process needs several times as long. */
const COMPILE_MAX_MS = 1.5
/** Texts that reader processes compile at a time. */
const TIMINGS_MAX = 4
/** In a text without subqueries, only aliases, NATURAL joins and `*` repeat expressions. Within these limits, that takes a few milliseconds. */
const PLAIN_MAX = { characters: 600, expandedTables: 24 } as const

/** What the limits of a statement are in the calling process, and its text if that is rewritten; or why it cannot run there. */
export type Form = { readonly valueMaxBytes: number; readonly sql?: string } | MoveReason

type Text = Pick<ReadStatement, 'sql' | 'realArguments'>

/** The form of the node's own texts, which need no examination. */
export const TRUSTED: Form = { valueMaxBytes: VALUE_MAX_BYTES }

/** A connection, and its schema. */
export interface FormSource {
  readonly sqlite: SqliteInstance
  readonly database: Pointer
  /** Equal for equal schemas. */
  readonly schemaHash: string
  readonly hasViews: boolean
  /** Whether a write may compile further programs, for triggers or for the actions of foreign keys. */
  readonly hasActions: boolean
  readonly mayWrite: boolean
}

/** Lets a reader process compile a text under the same schema. @returns the milliseconds */
type TimeCompilation = () => Promise<number>

/** Examines each text once for each schema. Databases with equal schemas share the result. */
export class Forms {
  readonly #forms = new LruMap<Form | 'compilesQuickly'>(FORMS_MAX.count, {
    size: {
      max: FORMS_MAX.characters,
      of: (form, key) => key.length + ((typeof form === 'object' && form.sql?.length) || 0),
    },
  })
  readonly #timings = new Set<string>()

  of(source: FormSource, text: Text): Form {
    const { sql, realArguments } = text
    const key = source.schemaHash + variantOf(text)
    const known = this.#forms.get(key)
    if (known !== undefined && known !== 'compilesQuickly') return known
    const mayMultiply = source.hasViews || (source.mayWrite && source.hasActions && !/^select/i.test(sql))
    if (known === undefined && (mayMultiply || !isPlain(sql))) return 'new'
    const given = examine(source, sql)
    const form =
      typeof given === 'string' || !realArguments ? given : (rewrittenForm(source, sql, realArguments) ?? given)
    if (form !== 'error') this.#forms.set(key, form)
    return form
  }

  /** Lets a `new` text run in the calling process from now on, if a reader process compiles it quickly. */
  async admit({ schemaHash }: Pick<FormSource, 'schemaHash'>, text: Text, time: TimeCompilation): Promise<void> {
    const key = schemaHash + variantOf(text)
    if (this.#forms.peek(key) !== undefined || this.#timings.size >= TIMINGS_MAX || this.#timings.has(key)) return
    this.#timings.add(key)
    if ((await time().catch(() => Number.POSITIVE_INFINITY)) <= COMPILE_MAX_MS) this.#forms.set(key, 'compilesQuickly')
    this.#timings.delete(key)
  }
}

const isPlain = (sql: string): boolean => {
  if (sql.length > PLAIN_MAX.characters || /natural/i.test(sql)) return false
  const count = (pattern: RegExp): number => sql.split(pattern).length - 1
  const [stars, tables] = [count(/(?<!\()\*/), 1 + count(/,|join/i)]
  return count(/select|values/i) <= 1 && stars * tables <= PLAIN_MAX.expandedTables
}

/** @returns undefined if the text needs no rewrite */
const rewrittenForm = (source: FormSource, given: string, args: RealArguments): Form | undefined => {
  try {
    const sql = withRealTexts(given, args, new Catalog((query, ...params) => textOf(source, query, params)))
    if (sql === given) return undefined
    const form = examine(source, sql)
    return typeof form === 'string' ? form : { sql, ...form }
  } catch {
    return 'error'
  }
}

/** The only value of a query. @throws Error if it fails, for example beyond the budget */
const textOf = ({ sqlite, database }: FormSource, query: string, params: readonly string[]): string => {
  const { c } = sqlite
  const statement = compile(sqlite, database, query)?.statement ?? 0
  const hasRow = bindArguments(sqlite, statement, { params }) === 0 && c.sqlite3_step(statement) === ROW
  const start = c.sqlite3_column_blob(statement, 0)
  const text = sqlite.heap.toString('utf8', start, start + c.sqlite3_column_bytes(statement, 0))
  c.sqlite3_finalize(statement)
  if (!hasRow) throw new Error('the schema cannot be read')
  return text
}

/** The bytecode shows all calls, also those of views, triggers and generated columns. */
const examine = ({ sqlite, database, mayWrite }: FormSource, sql: string): Form => {
  const { c } = sqlite
  const explained = compile(sqlite, database, `EXPLAIN ${sql}`)?.statement
  if (explained === undefined) return 'error'
  const columnOf = (column: number): string => {
    const start = c.sqlite3_column_blob(explained, column)
    return sqlite.heap.toString('latin1', start, start + c.sqlite3_column_bytes(explained, column))
  }
  let [instructions, code, form] = [0, 0, undefined as Form | undefined]
  for (code = c.sqlite3_step(explained); code === ROW && form === undefined; code = c.sqlite3_step(explained)) {
    const opcode = columnOf(OPCODE)
    instructions += 1
    if (opcode === 'VOpen' || opcode === 'VUpdate' || (CALL.test(opcode) && !isLinear(columnOf(P4)))) form = 'function'
    if (opcode === 'OpenWrite' && !mayWrite) form = 'error'
  }
  c.sqlite3_finalize(explained)
  const valueMaxBytes = Math.min(VALUE_MAX_BYTES, Math.floor(PASS_MAX_BYTES / instructions))
  return form ?? (code === DONE ? { valueMaxBytes } : 'error')
}

/** @param call such as `substr(3)` */
const isLinear = (call: string): boolean => LINEAR.has(call) || LINEAR.has(call.slice(0, call.lastIndexOf('(')))
