/** What SQLite's `unhex(text, '-{}')` makes 16 bytes of. Writes use that, so both must accept the same texts. */
const UUID_TEXT = /^[-{}]*(?:[\da-f]{2}[-{}]*){16}(?=\0|$)/i

/** The 32 digits of a UUID, which is a text or a blob. Undefined for any other value. */
const digitsOf = (value: unknown): string | undefined => {
  if (value instanceof Uint8Array) return value.length === 16 ? Buffer.from(value).toString('hex') : undefined
  return typeof value === 'string' ? UUID_TEXT.exec(value)?.[0].replace(/[-{}]/g, '').toLowerCase() : undefined
}

/** Turso's `uuid_str`. */
export const uuidText = (value: unknown): string | null =>
  digitsOf(value)?.replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-') ?? null

/** Turso's `uuid_blob`. */
export const uuidBytes = (value: unknown): Uint8Array | null => {
  const digits = digitsOf(value)
  return digits === undefined ? null : new Uint8Array(Buffer.from(digits, 'hex'))
}

/** Turso's `uuid7_timestamp_ms`. */
export const uuidTimeMs = (value: unknown): bigint | null => {
  const digits = digitsOf(value)
  return digits?.[12] === '7' ? BigInt(`0x${digits.slice(0, 12)}`) : null
}
