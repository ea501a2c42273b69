import { decodeText } from '@dbcluster/base/portable'
import { fileError, lineAt } from './file-error.js'

const SAVE_AS_UTF8 = 'save the file as UTF-8'

/** The text of a migration. */
export interface MigrationText {
  /** Without a byte order mark, and with `\n` at the ends of lines. So it is the same on every system that checks the file out. */
  readonly text: string
  /** The end of each line, as it was written. Empty if all are `\n`. */
  readonly lineEnds: readonly string[]
}

/**
 * Reads a migration. Bytes are UTF-8 or UTF-16. Other encodings are not guessed: a wrong guess would be stored in every database.
 * @throws DbClusterError `FILE_INVALID`
 */
export const migrationText = (file: string, content: string | Uint8Array): MigrationText => {
  const decoded = typeof content === 'string' ? content : decodeBytes(file, content)
  const text = decoded.replace(/^\ufeff/, '').replace(/\r\n?/g, '\n')
  const zero = text.indexOf('\0')
  if (zero >= 0) throw fileError({ file, line: lineAt(text, zero) }, 'the text has a NUL character', SAVE_AS_UTF8)
  const lineEnds = decoded.includes('\r') ? (decoded.match(/\r\n?|\n/g) ?? []) : []
  // `copy` of Windows ends a file with Ctrl-Z.
  return { text: text.endsWith('\x1a') ? text.slice(0, -1) : text, lineEnds }
}

const decodeBytes = (file: string, bytes: Uint8Array): string => {
  const { text, encoding, isValid } = decodeText(bytes)
  if (isValid) return text
  const line = lineAt(text, text.indexOf('\ufffd'))
  throw fileError({ file, line }, `the text is not ${encoding.toUpperCase()}`, SAVE_AS_UTF8)
}
