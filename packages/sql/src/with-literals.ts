import { isWhole, type SqlArgument, type TypedArgs } from '@dbcluster/protocol'
import { toHex } from '@exodus/bytes/hex.js'
import { typedArguments } from './bind.js'
import { quoteString } from './identifier.js'
import type { StatementPlan } from './plan.js'

/**
 * The text of a statement with its arguments written into it, for texts of several statements, which take none.
 * @throws DbClusterError `INVALID_VALUE` for arguments that do not fit
 */
export const withLiterals = (plan: StatementPlan, args: TypedArgs | undefined): string => {
  const values = typedArguments(plan, args)
  let sql = ''
  let from = 0
  for (const { start, end, parameter } of plan.parameters.uses) {
    sql += `${plan.sql.slice(from, start)} ${literalOf(values[parameter - 1] ?? null)} `
    from = end
  }
  return sql + plan.sql.slice(from)
}

/** A value as SQL that gives exactly that value. */
export const literalOf = (value: SqlArgument): string => {
  if (value === null) return 'NULL'
  if (value instanceof Uint8Array) return `x'${toHex(value).toUpperCase()}'`
  // SQLite's parser ends at this character. Unlike CAST, `||` brings no affinity along.
  if (typeof value === 'string' && value.includes('\0'))
    return `(x'${toHex(new TextEncoder().encode(value)).toUpperCase()}'||'')`
  if (typeof value === 'string') return quoteString(value)
  if (typeof value === 'object') return `(${exactReal(value.$real)})`
  // Two minus signs would begin a comment.
  return `(${typeof value === 'bigint' || isWhole(value) ? value : exactReal(value)})`
}

/** The largest power of two that is an integer of SQLite. */
const POWER_MAX = 62

/** A real as an integer times powers of two, which SQLite computes exactly. Its parser can miss the last bit of a decimal number. */
const exactReal = (value: number): string => {
  if (!Number.isFinite(value)) return value < 0 ? '-9e999' : '9e999'
  if (Object.is(value, -0)) return '-0.0'
  let whole = value
  let exponent = 0
  for (; !Number.isInteger(whole); exponent -= 1) whole *= 2
  for (; !Number.isSafeInteger(whole); exponent += 1) whole /= 2
  let sql = `${whole}*1.0`
  for (let rest = Math.abs(exponent); rest > 0; rest -= POWER_MAX) {
    sql += `${exponent < 0 ? '/' : '*'}${2n ** BigInt(Math.min(rest, POWER_MAX))}`
  }
  return sql
}
