import type { SqlValue } from '@dbcluster/protocol'

/** A terminal shows a blob of this size, such as a UUID, as a whole, and of a larger one the start. */
const BLOB_SHOWN_BYTES = 16
const BLOB_START_BYTES = 4
/** Characters of a text that a terminal shows. */
const TEXT_SHOWN_CHARS = 10_000

/** A value as it is written in SQL. */
export const toLiteral = (value: SqlValue): string => {
  if (value === null) return 'NULL'
  if (typeof value === 'string') return `'${value.replaceAll("'", "''")}'`
  if (value instanceof Uint8Array) return `x'${Buffer.from(value).toString('hex')}'`
  // SQLite has no word for infinity, and reads this as one.
  return String(value).replace('Infinity', '9e999')
}

/** The same for a script that a shell reads again. A NUL would end its statement, and a carriage return would pass for a line end. */
export const toScriptValue = (value: SqlValue): string =>
  typeof value === 'string' && (value.includes('\0') || value.includes('\r'))
    ? `CAST(${toLiteral(Buffer.from(value))} AS TEXT)`
    : toLiteral(value)

/** A value as plain text, for other programs: texts as they are, blobs as SQL has them. */
export const toText = (value: SqlValue, nullText: string): string => {
  if (value === null) return nullText
  return typeof value === 'string' ? value : toLiteral(value)
}

/** A value for people: the start of a long one is enough. */
export const toShown = (value: SqlValue, nullText: string): string => {
  if (value instanceof Uint8Array && value.length > BLOB_SHOWN_BYTES) {
    const start = Buffer.from(value.subarray(0, BLOB_START_BYTES)).toString('hex')
    return `x'${start}…' (${value.length.toLocaleString('en')} bytes)`
  }
  const text = toText(value, nullText)
  return text.length > TEXT_SHOWN_CHARS ? `${text.slice(0, TEXT_SHOWN_CHARS)}…` : text
}
