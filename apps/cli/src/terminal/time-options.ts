import { parseDuration } from '@dbcluster/protocol'
import { InvalidArgumentError, Option } from 'commander'

/** A time that a user has typed. */
interface TypedTime {
  readonly ms: number
  /** True if the text has no time zone or is not in a standard format. The command then shows the user how it interpreted the text. */
  readonly isGuessed: boolean
}

/** The value of a time option: milliseconds since 1970, or a duration that was counted from this machine's clock. */
export type GivenTime = number | { readonly byOwnClockMs: number }

const DAY_MS = 86_400_000
/** The latest time that RFC 3339 can express: the end of the year 9999. */
const LAST_MS = 253_402_300_799_999
const TEXT_MAX_CHARS = 80

/** Matches an RFC 3339 timestamp. The seconds, the time zone and the whole time of day are optional. */
const TIME = /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d(?::\d\d(?:\.\d{1,9})?)?) ?(Z|UTC|[+-]\d\d(?::?\d\d)?)?)?$/i
/** Matches dates in other formats: the output of the Unix `date` command, dates in email headers, and dates with slashes. */
const OTHER_DATE = /^(?=.*\b\d{4}\b).*(?:[a-z]{3}|\d\/\d+\/\d)/i
const CLOCK_AND_ZONE = /\d{1,2}:\d\d\S*(?: [AP]M)?|\b(?:GMT|UTC?|[ECMP][SD]T)\b\S*|\s[+-]\d{4}/gi

/** Parses a duration such as `90d`, `1d12h` or `30m` into milliseconds. Returns undefined if the text is not a duration. */
const readDuration = (text: string): number | undefined => {
  const [, days, rest = ''] = /^(?:(\d{1,5})d)?(.*)$/.exec(text) ?? []
  const restMs = days !== undefined && rest === '' ? 0 : parseDuration(rest)
  return restMs === undefined ? undefined : Number(days ?? 0) * DAY_MS + restMs
}

const readDistance = (text: string): number | undefined => (text === 'now' ? 0 : readDuration(text))

/** Parses the value of an option as a positive duration, and returns it in milliseconds. */
export const durationOption = (text: string): number => {
  const ms = readDuration(text)
  if (ms !== undefined && ms > 0) return ms
  throw new InvalidArgumentError('Expected a duration such as 90d, 720h or 30m.')
}

/**
 * Parses a time, the word `now`, or a duration relative to `nowMs`. `2026-12-17T16:30` is local time, but the bare date `2026-12-17` is midnight UTC.
 * @param direction the meaning of a duration: -1 for "ago", 1 for "from now"
 * @throws InvalidArgumentError
 */
export const readTime = (text: string, nowMs: number, direction: 1 | -1): TypedTime => {
  const durationMs = readDistance(text)
  const time = durationMs === undefined ? readDate(text) : { ms: nowMs + direction * durationMs, isGuessed: false }
  if (time !== undefined && time.ms >= 0 && time.ms <= LAST_MS) return time
  throw new InvalidArgumentError(
    time === undefined
      ? `Expected a time such as 2026-12-17T16:30Z or 2026-12-17T17:30:05+01:00, or a duration such as ${direction < 0 ? '10m for 10 minutes ago' : '2d for 2 days from now'}.`
      : 'There is no such time in the years 1970 to 9999: check the day and the hour.',
  )
}

/** Parses a date. Returns NaN in `ms` for an impossible day such as February 30, which `Date.parse` would silently move into March. */
const readDate = (text: string): TypedTime | undefined => {
  const [, day, clock, zone] = TIME.exec(text) ?? []
  if (day !== undefined) {
    const exists = new Date(day).getUTCDate() === Number(day.slice(-2))
    const offset = zone?.replace(/^[ZU].*/i, 'Z').replace(/^(.\d\d):?(\d\d)?$/, (_, h, m = '00') => `${h}:${m}`)
    const ms = Date.parse(clock === undefined ? day : `${day}T${clock}${offset ?? ''}`)
    return { ms: exists ? ms : Number.NaN, isGuessed: zone === undefined }
  }
  if (text.length > TEXT_MAX_CHARS || !OTHER_DATE.test(text) || Number.isNaN(Date.parse(text))) return undefined
  const date = text.replace(CLOCK_AND_ZONE, ' ')
  const exists = new RegExp(`\\b0?${new Date(date).getDate()}\\b`).test(date)
  return { ms: exists ? Date.parse(text) : Number.NaN, isGuessed: true }
}

/** Creates an option that parses a {@link GivenTime}. For ambiguous input, the assumed time is printed on standard error. */
export const timeOption = (flags: string, description: string, direction: 1 | -1 = -1): Option => {
  const option = new Option(flags, description)
  return option.argParser((text): GivenTime => {
    const { ms, isGuessed } = readTime(text, Date.now(), direction)
    if (isGuessed) {
      const time = new Date(ms).toISOString()
      process.stderr.write(
        `${option.long} ${JSON.stringify(text)} is read as ${time}. To be exact, write it in this form, with Z or an offset such as +01:00.\n`,
      )
    }
    return readDistance(text) === undefined ? ms : { byOwnClockMs: ms }
  })
}
