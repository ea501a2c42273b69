import { isUtf8 } from 'node:buffer'

/** Whether text has the byte order mark of UTF-16, or begins with an ASCII character in it. */
export const isUtf16 = (bytes: Buffer): boolean => /^(?:fffe|feff|00|..00)/.test(bytes.toString('hex', 0, 2))

/**
 * The text of a file with keys. Node.js would replace the bytes of another encoding, and so change a secret without an error.
 * Parsers ignore the text around PEM blocks, so that may have any bytes. A byte order mark is kept.
 * @throws Error that names the encoding, and nothing of the text
 */
export const decodeUtf8 = (bytes: Buffer): string => {
  if (isUtf16(bytes)) throw new Error('the file is UTF-16; save it as UTF-8')
  if (isUtf8(bytes) || bytes.includes('-----BEGIN ')) return bytes.toString()
  throw new Error('the file is not UTF-8, but perhaps Latin-1 or binary; save it as UTF-8')
}
