const DATE_TIME = /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d?):(\d\d)(?::(\d\d)(\.\d{1,3})?)?)? ?(Z|UTC|[+-]\d\d:\d\d)?$/i
const AGO = /^(\d{1,6}) ?(s|m|min|h|d)(?: ago)?$/i
const UNIT_MS: Readonly<Record<string, number>> = { s: 1_000, m: 60_000, min: 60_000, h: 3_600_000, d: 86_400_000 }

/** A time as it is typed, in the browser's zone: `2026-12-31 14:05:30`. */
export const toTypedTime = (timeMs: number): string =>
  new Date(timeMs - new Date(timeMs).getTimezoneOffset() * 60_000).toISOString().slice(0, 19).replace('T', ' ')

/**
 * Reads a date with a time, or a duration such as `15m` that counts back from now. Without a zone, it is the browser's.
 * @returns RFC 3339, in UTC
 * @throws Error for another text, and for a time that does not exist, such as 30 February or an hour that the clocks skip
 */
export const readTypedTime = (text: string, nowMs: number = Date.now()): string => {
  const timeMs = timeIn(text.trim(), nowMs)
  if (timeMs >= 0) return new Date(timeMs).toISOString()
  throw new Error(
    `${JSON.stringify(text.slice(0, 40))} is no time. Type one such as ${toTypedTime(nowMs)}, or 15m for 15 minutes ago.`,
  )
}

const timeIn = (text: string, nowMs: number): number => {
  const [, count, unit = ''] = AGO.exec(text) ?? []
  if (count !== undefined) return nowMs - Number(count) * (UNIT_MS[unit.toLowerCase()] ?? 0)
  const [, day, hour = '0', minute = '00', second = '00', fraction = '', zone] = DATE_TIME.exec(text) ?? []
  const wall = `${day}T${hour.padStart(2, '0')}:${minute}:${second}`
  const timeMs = Date.parse(`${wall}${fraction}${zone?.replace(/utc|z/i, 'Z') ?? ''}`)
  if (day === undefined || Number.isNaN(timeMs)) return Number.NaN
  const reached = zone === undefined ? toTypedTime(timeMs).replace(' ', 'T') : new Date(`${wall}Z`).toISOString()
  return reached.startsWith(wall) ? timeMs : Number.NaN
}
