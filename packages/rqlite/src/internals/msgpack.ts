/** The part of MessagePack (https://github.com/msgpack/msgpack/blob/master/spec.md) that hashicorp/raft uses, on disk and on the wire. */

/** Texts are bytes too: Go's encoder writes both alike. An extension is its bytes, without its type. */
export type Packed = null | boolean | number | Buffer | readonly Packed[] | { readonly [key: string]: Packed }

const [NIL, FALSE, TRUE, UINT_64, TEXT_32, ARRAY_32, MAP_32] = [0xc0, 0xc2, 0xc3, 0xcf, 0xdb, 0xdd, 0xdf]

/** Raft's messages are nested three deep. */
const LEVELS_MAX = 8

/** Reads one value after the other. Bytes in the values share the memory of the input. */
export class Unpacker {
  readonly #bytes: Buffer
  #at = 0

  constructor(bytes: Buffer) {
    this.#bytes = bytes
  }

  /** @throws RangeError while bytes are missing; Error for a type that Raft does not use */
  next(level = 0): Packed {
    if (level > LEVELS_MAX) throw new Error(`MessagePack with more than ${LEVELS_MAX} levels`)
    const type = this.#unsigned(1)
    if (type < 0x80) return type
    if (type < 0x90) return this.#map(type - 0x80, level)
    if (type < 0xa0) return this.#array(type - 0x90, level)
    if (type < NIL) return this.#take(type - 0xa0)
    if (type === NIL) return null
    if (type === FALSE || type === TRUE) return type === TRUE
    if (type >= 0xc4 && type <= 0xc6) return this.#take(this.#unsigned(2 ** (type - 0xc4)))
    if (type === 0xc7) return this.#take(this.#unsigned(1) + 1).subarray(1)
    if (type >= 0xcc && type <= 0xd3) return this.#unsigned(2 ** (type & 3))
    if (type >= 0xd4 && type <= 0xd8) return this.#take(2 ** (type - 0xd4) + 1).subarray(1)
    if (type >= 0xd9 && type <= TEXT_32) return this.#take(this.#unsigned(2 ** (type - 0xd9)))
    if (type === 0xdc || type === ARRAY_32) return this.#array(this.#unsigned(type === ARRAY_32 ? 4 : 2), level)
    if (type === 0xde || type === MAP_32) return this.#map(this.#unsigned(type === MAP_32 ? 4 : 2), level)
    throw new Error(`MessagePack of the unexpected type ${type}`)
  }

  /** The next value, which must be a map. */
  nextMap(): Readonly<Record<string, Packed>> {
    const value = this.next()
    if (typeof value !== 'object' || value === null || Buffer.isBuffer(value) || Array.isArray(value))
      throw new Error('MessagePack that is no map')
    return value as Record<string, Packed>
  }

  #array(length: number, level: number): readonly Packed[] {
    const items: Packed[] = []
    while (items.length < length) items.push(this.next(level + 1))
    return items
  }

  #map(size: number, level: number): Packed {
    const map: Record<string, Packed> = {}
    for (let count = 0; count < size; count += 1) map[String(this.next(level + 1))] = this.next(level + 1)
    return map
  }

  /** Raft has no negative numbers, so a signed integer is read like this too. */
  #unsigned(size: number): number {
    const at = this.#at
    this.#at += size
    return size === 8 ? Number(this.#bytes.readBigUInt64BE(at)) : this.#bytes.readUIntBE(at, size)
  }

  #take(length: number): Buffer {
    if (this.#at + length > this.#bytes.length) throw new RangeError('MessagePack that ends too early')
    this.#at += length
    return this.#bytes.subarray(this.#at - length, this.#at)
  }
}

/** Encodes a value whose numbers are whole and not negative. It always takes the longest form of a type, which every decoder accepts. */
export const pack = (value: Packed): Buffer => {
  const parts: Buffer[] = []
  const add = (part: Packed): void => {
    if (part === null || typeof part === 'boolean') parts.push(Buffer.from([part === null ? NIL : part ? TRUE : FALSE]))
    else if (typeof part === 'number') parts.push(head(UINT_64, part, 8))
    else if (Buffer.isBuffer(part)) parts.push(head(TEXT_32, part.length), part)
    else if (Array.isArray(part)) {
      parts.push(head(ARRAY_32, part.length))
      for (const item of part) add(item)
    } else {
      parts.push(head(MAP_32, Object.keys(part).length))
      for (const [key, item] of Object.entries(part)) {
        add(Buffer.from(key))
        add(item)
      }
    }
  }
  add(value)
  return Buffer.concat(parts)
}

const head = (type: number, number: number, size: 4 | 8 = 4): Buffer => {
  const bytes = Buffer.allocUnsafe(1 + size).fill(type)
  if (size === 4) bytes.writeUInt32BE(number, 1)
  else bytes.writeBigUInt64BE(BigInt(number), 1)
  return bytes
}
