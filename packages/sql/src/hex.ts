const DIGITS = '0123456789ABCDEF'
const DECODER = new TextDecoder()

/** Two digits for each byte, as SQLite's hex() writes them. */
export const toHex = (bytes: Uint8Array): string => {
  const codes = new Uint8Array(2 * bytes.length)
  for (let at = 0; at < bytes.length; at += 1) {
    const byte = bytes[at] as number
    codes[2 * at] = DIGITS.charCodeAt(byte >> 4)
    codes[2 * at + 1] = DIGITS.charCodeAt(byte & 15)
  }
  return DECODER.decode(codes)
}

/** The bytes behind hexadecimal digits, which are not checked: SQLite wrote them. */
export const fromHex = (hex: string): Uint8Array => {
  const bytes = new Uint8Array(hex.length >> 1)
  for (let at = 0; at < bytes.length; at += 1) bytes[at] = 16 * digitAt(hex, 2 * at) + digitAt(hex, 2 * at + 1)
  return bytes
}

/** In ASCII, the low four bits count from `0`, or from 1 at `A` and `a`. Only letters have bit 6. */
const digitAt = (hex: string, at: number): number => {
  const code = hex.charCodeAt(at)
  return (code & 15) + 9 * (code >> 6)
}
