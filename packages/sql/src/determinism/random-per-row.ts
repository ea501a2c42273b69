import { asUuid7 } from '@dbcluster/base/portable'
import type { SqlArgs, SqlValue } from '@dbcluster/protocol'
import { toHex } from '@exodus/bytes/hex.js'
import { valuesByOffset } from '../bind.js'
import { numberParameters, withNumberedParameters } from '../parameters.js'
import type { StatementPlan } from '../plan.js'
import { applyEdits, type Edit } from '../syntax/edits.js'
import { type Node, operandsOf } from '../syntax/node.js'
import { parse } from '../syntax/parse.js'
import type { Tree } from '../syntax/tree.js'
import { asValue, formOf, keptNames, type RandomForm, randomCalls } from './random-calls.js'
import { type Numbering, RowNumbers } from './row-numbers.js'
import { Scopes } from './scopes.js'
import { withUpsertRows } from './upsert-rows.js'
import { refuse } from './volatile.js'
import { type DeterminismContext, randomInteger, randomUuid } from './write-policy.js'

/** Rows that get random values if the caller names no number. */
export const RANDOM_ROWS_MAX = 10_000
/** Random bytes for the rows of one SELECT, UPDATE or DELETE. */
export const RANDOM_ROWS_MAX_BYTES = 8 * 1024 * 1024
/** Calls in one statement that need a value for each row. Each may repeat the statement's WHERE. */
const CALLS_MAX = 100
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
interface Site extends RandomForm {
  readonly call: Node
  readonly numberings: readonly Numbering[]
}

/**
 * Gives each `random()`, `randomblob(n)` and `uuid()` that runs for several rows a blob with a value for each of them. The statement fails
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
  const given = parse(isNamed ? plan.sql : withNumberedParameters(plan))
  const lastCall = randomCalls(given).at(-1)
  if (lastCall === undefined) return undefined
  const moved = withUpsertRows(given, context.schema, lastCall)
  const scopes = new Scopes(moved === given.sql ? given : parse(moved), context.schema)
  const { sql, tokens } = scopes.tree
  const sites = sitesOf(scopes, () =>
    valuesByOffset({ ...plan, parameters: numberParameters(sql, tokens, Number.POSITIVE_INFINITY) }, args),
  )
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
    const placeholder = isNamed ? `:_dbcluster_${blobs.length}` : `?${plan.parameters.count + blobs.length}`
    return editOf(scopes.tree, site, pieceOf(site, asLiterals ? `X'${toHex(blob).toUpperCase()}'` : placeholder, rows))
  })
  const needed = sites.flatMap(({ numberings }) =>
    numberings.flatMap(({ id, edits }) => edits?.(rows.get(id) ?? 1) ?? []),
  )
  const elsewhere = new Map(needed.map((edit) => [`${edit.start} ${edit.text}`, edit]))
  const all = [
    ...edits,
    ...elsewhere.values(),
    ...keptNames(
      scopes,
      sites.map(({ call }) => call),
    ),
  ]
  const named = blobs.map((blob, at) => [`_dbcluster_${at + 1}`, blob] as const)
  const withBlobs = isNamed ? { ...args, ...Object.fromEntries(named) } : [...((args ?? []) as SqlValue[]), ...blobs]
  const bytes = blobs.reduce((sum, { length }) => sum + length, 0)
  return { sql: applyEdits(moved, all), args: asLiterals ? args : withBlobs, bytes }
}

const sitesOf = (scopes: Scopes, values: () => ReadonlyMap<number, SqlValue>): readonly Site[] => {
  const calls = randomCalls(scopes.tree)
  const numbers = new RowNumbers(scopes, calls)
  const sites: Site[] = []
  for (const call of calls) {
    const numberings = numbers.around(call)
    if (numberings.length === 0) continue
    if (sites.length === CALLS_MAX)
      refuse(
        `more than ${CALLS_MAX} calls need a random value for each row`,
        'take several values from one randomblob()',
      )
    sites.push({ call, numberings, ...formOf(scopes.tree, call, values) })
  }
  return sites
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
const draw = ({ size, type }: Site, count: number, { randomBytes, nowMs }: DeterminismContext): Uint8Array => {
  if (type === 'blob') return randomBytes(count * size)
  const uuid7 = (bytes: Uint8Array): string => asUuid7(randomUuid(bytes), nowMs)
  const [width, textOf] = type === 'integer' ? [8, randomInteger] : [16, type === 'uuid' ? randomUuid : uuid7]
  const bytes = randomBytes(width * count)
  const texts = Array.from({ length: count }, (_, at) => textOf(bytes.subarray(width * at)).padStart(size))
  return new TextEncoder().encode(texts.join(''))
}

/** The value of the current row. */
const pieceOf = (site: Site, blob: string, rows: ReadonlyMap<number, number>): string => {
  const { numberings, size } = site
  let stride = size
  const offsets = numberings.map((numbering) => {
    const count = rows.get(numbering.id) ?? 1
    const offset = `${stride}*(${numbering.sql(count)}-1)`
    stride *= count
    return offset
  })
  return asValue(site, `substr(${blob},1+${offsets.join('+')},${size})`)
}

/** A placeholder for the size stays, so that its argument is still used. */
const editOf = (tree: Tree, { call }: Site, piece: string): Edit => {
  const size = operandsOf(call).find(({ kind }) => kind === 'parameter')
  return { ...tree.span(call), text: size === undefined ? ` ${piece}` : ` coalesce(${piece},${tree.slice(size)})` }
}
