import { fileError, lineAt } from './file-error.js'

const SAVE_AS_UTF8 = 'save the file as UTF-8'

/** The text of a migration. */
export interface DecodedText {
  /** Without a byte order mark, and with `\n` at the ends of lines. So it is the same on every system that checks the file out. */
  readonly text: string
  /** The end of each line, as it was written. Empty if all are `\n`. */
  readonly lineEnds: readonly string[]
}

/**
 * Reads a migration. Bytes are UTF-8 or UTF-16. Other encodings are not guessed: a wrong guess would be stored in every database.
 * @throws DbClusterError `FILE_INVALID`
 */
export const decodeText = (file: string, content: string | Uint8Array): DecodedText => {
  const decoded = typeof content === 'string' ? content : decodeBytes(file, content)
  const text = decoded.replace(/^\ufeff/, '').replace(/\r\n?/g, '\n')
  const zero = text.indexOf('\0')
  if (zero >= 0) throw fileError({ file, line: lineAt(text, zero) }, 'the text has a NUL character', SAVE_AS_UTF8)
  const lineEnds = decoded.includes('\r') ? (decoded.match(/\r\n?|\n/g) ?? []) : []
  // `copy` of Windows ends a file with Ctrl-Z.
  return { text: text.endsWith('\x1a') ? text.slice(0, -1) : text, lineEnds }
}

const decodeBytes = (file: string, bytes: Uint8Array): string => {
  const encoding = encodingOf(bytes)
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes)
  } catch {
    const text = new TextDecoder(encoding).decode(bytes)
    const line = lineAt(text, text.indexOf('\ufffd'))
    throw fileError({ file, line }, `the text is not ${encoding.toUpperCase()}`, SAVE_AS_UTF8)
  }
}

/** SQL begins with an ASCII character, so UTF-16 without a mark has a zero in its first two bytes. */
const encodingOf = ([first, second]: Uint8Array): string => {
  if ((first === 0xff && second === 0xfe) || second === 0) return 'utf-16le'
  return (first === 0xfe && second === 0xff) || first === 0 ? 'utf-16be' : 'utf-8'
}
