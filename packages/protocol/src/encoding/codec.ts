import type { Static, TSchema } from '@sinclair/typebox'
import type { ErrorObject, ValidateFunction } from 'ajv/dist/2020.js'
import { decode, type EncodeOptions, encode, Token, Tokenizer, Type } from 'cborg'
import { DbClusterError } from '../errors.js'
import { asReal, isWholeReal } from '../values.js'
import { compileSchema } from './compile-schema.js'

/** A `WholeReal` travels as a float of CBOR. Releases that do not know the mark read that as the plain number. */
const ENCODE_OPTIONS: EncodeOptions = {
  ignoreUndefinedProperties: true,
  typeEncoders: {
    number: (value: number) => (Object.is(value, -0) ? new Token(Type.float, value) : null),
    Object: (value: object) => (isWholeReal(value) ? new Token(Type.float, value.$real) : null),
  },
}

/** Encodes a message as CBOR (RFC 8949): bytes and 64-bit integers have forms of their own there. */
export const encodeMessage = (message: unknown): Uint8Array => encode(message, ENCODE_OPTIONS)

/** The defaults of cborg, which it does not pass to a tokenizer of ours. */
const TOKENIZER_OPTIONS = { allowIndefinite: true, allowUndefined: true, allowBigInt: true }

const UTF8 = new TextDecoder('utf-8', { ignoreBOM: true })

/** Keeps what cborg would drop: U+FEFF at the beginning of a text or key, and that a whole number came as a float. */
class ExactTokens extends Tokenizer {
  override next(): Token {
    const head = this.pos()
    const token = super.next()
    if (token.type === Type.float) return new Token(Type.float, asReal(token.value), token.encodedLength)
    if (token.type !== Type.string) return token
    const { data } = this
    // Lengths from 24 on follow the first byte, in 1, 2, 4 or 8 bytes (RFC 8949, section 3).
    const minor = (data[head] ?? 0) & 31
    const start = head + 1 + (minor < 24 ? 0 : 2 ** (minor - 24))
    if (data[start] !== 0xef || data[start + 1] !== 0xbb || data[start + 2] !== 0xbf) return token
    return new Token(Type.string, UTF8.decode(data.subarray(start, this.pos())), token.encodedLength)
  }
}

/** Decodes CBOR without checking its shape; bounded by the frame that brought it. @throws DbClusterError `INVALID_REQUEST` */
export const decodeMessage = (bytes: Uint8Array): unknown => {
  try {
    // Blobs are slices of this array, and a slice of a Buffer would be no copy.
    const data = new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length)
    return decode(data, { tokenizer: new ExactTokens(data, TOKENIZER_OPTIONS) })
  } catch (cause) {
    throw new DbClusterError('INVALID_REQUEST', `a message of ${bytes.length} bytes is not CBOR`, { cause })
  }
}

/** Checks values against one schema, all faults in one go. */
export interface Checker<T> {
  /** The value itself, now typed. @throws DbClusterError `INVALID_REQUEST` naming every fault */
  check(value: unknown): T
  is(value: unknown): value is T
}

const describe = (error: ErrorObject): string => {
  const at = error.instancePath === '' ? 'the message' : error.instancePath.slice(1).replaceAll('/', '.')
  const extra = error.keyword === 'additionalProperties' ? ` (${String(error.params.additionalProperty)})` : ''
  return `${at} ${error.message ?? 'is invalid'}${extra}`
}

/** Compiles a schema, at its first use. */
export const createChecker = <S extends TSchema>(schema: S): Checker<Static<S>> => {
  let compiled: ValidateFunction | undefined
  const validate = (value: unknown): boolean => {
    compiled ??= compileSchema(schema)
    return compiled(value) as boolean
  }
  return {
    is: (value): value is Static<S> => validate(value),
    check: (value) => {
      if (validate(value)) return value as Static<S>
      const faults = (compiled?.errors ?? []).map(describe)
      throw new DbClusterError('INVALID_REQUEST', `a message was refused: ${faults.join('; ')}`)
    },
  }
}
