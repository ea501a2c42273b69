import { decodeMessage } from '@dbcluster/protocol'

const SLOT_BITS = 15
/** Values that the pool remembers: those of about a thousand databases. A new value replaces the one with the same hash. */
const SLOTS = 2 ** SLOT_BITS
/** Longer texts are not shared. A Raft id fits. */
const TEXT_MAX_BYTES = 104

/** The major types of CBOR, and its two booleans (RFC 8949, section 3). */
const [UNSIGNED, TEXT, ARRAY, MAP] = [0, 3, 4, 5]
const [FALSE, TRUE] = [0xf4, 0xf5]
const UTF8 = new TextDecoder('utf-8', { ignoreBOM: true })
const UNUSUAL = new RangeError('this CBOR needs the general decoder')

type Fields = Record<string, unknown>

/**
 * Decodes CBOR so that equal texts and objects become one value. Records, votes and replicas repeat the same peer ids, clocks and
 * decrees. A node keeps them for every database and never changes them, so they can be shared.
 *
 * The pool reads only the types that they usually have, and leaves all else to `decodeMessage`. The result is equal either way.
 */
export class ValuePool {
  readonly #texts = new Array<string>(SLOTS).fill('')
  /** The bytes of each text. They compare several times faster than its characters. */
  readonly #textBytes = new DataView(new ArrayBuffer(SLOTS * TEXT_MAX_BYTES))
  readonly #objectHashes = new Int32Array(SLOTS)
  readonly #objects = new Array<object | undefined>(SLOTS).fill(undefined)
  #view: DataView = new DataView(new ArrayBuffer(0))
  #bytes: Uint8Array = new Uint8Array()
  #at = 0
  /** The hash of the value that was read last. */
  #hash = 0

  /** @throws DbClusterError `INVALID_REQUEST` if the bytes are not CBOR */
  decode(bytes: Uint8Array): unknown {
    this.#bytes = bytes
    this.#view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
    this.#at = 0
    try {
      const value = this.#value()
      if (this.#at !== bytes.length) throw UNUSUAL
      return value
    } catch {
      return decodeMessage(bytes)
    }
  }

  #value(): unknown {
    const head = this.#view.getUint8(this.#at++)
    this.#hash = head
    if (head === FALSE || head === TRUE) return head === TRUE
    const type = head >> 5
    const argument = this.#argument(head & 31)
    if (type === UNSIGNED) {
      this.#hash = argument | 0
      return argument
    }
    if (argument > this.#bytes.length - this.#at) throw UNUSUAL
    if (type === TEXT) return this.#text(argument)
    if (type === MAP) return this.#map(argument)
    if (type === ARRAY) return this.#array(argument)
    throw UNUSUAL
  }

  /** A number or a length. From 24 on, it follows in 1, 2, 4 or 8 bytes. */
  #argument(minor: number): number {
    if (minor < 24) return minor
    let argument = 0
    for (let left = 1 << (minor - 24); left > 0; left -= 1) argument = 256 * argument + this.#view.getUint8(this.#at++)
    if (minor > 27 || argument > Number.MAX_SAFE_INTEGER) throw UNUSUAL
    return argument
  }

  #text(length: number): string {
    const start = this.#at
    const end = start + length
    let hash = length
    let at = start
    for (; at + 4 <= end; at += 4) hash = mix(hash, this.#view.getInt32(at))
    for (; at < end; at += 1) hash = mix(hash, this.#view.getUint8(at))
    this.#at = end
    this.#hash = hash
    const slot = slotOf(hash)
    const known = this.#texts[slot] ?? ''
    if (known.length === length && this.#hasText(slot, start)) return known
    const text = UTF8.decode(this.#bytes.subarray(start, end))
    // The comparison of lengths above is right only for ASCII.
    if (text.length !== length || length > TEXT_MAX_BYTES) return text
    this.#texts[slot] = text
    for (at = 0; at < length; at += 1)
      this.#textBytes.setUint8(slot * TEXT_MAX_BYTES + at, this.#view.getUint8(start + at))
    return text
  }

  /** Whether a slot has the bytes that were read since `start`. */
  #hasText(slot: number, start: number): boolean {
    const offset = slot * TEXT_MAX_BYTES - start
    let at = start
    for (; at + 4 <= this.#at; at += 4)
      if (this.#view.getInt32(at) !== this.#textBytes.getInt32(offset + at)) return false
    for (; at < this.#at; at += 1) if (this.#view.getUint8(at) !== this.#textBytes.getUint8(offset + at)) return false
    return true
  }

  #map(size: number): object {
    const fields: Fields = {}
    let hash = MAP
    for (let left = size; left > 0; left -= 1) {
      const key = this.#value()
      if (typeof key !== 'string' || key === '__proto__') throw UNUSUAL
      hash = mix(hash, this.#hash)
      fields[key] = this.#value()
      hash = mix(hash, this.#hash)
    }
    return this.#share(fields, hash)
  }

  #array(length: number): object {
    // An array that grows by `push` allocates at least 17 items.
    const items = new Array<unknown>(length)
    let hash = ARRAY
    for (let at = 0; at < length; at += 1) {
      items[at] = this.#value()
      hash = mix(hash, this.#hash)
    }
    return this.#share(items, hash)
  }

  #share(value: object, hash: number): object {
    this.#hash = hash
    const slot = slotOf(hash)
    const known = this.#objectHashes[slot] === hash ? this.#objects[slot] : undefined
    if (known !== undefined && haveSameParts(value as Fields, known as Fields)) return known
    this.#objects[slot] = value
    this.#objectHashes[slot] = hash
    return value
  }
}

/** Fibonacci hashing (Knuth, volume 3, section 6.4): the high bits depend on all parts. */
const mix = (hash: number, part: number): number => Math.imul(hash ^ (hash >>> 16) ^ part, 0x9e37_79b1)

const slotOf = (hash: number): number => hash >>> (32 - SLOT_BITS)

/** The parts are shared already, so equal parts are identical. */
const haveSameParts = (a: Fields, b: Fields): boolean => {
  if (Array.isArray(a) !== Array.isArray(b)) return false
  for (const key in a) if (a[key] !== b[key]) return false
  return Object.keys(a).length === Object.keys(b).length
}
