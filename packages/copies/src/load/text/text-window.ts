import { isAscii, isUtf8 } from 'node:buffer'
import { DbClusterError } from '@dbcluster/protocol'
import { tokenAt } from '@dbcluster/sql'
import type { TextFile } from '../../text/text-file.js'

/** The longest statement. A longer one is most likely an unclosed quote. */
export const STATEMENT_MAX_BYTES = 128 * 1024 * 1024

/**
 * The part of a SQL text that is being read. `text` has one character for each byte: so offsets are the same in both, and
 * SQLite's tokens are found as SQLite finds them, whatever the encoding.
 */
export class TextWindow {
  readonly #file: TextFile
  #bytes: Buffer = Buffer.alloc(0)
  #isAscii = true
  /** Bytes of the whole text before this window. */
  #before = 0
  text = ''

  constructor(file: TextFile) {
    this.#file = file
  }

  /** Position in the whole text. */
  offsetOf(at: number): number {
    return this.#before + at
  }

  /**
   * Drops the text before `at` and reads more. For a longer statement the window doubles, so each byte is scanned
   * only a few times.
   * @returns false at the end of the text
   */
  advance(at: number): boolean {
    const rest = this.#bytes.subarray(at)
    const pieces = [rest]
    let length = rest.length
    do {
      const piece = this.#file.next()
      if (piece === undefined) break
      pieces.push(piece)
      length += piece.length
    } while (length < 2 * rest.length)
    if (length > STATEMENT_MAX_BYTES) {
      throw new DbClusterError('SQL_TOO_LARGE', `a statement has more than ${STATEMENT_MAX_BYTES} bytes`, {
        hint: 'is a quote left open?',
        details: { offset: this.offsetOf(at) },
      })
    }
    this.#before += at
    this.#bytes = Buffer.concat(pieces)
    this.#isAscii = isAscii(this.#bytes)
    this.text = this.#bytes.toString('latin1')
    return pieces.length > 1
  }

  /** A piece of SQL as it is. Strings that are not UTF-8 are written as their bytes: JavaScript has no such texts. */
  sql(start: number, end: number): string {
    if (this.#isAscii) return this.text.slice(start, end)
    const bytes = this.#bytes.subarray(start, end)
    return isUtf8(bytes) ? bytes.toString() : withBytesOfStrings(bytes)
  }
}

/** SQL in which each string that is not UTF-8 is written as its bytes. */
export const withBytesOfStrings = (bytes: Buffer): string => {
  const text = bytes.toString('latin1')
  const pieces: string[] = []
  for (let start = 0; start < text.length; ) {
    const { type, end } = tokenAt(text, start)
    const token = bytes.subarray(start, end)
    const isBroken = type === 'string' && !isUtf8(token)
    const content = (): Buffer => Buffer.from(text.slice(start + 1, end - 1).replaceAll("''", "'"), 'latin1')
    pieces.push(isBroken ? `CAST(X'${content().toString('hex')}' AS TEXT)` : token.toString())
    start = end
  }
  return pieces.join('')
}
