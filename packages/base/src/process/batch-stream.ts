import type { Duplex } from 'node:stream'
import { deserialize, serialize } from 'node:v8'

const LENGTH_BYTES = 4
/** The first byte of a JSON array. The output of `v8.serialize` starts with 0xff. */
const JSON_START = 0x5b
/** JSON escapes a string character by character, and V8's format copies it. The copy is faster for longer strings. */
const JSON_STRING_MAX_CHARS = 512
/** JSON saves only the fixed cost of `v8.serialize`, about 10 µs. For larger batches V8's format is as fast or faster. */
const JSON_MESSAGES_MAX = 4
/** Ends the check of a value that contains itself. */
const JSON_DEPTH_MAX = 16
/** What a value that is no text counts for. */
const VALUE_CHARS = 8

/**
 * Sends arrays of messages over a stream between two processes. A batch costs one system call and one wake-up on each
 * side. Values keep their types, including bigints, bytes, -0 and infinities. A property that is undefined may be omitted.
 */
export class BatchStream<Out, In> {
  readonly #stream: Duplex
  readonly #onBatch: (batch: readonly In[]) => void
  #chunks: Buffer[] = []
  #receivedBytes = 0
  #neededBytes = LENGTH_BYTES

  constructor(stream: Duplex, onBatch: (batch: readonly In[]) => void) {
    this.#stream = stream
    this.#onBatch = onBatch
    stream.on('data', (chunk: Buffer) => this.#receive(chunk))
  }

  /** The batch arrives as a whole. @throws when it holds a value that V8 cannot clone, such as a function */
  send(batch: readonly Out[]): void {
    if (batch.length <= JSON_MESSAGES_MAX && fitsJson(batch)) this.#sendJson(JSON.stringify(batch))
    else this.#sendCloned(batch)
  }

  #sendJson(json: string): void {
    const bodyBytes = Buffer.byteLength(json)
    const frame = Buffer.allocUnsafe(LENGTH_BYTES + bodyBytes)
    frame.writeUInt32LE(bodyBytes)
    frame.write(json, LENGTH_BYTES)
    this.#stream.write(frame)
  }

  /** Sends the batch in V8's format. */
  #sendCloned(batch: readonly Out[]): void {
    const body = serialize(batch)
    const head = Buffer.allocUnsafe(LENGTH_BYTES)
    head.writeUInt32LE(body.length)
    this.#stream.cork()
    this.#stream.write(head)
    this.#stream.write(body)
    this.#stream.uncork()
  }

  #receive(chunk: Buffer): void {
    this.#chunks.push(chunk)
    this.#receivedBytes += chunk.length
    while (this.#receivedBytes >= this.#neededBytes) {
      const [first] = this.#chunks
      const bytes = this.#chunks.length === 1 && first !== undefined ? first : Buffer.concat(this.#chunks)
      const end = LENGTH_BYTES + bytes.readUInt32LE()
      this.#receivedBytes = bytes.length < end ? bytes.length : bytes.length - end
      this.#neededBytes = bytes.length < end ? end : LENGTH_BYTES
      this.#chunks = this.#receivedBytes === 0 ? [] : [bytes.subarray(bytes.length - this.#receivedBytes)]
      if (bytes.length >= end) this.#onBatch(decode(bytes, end) as readonly In[])
    }
  }
}

const decode = (frame: Buffer, end: number): unknown =>
  frame[LENGTH_BYTES] === JSON_START
    ? JSON.parse(frame.toString('utf8', LENGTH_BYTES, end))
    : deserialize(frame.subarray(LENGTH_BYTES, end))

/**
 * Whether JSON carries the value exactly and quickly.
 * @param room roughly the most characters that it may take. It is counted down
 */
export const fitsJson = (value: unknown, room = { chars: Number.POSITIVE_INFINITY }, depth = 0): boolean => {
  room.chars -= typeof value === 'string' ? value.length + 1 : VALUE_CHARS
  if (room.chars < 0) return false
  if (typeof value === 'string') return value.length <= JSON_STRING_MAX_CHARS
  if (typeof value === 'number') return Number.isFinite(value) && !Object.is(value, -0)
  if (typeof value === 'boolean' || value === null) return true
  if (typeof value !== 'object' || depth === JSON_DEPTH_MAX) return false
  if (Array.isArray(value)) {
    for (const item of value) if (!fitsJson(item, room, depth + 1)) return false
    return true
  }
  if (Object.getPrototypeOf(value) !== Object.prototype) return false
  for (const key in value) {
    const item = (value as Record<string, unknown>)[key]
    room.chars -= key.length
    if (item !== undefined && !fitsJson(item, room, depth + 1)) return false
  }
  return true
}
