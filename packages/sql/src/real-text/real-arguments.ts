import { isWhole, isWholeReal, type SqlArgument } from '@dbcluster/protocol'

/** What the arguments of a read mean for its conversions of a REAL to a text. */
export interface RealArguments {
  /** The numbers of the parameters whose REALs have two texts. */
  readonly reals: readonly number[]
  /** Whether an argument may be a pattern that matches the text of a REAL. */
  readonly hasPattern: boolean
}

const ORDINARY: RealArguments = { reals: [], hasPattern: false }

/** @param values by the number of the parameter less one */
export const realArgumentsOf = (sql: string, values: readonly SqlArgument[]): RealArguments => {
  const hasPattern = values.some((value) => typeof value === 'string' && mayMatchReal(value)) && /like|glob/i.test(sql)
  if (!hasPattern && !values.some(isLongReal)) return ORDINARY
  return { reals: values.flatMap((value, at) => (isLongReal(value) ? at + 1 : [])), hasPattern }
}

const isLongReal = (value: SqlArgument): boolean =>
  isWholeReal(value)
    ? mayHaveTwoTexts(value.$real)
    : typeof value === 'number' && !isWhole(value) && mayHaveTwoTexts(value)

/** Whether SQLite 3.53 may turn a REAL into another text than SQLite 3.50. */
export const mayHaveTwoTexts = (real: number): boolean => {
  const size = Math.abs(real)
  if (!Number.isFinite(real) || (size < 1e15 && Number.isInteger(real))) return false
  // Here, only the older version uses an exponent.
  if (size >= 1e15 && size < 1e17) return true
  // The newer version drops the digits behind such a run, if the shorter text is the same REAL.
  return Number(real.toPrecision(12)) !== real || !/(?:0000|9999)\d\de/.test(real.toExponential(17))
}

/** Whether a pattern of LIKE or GLOB may match the text of a finite REAL. */
export const mayMatchReal = (pattern: string): boolean => !/^[^[]*?(?:[^-+.\de%_*?[]|\d-)/i.test(pattern)
