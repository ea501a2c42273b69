import type { SqlArgs, SqlValue } from '@dbcluster/protocol'
import { argumentValues } from '../bind.js'
import { toHex } from '../hex.js'
import { quoteIdentifier } from '../identifier.js'
import { numberParameters } from '../parameters.js'
import type { StatementPlan } from '../plan.js'
import { type Call, callAt } from './calls.js'
import { applyEdits, type Edit } from './edits.js'
import { resultColumnsOf } from './result-columns.js'
import { type Numbering, RowNumbers } from './row-numbers.js'
import { Scopes } from './scopes.js'
import { type Source, sourceOf } from './source.js'
import { withUpsertRows } from './upsert-rows.js'
import { refuse } from './volatile.js'
import { RANDOM_FUNCTIONS } from './volatile-names.js'
import { type DeterminismContext, randomInteger } from './write-policy.js'

/** Rows that get random values if the caller names no number. */
export const RANDOM_ROWS_MAX = 10_000
/** Random bytes for the rows of one SELECT, UPDATE or DELETE. */
export const RANDOM_ROWS_MAX_BYTES = 8 * 1024 * 1024
/** Calls in one statement that need a value for each row. Each may repeat the statement's WHERE. */
const CALLS_MAX = 100
/** As many characters as the longest integer has. */
const INTEGER_CHARS = 20
/** A row of a subquery within a row multiplies the values, so such queries begin with few. */
const NESTED_ROWS = 8

/** A statement whose calls take their values from blobs. */
export interface RandomRows {
  readonly sql: string
  /** The original ones, and the blobs. */
  readonly args: SqlArgs | undefined
  /** The size of the blobs. */
  readonly bytes: number
}

/** A call that needs a value for each row. */
interface Site {
  readonly at: number
  readonly call: Call
  readonly numberings: readonly Numbering[]
  /** Bytes of one value. */
  readonly size: number
  readonly isInteger: boolean
}

/**
 * Gives each `random()` and `randomblob(n)` that runs for several rows a blob with a value for each of them. The statement fails
 * if it has more rows than values, on all replicas alike. Calls that run once stay as they are.
 * @param asLiterals whether the blobs stand in the text, instead of being further arguments
 * @returns undefined if no call runs for several rows
 * @throws DbClusterError `NONDETERMINISTIC_SQL` where rows cannot be numbered, and beyond the limits
 */
export const withRandomRows = (
  { plan, args }: { readonly plan: StatementPlan; readonly args: SqlArgs | undefined },
  context: DeterminismContext,
  asLiterals: boolean,
): RandomRows | undefined => {
  const isNamed = args !== undefined && !Array.isArray(args)
  const given = sourceOf(isNamed ? plan.sql : withNumberedParameters(plan))
  const lastCall = [...randomCalls(given).keys()].at(-1)
  if (lastCall === undefined) return undefined
  const moved = withUpsertRows(given, context.schema, lastCall)
  const scopes = new Scopes(moved === given.sql ? given : sourceOf(moved), context.schema)
  const sites = sitesOf(scopes, (sql) => parameterValues({ ...plan, sql }, args))
  if (sites.length === 0) return undefined
  const rows = rowsOf(sites, context)
  const blobs: Uint8Array[] = []
  const edits = sites.map((site): Edit => {
    const blob = draw(
      site,
      site.numberings.reduce((all, { id }) => all * (rows.get(id) ?? 1), 1),
      context,
    )
    blobs.push(blob)
    const placeholder = isNamed ? `:_dbc_${blobs.length}` : `?${plan.parameters.count + blobs.length}`
    return editOf(scopes.source, site, pieceOf(site, asLiterals ? `X'${toHex(blob)}'` : placeholder, rows))
  })
  const needed = sites.flatMap(({ numberings }) =>
    numberings.flatMap(({ id, edits }) => edits?.(rows.get(id) ?? 1) ?? []),
  )
  const elsewhere = new Map(needed.map((edit) => [edit.text, edit]))
  const all = [...edits, ...elsewhere.values(), ...keptNames(scopes, sites, plan)].sort((a, b) => a.start - b.start)
  const named = blobs.map((blob, at) => [`_dbc_${at + 1}`, blob] as const)
  const withBlobs = isNamed ? { ...args, ...Object.fromEntries(named) } : [...((args ?? []) as SqlValue[]), ...blobs]
  const bytes = blobs.reduce((sum, { length }) => sum + length, 0)
  return { sql: applyEdits(moved, all), args: asLiterals ? args : withBlobs, bytes }
}

/** A placeholder with its number can be copied and moved. */
const withNumberedParameters = ({ sql, parameters }: StatementPlan): string =>
  applyEdits(
    sql,
    parameters.uses.map(({ start, end, parameter }) => ({ start, end, text: `?${parameter} ` })),
  )

/** The value of each placeholder, by its offset. */
const parameterValues = (plan: StatementPlan, args: SqlArgs | undefined): ReadonlyMap<number, SqlValue> => {
  const { tokens } = sourceOf(plan.sql)
  const parameters = numberParameters(plan.sql, tokens, { from: 0, end: tokens.length }, Number.POSITIVE_INFINITY)
  const values = argumentValues({ ...plan, parameters }, args)
  return new Map(parameters.uses.map(({ start, parameter }) => [start, values[parameter - 1] ?? null]))
}

const randomCalls = (source: Source): ReadonlyMap<number, Call> => {
  const calls = new Map<number, Call>()
  for (let at = 0; at < source.tokens.length; at++) {
    const call = RANDOM_FUNCTIONS.has(source.name(at)) ? callAt(source, at, source.tokens.length) : undefined
    if (call === undefined) continue
    calls.set(at, call)
    at = call.close
  }
  return calls
}

const sitesOf = (scopes: Scopes, valuesIn: (sql: string) => ReadonlyMap<number, SqlValue>): readonly Site[] => {
  const { source } = scopes
  const calls = randomCalls(source)
  const numbers = new RowNumbers(scopes, new Set(calls.keys()))
  const sites: Site[] = []
  for (const [at, call] of calls) {
    const numberings = numbers.around(at)
    if (numberings.length === 0) continue
    if (sites.length === CALLS_MAX)
      refuse(
        `more than ${CALLS_MAX} calls need a random value for each row`,
        'take several values from one randomblob()',
      )
    // Random blobs are in a random order too, and smaller than integers as digits.
    const isInteger = call.name === 'random' && !isOrderTerm(scopes, at, call)
    const size = call.name === 'randomblob' ? sizeOf(source, call, valuesIn) : isInteger ? INTEGER_CHARS : 8
    sites.push({ at, call, numberings, size, isInteger })
  }
  return sites
}

const isOrderTerm = ({ outline }: Scopes, at: number, { close }: Call): boolean => {
  const order = outline.places[at]?.core.clauses.get('order')
  return order?.from === at && order.end === close + 1
}

const sizeOf = (source: Source, call: Call, valuesIn: (sql: string) => ReadonlyMap<number, SqlValue>): number => {
  const [arg, second] = call.args
  const token =
    arg !== undefined && second === undefined && arg.end - arg.from === 1 ? source.tokens[arg.from] : undefined
  const text = token?.type === 'variable' ? String(valuesIn(source.sql).get(token.start)) : source.text(arg?.from ?? -1)
  if (token !== undefined && /^\d{1,9}$/.test(text)) return Math.max(1, Number(text))
  return refuse('randomblob() of a size that is no plain number', 'write the size as a number or a parameter')
}

/** How many rows of each numbering get values. */
const rowsOf = (
  sites: readonly Site[],
  { randomRows = RANDOM_ROWS_MAX, randomGuessBytes, randomNeeds }: DeterminismContext,
): ReadonlyMap<number, number> => {
  const ids = new Set(sites.flatMap(({ numberings }) => numberings.map(({ id }) => id)))
  const rows = new Map([...ids].map((id) => [id, 1]))
  for (const id of ids) {
    const own = sites.filter(({ numberings }) => numberings.some((one) => one.id === id))
    const isNested = own.some(({ numberings }) => numberings.length > 1)
    const bytes = own.reduce(
      (sum, { size, numberings }) => sum + numberings.reduce((all, one) => all * (rows.get(one.id) ?? 1), size),
      0,
    )
    const guess = randomGuessBytes === undefined ? randomRows : Math.floor(randomGuessBytes / bytes)
    const wanted = Math.max(randomNeeds?.get(id) ?? 1, isNested ? NESTED_ROWS : guess)
    const fitting = Math.floor(RANDOM_ROWS_MAX_BYTES / bytes)
    if (fitting === 0) refuse('randomblob() is too large', `one row can get ${RANDOM_ROWS_MAX_BYTES} random bytes`)
    rows.set(id, Math.min(wanted, fitting))
  }
  return rows
}

/** More rows only add values at the end, so a statement that runs again gives its rows the same ones. */
const draw = ({ size, isInteger }: Site, count: number, { randomBytes }: DeterminismContext): Uint8Array => {
  if (!isInteger) return randomBytes(count * size)
  const bytes = randomBytes(8 * count)
  const texts = Array.from({ length: count }, (_, at) => randomInteger(bytes.subarray(8 * at)).padStart(size))
  return new TextEncoder().encode(texts.join(''))
}

/** The value of the current row. Unlike CAST alone, the unary plus has no affinity, as the function has none. */
const pieceOf = ({ numberings, size, isInteger }: Site, blob: string, rows: ReadonlyMap<number, number>): string => {
  let stride = size
  const offsets = numberings.map((numbering) => {
    const count = rows.get(numbering.id) ?? 1
    const offset = `${stride}*(${numbering.sql(count)}-1)`
    stride *= count
    return offset
  })
  const piece = `substr(${blob},1+${offsets.join('+')},${size})`
  return isInteger ? `(+CAST(${piece}AS INTEGER))` : piece
}

/** A placeholder for the size stays, so that its argument is still used. */
const editOf = (source: Source, { at, call }: Site, piece: string): Edit => {
  const size = call.args.find(({ from }) => source.type(from) === 'variable')
  const text = size === undefined ? ` ${piece}` : ` coalesce(${piece},${source.slice(size)})`
  return { start: source.tokens[at]?.start ?? 0, end: source.tokens[call.close]?.end ?? 0, text }
}

const keptNames = ({ source, outline }: Scopes, sites: readonly Site[], { isInsert }: StatementPlan): readonly Edit[] =>
  resultColumnsOf(source, isInsert, outline)
    .filter(({ from, end }) => sites.some(({ at }) => from <= at && at < end))
    .map((column) => {
      const end = source.tokens[column.end - 1]?.end ?? 0
      return { start: end, end, text: ` AS ${quoteIdentifier(source.slice(column))} ` }
    })
