/** Reads and writes the wire format of Protocol Buffers (https://protobuf.dev/programming-guides/encoding/), without a schema. */

/** One field of a message. A varint is a bigint; all other types are their bytes. */
export interface ProtobufField {
  readonly number: number
  readonly value: bigint | Buffer
}

const WIRE = { varint: 0, fixed64: 1, bytes: 2, fixed32: 5 } as const
const VARINT_BITS_MAX = 70n

/**
 * The fields of a message, in their order. A field with its default value is absent.
 * @throws Error when the bytes are no message
 */
export const fieldsOf = (message: Uint8Array): readonly ProtobufField[] => {
  const bytes = Buffer.from(message.buffer, message.byteOffset, message.length)
  let at = 0
  const take = (length: number): Buffer => {
    if (at + length > bytes.length) throw malformed()
    at += length
    return bytes.subarray(at - length, at)
  }
  const varint = (): bigint => {
    let value = 0n
    for (let shift = 0n; shift < VARINT_BITS_MAX; shift += 7n) {
      const byte = bytes[at++]
      if (byte === undefined) break
      value |= BigInt(byte & 0x7f) << shift
      if (byte < 0x80) return value
    }
    throw malformed()
  }
  /** Most tags and lengths have one byte, and need no bigint. */
  const small = (): number => ((bytes[at] ?? 0x80) < 0x80 ? bytes.readUInt8(at++) : Number(varint()))
  const read = (wire: number): bigint | Buffer => {
    if (wire === WIRE.varint) return varint()
    if (wire === WIRE.bytes) return take(small())
    if (wire === WIRE.fixed64) return take(8)
    if (wire === WIRE.fixed32) return take(4)
    throw malformed()
  }
  const fields: ProtobufField[] = []
  while (at < bytes.length) {
    const tag = small()
    fields.push({ number: tag >>> 3, value: read(tag & 7) })
  }
  return fields
}

/** The value of a varint field; 0 if it is absent. */
export const numberIn = (fields: readonly ProtobufField[], number: number): number => {
  const value = fields.find((field) => field.number === number)?.value
  return typeof value === 'bigint' ? Number(value) : 0
}

/** The values of a repeated field of bytes, texts or messages. */
export const allBytesIn = (fields: readonly ProtobufField[], number: number): readonly Buffer[] => {
  const values: Buffer[] = []
  for (const { number: own, value } of fields) if (own === number && typeof value !== 'bigint') values.push(value)
  return values
}

/** The value of a field of bytes, a text or a message; empty if it is absent. */
export const bytesIn = (fields: readonly ProtobufField[], number: number): Buffer =>
  allBytesIn(fields, number).at(-1) ?? Buffer.alloc(0)

const malformed = (): Error => new Error('the bytes are no message of Protocol Buffers')

/** Writes one field: a varint below 2 ** 32, or bytes. */
export const encodeField = (number: number, value: number | Uint8Array): Buffer =>
  typeof value === 'number'
    ? Buffer.from([number * 8 + WIRE.varint, value].flatMap(varintOf))
    : Buffer.concat([Buffer.from([number * 8 + WIRE.bytes, value.length].flatMap(varintOf)), value])

const varintOf = (value: number): number[] =>
  value < 0x80 ? [value] : [(value & 0x7f) | 0x80, ...varintOf(value >>> 7)]
