import { DbClusterError, parsePosition } from '@dbcluster/protocol/client'
import type { OptionNames } from './check-options.js'

/** Chooses a past state of a database. Give one of the two. */
export interface MomentOptions {
  /** What the database held at this time. @default a branch: the present. A restore: the last backup, if the database is awake */
  readonly at?: Date | string | undefined
  /** What it held just before the write at this `position` of its history, such as `1.0.5812`. */
  readonly before?: string | undefined
}

/** The names of {@link MomentOptions}. */
export const MOMENT_OPTIONS: OptionNames<MomentOptions> = {
  at: 'time timestamp date moment when until before',
  before: 'position',
}

/** What callers may write for an option that sets an expiry. */
export const EXPIRY_NAMES = 'expires expiresAt expiresIn expiresInSeconds expiry expiration ttl'

const DAY_MS = 86_400_000

/** The fields of an operation for a moment. @throws DbClusterError `INVALID_REQUEST`, `INVALID_VALUE` */
export const momentOf = ({ at, before }: MomentOptions): { readonly atMs?: number; readonly before?: string } => {
  if (before === undefined) return at === undefined ? {} : { atMs: timeOf(at) }
  if (at !== undefined) throw new DbClusterError('INVALID_REQUEST', 'at and before are both set', { hint: 'pass one' })
  parsePosition(String(before), 'before')
  return { before }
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
