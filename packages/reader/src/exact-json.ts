import { writeJson } from '@dbcluster/protocol'
import { ReadFailure } from './read-failure.js'

const PLACE = /\{"\$blob":(\d+)\}/g

/** A character of a JavaScript string takes at most so many bytes in UTF-8. */
const CHAR_MAX_BYTES = 3

/**
 * Writes the values of one result, and counts its size while it grows. SQLite's JSON functions round reals and leave blobs out, so
 * these values pass through {@link ExactJson.write}. A number is the placeholder of each blob until the text is complete, because those
 * functions take long for large texts.
 */
export class ExactJson {
  readonly #bytesMax: number
  readonly #forms: number
  readonly #blobs: Uint8Array[] = []
  #blobBytes = 0
  #textChars = 0
  #rowChars = 0

  /** @param forms how often each value is written: twice if the rows come as arrays and as objects */
  constructor(bytesMax: number, forms = 1) {
    this.#bytesMax = bytesMax
    this.#forms = forms
  }

  /** A value as JSON, or the placeholder of a blob. @throws ReadFailure `bytes` */
  write(value: unknown): string {
    if (!(value instanceof Uint8Array)) return writeJson(value)
    this.#blobBytes += value.length / this.#forms
    this.#check(0)
    return `{"$blob":${this.#blobs.push(value) - 1}}`
  }

  /** Counts a text before it is copied into its row: one row can be much larger than the limit. @throws ReadFailure `bytes` */
  chargeText(bytes: number): void {
    this.#textChars += bytes / CHAR_MAX_BYTES / this.#forms
    this.#check(this.#textChars)
  }

  /** Counts the characters of a row as JSON. @throws ReadFailure `bytes` */
  chargeRow(chars: number): void {
    this.#rowChars += chars
    this.#check(this.#rowChars)
  }

  /** The complete rows as arrays, with their blobs. @throws ReadFailure `bytes` */
  finish(rows: string): string {
    this.#check(rows.length)
    return this.withBlobs(rows)
  }

  /** Replaces the placeholders with their blobs. A backslash stands before each quote in a text of the tenant, so no text looks like a placeholder. */
  withBlobs(json: string): string {
    if (this.#blobs.length === 0) return json
    return json.replace(PLACE, (_, number: string) => writeJson(this.#blobs[Number(number)]))
  }

  #check(chars: number): void {
    if (chars + this.#blobBytes > this.#bytesMax) throw new ReadFailure('bytes', `more than ${this.#bytesMax} bytes`)
  }
}
