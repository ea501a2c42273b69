import { LABEL_PREFIX } from '@dbcluster/metadata'
import {
  DbClusterError,
  DURATION_MAX_MS,
  formatDuration,
  hasLoneSurrogate,
  LIMITS,
  type NamedSetting,
  parseBytes,
  parseDuration,
  SETTING_ROWS,
  type SettingsChange,
  type SettingValue,
  type SettingValues,
} from '@dbcluster/protocol'

const LABEL_KEY = /^[A-Za-z0-9][A-Za-z0-9._/-]*$/
/** Control characters, which could move the cursor of a terminal or forge a line of output. */
const CONTROL = /[\p{Cc}\u2028\u2029\u202a-\u202e\u2066-\u2069]/u
const SHOWN_MAX_CHARS = 60
const TIME = /^(\d{4}-\d\d-\d\d)T\d\d:\d\d(:\d\d(\.\d{1,9})?)?(Z|[+-]\d\d:\d\d)$/
const DAY_MS = 86_400_000
const EXPIRY_MAX_DAYS = 3_650

/**
 * Validates a change of settings, and converts the values to the form that the database's metadata record stores.
 * @param labels the database's current labels
 * @throws DbClusterError `INVALID_VALUE`
 */
export const readChange = (
  change: SettingsChange,
  labels: Readonly<Record<string, string>>,
  nowMs: number = Date.now(),
): SettingValues<SettingValue | null> => {
  const values: Record<string, SettingValue | null> = {}
  for (const row of SETTING_ROWS) {
    if (row.name === 'labels' || row.kind === 'labels') continue
    const given = change[row.name]
    if (given === null || given === false) values[row.name] = null
    else if (given !== undefined) values[row.name] = READERS[row.kind](row, given, nowMs)
  }
  if (change.labels === null) for (const key of Object.keys(labels)) values[LABEL_PREFIX + key] = null
  for (const [key, text] of Object.entries(change.labels ?? {})) {
    checkLabel(key, text ?? '')
    values[LABEL_PREFIX + key] = text
  }
  return values
}

/** Validates one kind of setting, such as a duration, and returns the value to store in the metadata. */
type Reader = (row: NamedSetting, given: SettingValue, nowMs: number) => SettingValue

const readDuration: Reader = ({ name, zero }, given) => {
  const ms = parseDuration(String(given))
  if (ms !== undefined && ms <= DURATION_MAX_MS && (ms > 0 || !/[1-9]/.test(String(given)))) return ms
  const hint = `write a duration with its unit, such as 30s, 5m or 1h30m, from 1ms to ${formatDuration(DURATION_MAX_MS)}; 0 ${zero}`
  throw invalid(name, given, hint)
}

/** Parses a size in bytes. A nonzero size that rounds to 0 is refused, because 0 means "no limit". */
const readSize: Reader = ({ name, zero }, given) => {
  const text = String(given)
  const bytes = /^\d+$/.test(text) ? Number(text) : parseBytes(text)
  if (bytes !== undefined && Number.isSafeInteger(bytes) && (bytes > 0 || !/[1-9]/.test(text))) return bytes
  const hint = `write a whole number of bytes, or a size such as 10MiB, with B, KB, KiB, MB, MiB, GB or GiB; 0 ${zero}`
  throw invalid(name, given, hint)
}

const readTime: Reader = ({ name }, value, nowMs) => {
  const given = String(value)
  const atMs = parseTime(given) ?? nowMs + (parseDays(given) ?? Number.NaN)
  if (!Number.isNaN(atMs)) return checkExpiry(atMs, nowMs, given, name)
  const hint = 'write a time with its zone, such as 2030-01-31T12:00:00Z, or a duration from now, such as 2d or 1h30m'
  throw invalid(name, given, hint)
}

const READERS = { switch: (): true => true, duration: readDuration, size: readSize, time: readTime }

/**
 * Checks that `atMs` is a valid expiry time.
 * @param given the caller's text, for the error message
 * @returns `atMs` unchanged
 * @throws DbClusterError `INVALID_VALUE` for a time in the past, or too far ahead
 */
export const checkExpiry = (atMs: number, nowMs: number, given: string, name = 'expires_at'): number => {
  if (atMs > nowMs && atMs <= nowMs + EXPIRY_MAX_DAYS * DAY_MS) return atMs
  const now = `it is ${new Date(nowMs).toISOString()} on this node`
  throw invalid(name, given, `${now}: choose a later time, at most ${EXPIRY_MAX_DAYS} days ahead`)
}

const parseTime = (text: string): number | undefined => {
  const [, day = ''] = TIME.exec(text) ?? []
  // Check that the day exists, because Date.parse would accept February 30 as a day in March.
  return new Date(day).toJSON()?.startsWith(day) ? Date.parse(text) : undefined
}

/** Parses a duration that may begin with days, such as `1d12h`, into milliseconds. */
const parseDays = (text: string): number | undefined =>
  parseDuration(text.replace(/^(\d+(?:\.\d+)?)d/, (_, days) => `${Number(days) * 24}h`))

const checkLabel = (key: string, text: string): void => {
  if (key.length > LIMITS.labelKeyChars || !LABEL_KEY.test(key)) {
    const hint = `use letters, digits, ".", "_", "-" and "/", starting with a letter or digit, at most ${LIMITS.labelKeyChars} characters`
    throw invalid('the key of a label', key, hint)
  }
  if (text.length > LIMITS.labelValueChars || CONTROL.test(text) || hasLoneSurrogate(text))
    throw invalid(
      `the label ${key}`,
      text,
      `use at most ${LIMITS.labelValueChars} characters, and no control characters`,
    )
}

const invalid = (what: string, given: SettingValue, hint: string): DbClusterError => {
  const shown =
    typeof given === 'string' && given.length > SHOWN_MAX_CHARS ? `${given.slice(0, SHOWN_MAX_CHARS)}…` : given
  return new DbClusterError('INVALID_VALUE', `${what} cannot be ${JSON.stringify(shown)}`, { hint })
}
