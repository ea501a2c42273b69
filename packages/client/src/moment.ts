import { DbClusterError, parsePosition } from '@dbcluster/protocol/client'
import type { Options } from '../generated/operations.js'

/** Chooses a past state of a database. Give one of the two. */
export interface MomentOptions extends Pick<Options['branch'], 'at' | 'before'> {}

const DAY_MS = 86_400_000

/** Checks the option `before`. @throws DbClusterError `INVALID_REQUEST`, `INVALID_VALUE` */
export const checkBefore = (before: string, { at }: { readonly at?: unknown }): string => {
  if (at !== undefined) throw new DbClusterError('INVALID_REQUEST', 'at and before are both set', { hint: 'pass one' })
  parsePosition(String(before), 'before')
  return before
}

/** Milliseconds since 1970. @throws DbClusterError `INVALID_REQUEST` */
export const timeOf = (at: Date | string): number => {
  const timeMs = new Date(at).getTime()
  if (timeMs >= 0 && !(typeof at === 'string' && lacksDay(at, timeMs))) return timeMs
  throw new DbClusterError('INVALID_REQUEST', `${JSON.stringify(String(at))} is no time after 1970`, {
    hint: 'pass a Date, or a text such as 2026-12-17T16:30Z with a day that exists',
  })
}

/** `Date` takes 30 February for a day of March. The same text with 15 shows whether a number is the day, and which month is meant. */
const lacksDay = (text: string, timeMs: number): boolean =>
  [...text.matchAll(/(?<!\d)(?:29|30|31)(?!\d)/g)].some(({ 0: day, index }) => {
    const middle = new Date(`${text.slice(0, index)}15${text.slice(index + 2)}`)
    const isDay = Math.round((timeMs - middle.getTime()) / DAY_MS) === Number(day) - 15
    return isDay && new Date(middle.setUTCDate(Number(day))).getUTCDate() !== Number(day)
  })
