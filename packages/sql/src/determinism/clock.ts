import { asciiUpper, quoteIdentifier } from '../identifier.js'

/*
 * Triggers and views read the time when they run, and replicas run them at different times. So each request with writes tells the connection its
 * time, which the request to the Raft log contains, and they read it there. It stands in a setting that keeps nothing but a number of
 * 64 bits: the size to which SQLite shortens a log that is longer, and none is as long as the milliseconds since 1970.
 */
const SETTING = 'journal_size_limit'

/** Tells the connection the time for the triggers and views that run from now on, in milliseconds of Unix time. */
export const setClock = (nowMs: number): string => `PRAGMA ${SETTING}=${Math.trunc(nowMs)}`

/** Reads what {@link setClock} told the connection last. */
export const CLOCK_QUERY = `SELECT ${SETTING} FROM pragma_${SETTING}`

const SECONDS = `${SETTING}/1000.0,'unixepoch'`

/** What stands for the time, by what it replaces. */
const READINGS: Readonly<Record<string, string>> = {
  now: `strftime('%Y-%m-%d %H:%M:%fZ',${SECONDS})`,
  current_date: `date(${SECONDS})`,
  current_time: `time(${SECONDS})`,
  current_timestamp: `datetime(${SECONDS})`,
}

/** Views also run in reads. Their connections have no clock, and a setting far below this. There, SQLite's own time counts. */
const IS_SET = `${SETTING}>1e11`

const plainly = (keyword: string): string => (keyword === 'now' ? `'now'` : asciiUpper(keyword))

const readingOf = (where: 'trigger' | 'view', keyword: string): string =>
  where === 'trigger' ? (READINGS[keyword] ?? '') : `iif(${IS_SET},${READINGS[keyword]},${plainly(keyword)})`

/**
 * Reads the clock. The name of the column keeps what stood there.
 * @param keyword `now` or CURRENT_TIMESTAMP and its like, in lower case
 * @param written the token that it replaces
 */
export const readClock = (where: 'trigger' | 'view', keyword: string, written = ''): string => {
  const isItself = keyword === 'now' ? /^'(?:now|subsec|subsecond)'$/i.test(written) : written.toLowerCase() === keyword
  const original = quoteIdentifier(isItself ? written : plainly(keyword))
  return `(SELECT ${readingOf(where, keyword)}AS ${original} FROM pragma_${SETTING})`
}

const escaped = (text: string): string => text.replace(/[.*+?^${}()|[\]\\]/g, '\\$&')
const ALL_READINGS = Object.keys(READINGS).flatMap((keyword) => [
  readingOf('trigger', keyword),
  readingOf('view', keyword),
])
const CLOCK = `\\(SELECT (?:${ALL_READINGS.map(escaped).join('|')})AS "([^"]*)" FROM pragma_${SETTING}\\)`

/** If a text reads the clock at this offset: what stood there, and the length of the reading. */
export const clockAt = (
  sql: string,
  offset: number,
): { readonly original: string; readonly length: number } | undefined => {
  if (!sql.startsWith('(SELECT ', offset)) return undefined
  const [reading, original] = Object.assign(new RegExp(CLOCK, 'y'), { lastIndex: offset }).exec(sql) ?? []
  return reading === undefined || original === undefined ? undefined : { original, length: reading.length }
}

/** Whether a text may read the clock. */
export const mentionsClock = (sql: string): boolean => sql.includes(SETTING)
