/* libSQL's vectors of 32-bit floats (https://docs.turso.tech/features/ai-and-embeddings). Errors have libSQL's words where it has them. */

/** The most dimensions that a vector can have, as in libSQL. */
export const VECTOR_DIMENSIONS_MAX = 65_536

/** libSQL ends a vector of an odd length with a byte for its type. A vector of 32-bit floats usually has none. */
const TYPE_FLOAT32 = 1
const FLOAT = /^[-+]?(?:\d+(?:\.\d*)?|\.\d+)(?:e[-+]?\d+)?$/i
const QUOTED_MAX_CHARS = 40

/**
 * What libSQL's `vector32()` gives: floats of four bytes each, little-endian.
 * @param value a text such as `[1,0.5]`, or such bytes. A bigint is an INTEGER, and a number is a REAL
 * @throws Error for any other value
 */
export const vectorBytes = (value: unknown): Uint8Array => {
  if (typeof value === 'string') return fromText(value.trim())
  if (ArrayBuffer.isView(value)) return fromBlob(value as Uint8Array)
  const type = value === null ? 'NULL' : typeof value === 'bigint' ? 'INTEGER' : 'FLOAT'
  throw new Error(`vector: unexpected value type: got ${type}, expected TEXT or BLOB`)
}

const fromBlob = (blob: Uint8Array): Uint8Array => {
  const bytes = blob.length % 4 === 1 && blob.at(-1) === TYPE_FLOAT32 ? blob.subarray(0, -1) : blob
  if (bytes.length % 4 !== 0)
    throw new Error(
      `vector: a blob of ${blob.length} bytes is no vector of 32-bit floats, the only supported type: store the values with vector32()`,
    )
  checkSize(bytes.length / 4)
  return bytes
}

const fromText = (text: string): Uint8Array => {
  if (!text.startsWith('[')) throw new Error("vector: must start with '['")
  const end = text.indexOf(']')
  if (end < 0) throw new Error("vector: must end with ']'")
  if (end < text.length - 1) throw new Error("vector: non-space symbols after closing ']' are forbidden")
  const list = text.slice(1, end).trim()
  const items = list === '' ? [] : list.split(',', VECTOR_DIMENSIONS_MAX + 1)
  checkSize(items.length)
  const floats = new DataView(new ArrayBuffer(4 * items.length))
  for (let at = 0; at < items.length; at++) {
    const item = (items[at] as string).trim()
    if (!FLOAT.test(item))
      throw new Error(`vector: invalid float at position ${at}: '${item.slice(0, QUOTED_MAX_CHARS)}'`)
    floats.setFloat32(4 * at, Number(item), true)
  }
  return new Uint8Array(floats.buffer)
}

const checkSize = (dimensions: number): void => {
  if (dimensions > VECTOR_DIMENSIONS_MAX)
    throw new Error(`vector: max size exceeded: ${dimensions} > ${VECTOR_DIMENSIONS_MAX}`)
}
