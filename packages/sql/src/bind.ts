import {
  checkSqlValue,
  DbClusterError,
  isWholeReal,
  type SqlArgs,
  type SqlArgument,
  type SqlValue,
  type TypedArgs,
} from '@dbcluster/protocol'
import type { StatementPlan } from './plan.js'

/** A statement with its arguments. */
export interface BoundPlan {
  readonly plan: StatementPlan
  readonly args?: SqlArgs | undefined
}

/** A statement ready to be sent. */
export interface BoundStatement {
  readonly sql: string
  /** Positional, in SQLite's numbering of `sql`. */
  readonly params: readonly SqlValue[]
}

/**
 * Puts arguments to a statement's parameters, in SQLite's own order. A value that some rqlited would change on its way
 * travels as hexadecimal digits, and its placeholders become `unhex(?N)`: blobs, which JSON has no form for, and texts
 * shaped like `x'00'`, which newer versions take for blobs. An infinity travels as its sign.
 * @throws DbClusterError `INVALID_VALUE` for too few, too many, missing or unused arguments, and for values that SQLite
 * cannot hold
 */
export const bindTyped = (
  plan: StatementPlan,
  args: TypedArgs | undefined,
): { readonly sql: string; readonly params: readonly SqlArgument[] } => {
  const values = typedArguments(plan, args)
  if (!values.some(needsDetour)) return { sql: plan.sql, params: values }
  let sql = ''
  let from = 0
  for (const { start, end, parameter } of plan.parameters.uses) {
    const value = values[parameter - 1] ?? null
    // The others keep their numbers: SQLite counts on from the largest one so far.
    if (!needsDetour(value)) continue
    sql += `${plan.sql.slice(from, start)} ${restored(value, parameter)}`
    from = end
  }
  return { sql: sql + plan.sql.slice(from), params: values.map(toWire) }
}

/** As {@link bindTyped}, for plain arguments. They give plain parameters. */
export const bind = (plan: StatementPlan, args: SqlArgs | undefined): BoundStatement =>
  bindTyped(plan, args) as BoundStatement

/** The checked value of each parameter, by its number less one. @throws DbClusterError `INVALID_VALUE` as {@link bindTyped} does */
export const argumentValues = (plan: StatementPlan, args?: TypedArgs): readonly SqlValue[] =>
  typedArguments(plan, args).map((value) => (isWholeReal(value) ? value.$real : value))

/** As {@link argumentValues}, but a REAL without a fraction keeps its mark. */
export const typedArguments = (plan: StatementPlan, args: TypedArgs = []): readonly SqlArgument[] => {
  const { parameters } = plan
  if (!isPositional(args)) return valuesByName(plan, args)
  if (args.length !== parameters.count) {
    const expected = parameters.count === 1 ? '1 argument' : `${parameters.count} arguments`
    throw new DbClusterError('INVALID_VALUE', `the statement takes ${expected}, ${args.length} given`, {
      hint:
        args.length === 0 && parameters.names.size > 0
          ? 'no value has arrived for its names. A libSQL client with syncUrl leaves out the named arguments of a write: give it an array instead'
          : 'pass one argument per placeholder; ?NNN and repeated names count once, ?5 alone counts 5',
      details: { expected: parameters.count, given: args.length },
    })
  }
  return args.map((value, at) => checkArgument(value, `args[${at}]`))
}

/** The SDK and the HTTP API turn a plain -0 into 0. A -0 that arrives here was sent as a REAL. */
const checkArgument = (value: unknown, where: string): SqlArgument =>
  value === 0 || isWholeReal(value) ? value : checkSqlValue(value, where)

const isPositional = (args: TypedArgs): args is readonly SqlArgument[] => Array.isArray(args)

const valuesByName = (plan: StatementPlan, args: Readonly<Record<string, SqlArgument>>): readonly SqlArgument[] => {
  const { count, names, uses } = plan.parameters
  const values: (SqlArgument | undefined)[] = new Array(count)
  const missing: string[] = []
  const used: string[] = []
  for (const [name, parameter] of names) {
    const key = name.slice(1)
    if (Object.hasOwn(args, key)) {
      used.push(key)
      values[parameter - 1] = checkArgument(args[key], `args.${key}`)
    } else missing.push(name)
  }
  if (missing.length > 0) throw namesError('missing', missing, 'pass a value for each name, the key without its sigil')
  const keys = Object.keys(args)
  // Most callers give the keys in the order of the statement.
  const known = keys.every((key, at) => key === used[at]) ? undefined : new Set(used)
  const unused = known === undefined ? [] : keys.filter((key) => !known.has(key))
  if (unused.length > 0) throw namesError('unused', unused, 'keys are names of the statement, without : @ or $')
  const nameless = uses.find(({ parameter }) => values[parameter - 1] === undefined)
  if (nameless !== undefined) {
    const text = plan.sql.slice(nameless.start, nameless.end)
    throw namesError('missing', [text], '? and ?NNN have no name: pass an array of arguments')
  }
  for (let at = 0; at < count; at++) values[at] ??= null
  return values as SqlArgument[]
}

const SHOWN_NAMES = 10

const namesError = (what: 'missing' | 'unused', names: readonly string[], hint: string): DbClusterError => {
  const some = names.slice(0, SHOWN_NAMES).map((name) => name.slice(0, 64))
  const more = names.length > SHOWN_NAMES ? `, and ${names.length - SHOWN_NAMES} more` : ''
  return new DbClusterError('INVALID_VALUE', `${what} arguments: ${some.join(', ')}${more}`, { hint })
}

/** The shape that newer rqlite versions take for a blob, also with white space around it; wider than theirs, which costs nothing. */
const HEX_SHAPED = /^[\s\x85]*[xX]'.*'[\s\x85]*$/s

const needsDetour = (value: SqlArgument): boolean => {
  if (typeof value === 'number') return !Number.isFinite(value)
  return typeof value === 'string' ? HEX_SHAPED.test(value) : value instanceof Uint8Array
}

const toWire = (value: SqlArgument): SqlArgument => {
  if (!needsDetour(value)) return value
  if (typeof value === 'number') return Math.sign(value)
  return typeof value === 'string' ? new TextEncoder().encode(value) : value
}

/** The expression that makes a value of what {@link toWire} sent. `||` makes a text without the affinity that CAST would bring along. */
const restored = (value: SqlArgument, parameter: number): string => {
  if (typeof value === 'number') return `(?${parameter}*9e999)`
  return typeof value === 'string' ? `(unhex(?${parameter})||'')` : `unhex(?${parameter})`
}

/** The argument of each placeholder, by its offset. */
export const valuesByOffset = (plan: StatementPlan, args: TypedArgs | undefined): ReadonlyMap<number, SqlValue> => {
  const values = argumentValues(plan, args)
  return new Map(plan.parameters.uses.map(({ start, parameter }) => [start, values[parameter - 1] ?? null]))
}
