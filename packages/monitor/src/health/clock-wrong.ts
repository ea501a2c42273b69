import { CLOCK_TOLERANCE_MS } from '@dbcluster/base/portable'
import { counted } from '../words.js'
import { type Condition, ofEachNode } from './condition.js'

const UNITS = [
  ['day', 86_400_000],
  ['hour', 3_600_000],
  ['minute', 60_000],
] as const

/** The clock of a node differs from those of the other nodes. */
export const CLOCK_WRONG: Condition = {
  name: 'DbclusterClockWrong',
  severity: 'warning',
  threshold: CLOCK_TOLERANCE_MS / 1_000,
  forMs: 60_000,
  ...ofEachNode(({ clockSkewMs }, { label }) => {
    if (Math.abs(clockSkewMs) <= CLOCK_TOLERANCE_MS) return undefined
    return {
      headline: `the clock of ${label} is wrong`,
      summary: `The clock of ${label} is ${spanOf(Math.abs(clockSkewMs))} ${clockSkewMs > 0 ? 'ahead of' : 'behind'} the other nodes.`,
      nextStep:
        'Run a time service such as chrony on all machines. `timedatectl` shows whether a clock is synchronized.',
    }
  }),
  ended: (node) => `The clock of ${node} agrees with the other nodes again.`,
}

const spanOf = (spanMs: number): string => {
  const [unit, unitMs] = UNITS.find(([, ms]) => spanMs >= 2 * ms) ?? ['second', 1_000]
  return counted(Math.round(spanMs / unitMs), unit)
}
