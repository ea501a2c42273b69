import type { SqlArgs } from '@dbcluster/protocol'
import type { StatementPlan } from '../plan.js'

/** Ways to turn a stored text into a REAL, or a REAL into many digits. */
const CONVERTS = /->|%J|\b(?:cast|format|jsonb?_(?:each|extract|tree)|printf|quote|round)\s*\(/i
/** Shorter fractions are never near the middle between two REALs. The seconds of a time are no number. */
const DECIMAL = /(?<![\w:.])(\d{0,40})(?:\.(\d{0,40})e([-+]?\d{1,3})|\.(\d{4,40})|e([-+]?\d{1,3}))(?!\w)/gi
/** The relative error of each step in extended precision is below 10^-19. */
const ERROR_DIGITS = 19

/**
 * Whether a write may compute other last digits on a SQLite before 3.47. Those versions convert decimals in the processor's extended
 * precision, and misread about one in 4,000, such as `29.849831`. No rewrite helps where that happens to a text.
 */
export const convertsDecimals = ({ sql, verb }: Pick<StatementPlan, 'sql' | 'verb'>, args: SqlArgs = []): boolean =>
  CONVERTS.test(sql) ||
  (verb !== 'UPDATE' && verb !== 'DELETE' && /\bselect\b/i.test(sql)) ||
  [sql, ...Object.values(args)].some((text) => typeof text === 'string' && hasDoubtfulDecimal(text))

const hasDoubtfulDecimal = (text: string): boolean => {
  for (const [, whole = '', short, exponent, long, onlyExponent] of text.matchAll(DECIMAL)) {
    const fraction = short ?? long ?? ''
    const power = Number(exponent ?? onlyExponent ?? 0) - fraction.length
    const withError = (steps: number): number =>
      Number(`${BigInt(whole + fraction) * (10n ** BigInt(ERROR_DIGITS) + BigInt(steps))}e${power - ERROR_DIGITS}`)
    if (withError(power) !== withError(-power)) return true
  }
  return false
}
