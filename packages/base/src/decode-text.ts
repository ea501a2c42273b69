/** The encodings that a file shows in its first bytes. */
export type UnicodeEncoding = 'utf-8' | 'utf-16le' | 'utf-16be'

/** The text of a file. */
export interface DecodedText {
  /** With its byte order mark, if it has one. */
  readonly text: string
  readonly encoding: UnicodeEncoding
  /** False if the encoding does not have some of the bytes. The text has U+FFFD in their place. */
  readonly isValid: boolean
}

/** The rule of YAML 1.2 (section 5.2): UTF-16 begins with a byte order mark or an ASCII character, and all else is UTF-8. */
export const unicodeEncodingOf = ([first, second]: Uint8Array): UnicodeEncoding => {
  if ((first === 0xff && second === 0xfe) || second === 0) return 'utf-16le'
  return (first === 0xfe && second === 0xff) || first === 0 ? 'utf-16be' : 'utf-8'
}

/** Reads a migration, a key or a configuration. It guesses no other encoding, because nobody would see a wrong guess. */
export const decodeText = (bytes: Uint8Array): DecodedText => {
  const encoding = unicodeEncodingOf(bytes)
  const decode = (fatal: boolean): string => new TextDecoder(encoding, { fatal, ignoreBOM: true }).decode(bytes)
  try {
    return { text: decode(true), encoding, isValid: true }
  } catch {
    return { text: decode(false), encoding, isValid: false }
  }
}

/**
 * The text of a file with keys. It must be UTF-8, because a binary secret could pass for UTF-16.
 * Parsers ignore the text around PEM blocks, so that may have any bytes.
 * @throws Error that names the encoding, and nothing of the text
 */
export const keyTextOf = (bytes: Uint8Array): string => {
  const { text, encoding, isValid } = decodeText(bytes)
  if (encoding !== 'utf-8') throw new Error('the file is UTF-16; save it as UTF-8')
  if (isValid || text.includes('-----BEGIN ')) return text
  throw new Error('the file is not UTF-8, but perhaps Latin-1 or binary; save it as UTF-8')
}
