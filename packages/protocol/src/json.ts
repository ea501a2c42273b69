import { toBase64 } from './encoding/base64.js'

/** How {@link writeJson} writes numbers that not all readers of JSON can take. */
export interface WriteJsonOptions {
  /**
   * `digits`: as plain JSON numbers of any length, for readers that parse them exactly. `tagged`: as
   * `{"$int":"…"}`, for readers whose JSON numbers are doubles (JavaScript's `JSON.parse`).
   * @default 'digits'
   */
  readonly bigIntegers?: 'digits' | 'tagged'
  /**
   * `overflow`: as `1e999`, which JavaScript reads as infinity, and Go and Rust refuse. `tagged`: as `{"$real":"Infinity"}`.
   * @default 'overflow'
   */
  readonly infinities?: 'overflow' | 'tagged'
}

/** JSON that is written already. {@link writeJson} puts it in as it is. */
export class RawJson {
  readonly text: string

  constructor(text: string) {
    this.text = text
  }
}

/**
 * Writes JSON with SQL values in it, losing nothing: bigints as the options say, bytes as `{"$blob":"<base64>"}`.
 * A *real* number beyond ±2^53 is written with an exponent, so that no reader takes it for an integer.
 * Properties that are `undefined` are left out.
 */
export const writeJson = (value: unknown, options: WriteJsonOptions = {}): string => {
  const tagged = options.bigIntegers === 'tagged'
  const write = (part: unknown): string => {
    switch (typeof part) {
      case 'string':
        return JSON.stringify(part)
      case 'number':
        return writeNumber(part, options)
      case 'bigint':
        return tagged ? `{"$int":"${part}"}` : part.toString()
      case 'boolean':
        return part ? 'true' : 'false'
      case 'object':
        if (part === null) return 'null'
        if (Array.isArray(part)) return `[${part.map(write).join(',')}]`
        // Base64 has no character that JSON.stringify would look for in vain.
        if (part instanceof Uint8Array) return `{"$blob":"${toBase64(part)}"}`
        return part instanceof RawJson ? part.text : writeObject(part)
      default:
        return 'null'
    }
  }
  const writeObject = (object: object): string => {
    let text = ''
    // Unlike join(), this does not copy large values.
    for (const [name, field] of Object.entries(object)) {
      if (field !== undefined) text += `${text === '' ? '' : ','}${JSON.stringify(name)}:${write(field)}`
    }
    return `{${text}}`
  }
  return write(value)
}

const writeNumber = (value: number, { infinities }: WriteJsonOptions): string => {
  if (Number.isNaN(value)) return 'null'
  if (!Number.isFinite(value)) return infinities === 'tagged' ? `{"$real":"${value}"}` : `${Math.sign(value)}e999`
  if (Object.is(value, -0)) return '-0.0'
  return Number.isSafeInteger(value) || !Number.isInteger(value) ? String(value) : value.toExponential()
}
