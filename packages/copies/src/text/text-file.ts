import { closeSync, fstatSync, openSync, readSync } from 'node:fs'
import { lineError } from './line-error.js'

/** Bytes that are read at a time. */
const CHUNK_BYTES = 64 * 1024

/** A text file, and how to read it. */
export interface TextSource {
  readonly path: string
  /** A name of the WHATWG Encoding Standard. Bytes of `utf-8` are passed on unchecked. */
  readonly encoding: string
  /** Length of the byte order mark. */
  readonly start: number
  /** Line ends that are replaced by a line feed. @default none */
  readonly lineEnd?: '\r\n' | '\r' | undefined
}

/** A text file from its beginning to its end, as bytes of UTF-8. */
export class TextFile {
  readonly size: number
  readonly #source: TextSource
  readonly #file: number
  readonly #decoder: TextDecoder | undefined
  #read: number
  /** A carriage return at the end of the last piece. A line feed may follow it. */
  #held = ''

  /** @param isStrict false: invalid bytes become U+FFFD */
  constructor(source: TextSource, isStrict = true) {
    this.#source = source
    this.#file = openSync(source.path, 'r')
    this.size = fstatSync(this.#file).size
    this.#read = source.start
    if (source.encoding !== 'utf-8') this.#decoder = new TextDecoder(source.encoding, { fatal: isStrict })
  }

  /** Bytes of the file that have been read. */
  get bytesRead(): number {
    return this.#read
  }

  /** The next piece; undefined at the end. @throws DbClusterError `FILE_INVALID` for bytes that the encoding does not have */
  next(): Buffer | undefined {
    const chunk = Buffer.allocUnsafe(CHUNK_BYTES)
    const length = readSync(this.#file, chunk, 0, CHUNK_BYTES, this.#read)
    this.#read += length
    const bytes = this.#withLineFeeds(this.#decoded(chunk.subarray(0, length)), length === 0)
    return length === 0 && bytes.length === 0 ? undefined : bytes
  }

  close(): void {
    closeSync(this.#file)
  }

  #decoded(bytes: Buffer): Buffer {
    if (this.#decoder === undefined) return bytes
    try {
      // Without `stream`, Node.js 20 and 22 decode windows-1252 as ISO 8859-1, which has no euro sign.
      return Buffer.from(this.#decoder.decode(bytes, { stream: bytes.length > 0 }))
    } catch {
      const line = lineOf(this.#source, (piece) => piece.indexOf('\ufffd'))
      throw lineError(line, `the text is not ${this.#source.encoding}`, 'name its encoding (--encoding)')
    }
  }

  #withLineFeeds(bytes: Buffer, isLast: boolean): Buffer {
    const { lineEnd } = this.#source
    if (lineEnd === undefined) return bytes
    const text = this.#held + bytes.toString('latin1')
    this.#held = !isLast && text.endsWith('\r') ? '\r' : ''
    const whole = text.slice(0, text.length - this.#held.length)
    return Buffer.from(whole.replace(lineEnd === '\r' ? /\r\n?/g : /\r\n/g, '\n'), 'latin1')
  }
}

/** The pieces of a text, as {@link TextFile} gives them. */
export function* piecesOf(source: TextSource, isStrict = true): Generator<Buffer, void, undefined> {
  const file = new TextFile(source, isStrict)
  try {
    for (let piece = file.next(); piece !== undefined; piece = file.next()) yield piece
  } finally {
    file.close()
  }
}

/** The first piece of a text. */
export const headOf = (source: TextSource): Buffer => {
  const [head = Buffer.alloc(0)] = piecesOf(source, false)
  return head
}

/**
 * The line number of the first offset that `find` returns.
 * @param find gets each piece and the number of bytes before it. It returns the offset in this piece, or -1
 */
export const lineOf = (source: TextSource, find: (piece: Buffer, before: number) => number): number => {
  let [line, before, last] = [1, 0, 0]
  for (const piece of piecesOf(source, false)) {
    const at = find(piece, before)
    for (const byte of at < 0 ? piece : piece.subarray(0, at)) {
      if (byte === 13 || (byte === 10 && last !== 13)) line += 1
      last = byte
    }
    if (at >= 0) break
    before += piece.length
  }
  return line
}

/** The number of the line that has the byte at this offset of the text. */
export const lineAt = (source: TextSource, offset: number): number =>
  lineOf(source, (piece, before) => (offset < before + piece.length ? offset - before : -1))
