// No library is used: `@exodus/bytes`, the fastest strict one, takes twice as long to decode large blobs, and adds 3 KB to the SDK.

/** What we use of Node's Buffer. It is 10 to 50 times as fast as the functions that browsers have too. */
interface NodeBuffer {
  from(text: string, encoding: 'base64'): Uint8Array
  from(memory: ArrayBufferLike, start: number, length: number): { toString(encoding: 'base64'): string }
}

/** Undefined in browsers. Bundlers add a copy of Buffer only to code that names it as a global variable. */
const nodeBuffer = (): NodeBuffer | undefined => (globalThis as { readonly Buffer?: NodeBuffer }).Buffer

/** Arguments of one call of String.fromCharCode: engines have a bound on them. */
const CHARS_AT_ONCE = 0x2000

/** Standard base64 with padding. */
export const toBase64 = (bytes: Uint8Array): string => {
  const node = nodeBuffer()
  if (node !== undefined) return node.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('base64')
  let binary = ''
  for (let at = 0; at < bytes.length; at += CHARS_AT_ONCE) {
    // Ten times as fast as spreading the piece.
    binary += Reflect.apply(String.fromCharCode, undefined, bytes.subarray(at, at + CHARS_AT_ONCE))
  }
  return btoa(binary)
}

/** The bytes behind standard base64 with padding, in memory of their own; undefined when the text is anything else. */
export const fromBase64 = (text: string): Uint8Array | undefined => {
  const node = nodeBuffer()
  const bytes = node === undefined ? decode(text) : decodeInNode(text, node)
  // Both decoders accept white space and missing padding. Then the text and its bytes differ in length.
  return bytes?.length === decodedLength(text) ? bytes : undefined
}

const decodeInNode = (text: string, node: NodeBuffer): Uint8Array | undefined => {
  // Buffer reads these two as "+" and "/". It skips all other characters that are not base64.
  if (text.includes('-') || text.includes('_')) return undefined
  const bytes = node.from(text, 'base64')
  // Short ones share their memory with others.
  return bytes.length === bytes.buffer.byteLength ? new Uint8Array(bytes.buffer) : new Uint8Array(bytes)
}

const decode = (text: string): Uint8Array | undefined => {
  let binary: string
  try {
    binary = atob(text)
  } catch {
    return undefined
  }
  const bytes = new Uint8Array(binary.length)
  for (let at = 0; at < bytes.length; at += 1) bytes[at] = binary.charCodeAt(at)
  return bytes
}

const decodedLength = (text: string): number => {
  const padding = text.endsWith('==') ? 2 : text.endsWith('=') ? 1 : 0
  return (text.length / 4) * 3 - padding
}
