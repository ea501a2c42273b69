import { LABEL_PREFIX } from '@dbcluster/metadata'
import {
  DbClusterError,
  DURATION_MAX_MS,
  formatDuration,
  hasLoneSurrogate,
  LIMITS,
  parseBytes,
  parseDuration,
  type SettingsChange,
  type SettingValue,
  type SettingValues,
} from '@dbcluster/protocol'

const LABEL_KEY = /^[A-Za-z0-9][A-Za-z0-9._/-]*$/
/** They could move the cursor of a terminal, or forge a line. */
const CONTROL = /[\p{Cc}\u2028\u2029\u202a-\u202e\u2066-\u2069]/u
const SHOWN_MAX_CHARS = 60

/**
 * Checks a change of settings, and gives it the form of the record.
 * @param labels those that the database has now
 * @throws DbClusterError `INVALID_VALUE`
 */
export const readChange = (
  change: SettingsChange,
  labels: Readonly<Record<string, string>>,
): SettingValues<SettingValue | null> => {
  const values: Record<string, SettingValue | null> = {}
  const { hibernation_timeout: timeout, max_size: size } = change
  if (timeout !== undefined) values.hibernation_timeout = timeout === null ? null : readTimeout(timeout)
  if (size !== undefined) values.max_size = size === null ? null : readSize(size)
  for (const name of ['read_only', 'protected'] as const)
    if (change[name] !== undefined) values[name] = change[name] || null
  if (change.labels === null) for (const key of Object.keys(labels)) values[LABEL_PREFIX + key] = null
  for (const [key, text] of Object.entries(change.labels ?? {})) {
    checkLabel(key, text ?? '')
    values[LABEL_PREFIX + key] = text
  }
  return values
}

const readTimeout = (given: string | number): number => {
  const ms = parseDuration(String(given))
  if (ms !== undefined && ms <= DURATION_MAX_MS && (ms > 0 || !/[1-9]/.test(String(given)))) return ms
  const hint = `write a duration with its unit, such as 30s, 5m or 1h30m, from 1ms to ${formatDuration(DURATION_MAX_MS)}; 0 keeps the database awake`
  throw invalid('hibernation_timeout', given, hint)
}

/** A size that is rounded to 0 must not pass for "no limit". */
const readSize = (given: string | number): number => {
  const text = String(given)
  const bytes = /^\d+$/.test(text) ? Number(text) : parseBytes(text)
  if (bytes !== undefined && Number.isSafeInteger(bytes) && (bytes > 0 || !/[1-9]/.test(text))) return bytes
  const hint =
    'write a whole number of bytes, or a size such as 10MiB, with B, KB, KiB, MB, MiB, GB or GiB; 0 is no limit'
  throw invalid('max_size', given, hint)
}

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

const invalid = (what: string, given: string | number, hint: string): DbClusterError => {
  const shown =
    typeof given === 'string' && given.length > SHOWN_MAX_CHARS ? `${given.slice(0, SHOWN_MAX_CHARS)}…` : given
  return new DbClusterError('INVALID_VALUE', `${what} cannot be ${JSON.stringify(shown)}`, { hint })
}
