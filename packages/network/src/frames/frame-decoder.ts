import { DbClusterError } from '@dbcluster/protocol'
import { decodeFrame, type Frame, HEADER_BYTES, isFrameType, uint32At } from './frame.js'

const NOTHING = new Uint8Array(0)

/** Cuts a stream of chunks into frames. Pure: the same bytes give the same frames however they are chunked. */
export class FrameDecoder {
  readonly #payloadMaxBytes: number
  #memory = NOTHING
  /** The beginning of a frame that isn't complete, in the memory above. */
  #partial = NOTHING
  #violation: DbClusterError | undefined

  /** Payloads above `payloadMaxBytes` are a violation. */
  constructor(payloadMaxBytes: number) {
    this.#payloadMaxBytes = payloadMaxBytes
  }

  /** Bytes held of a frame that isn't complete. */
  get pendingBytes(): number {
    return this.#partial.length
  }

  /**
   * The frames that this chunk completes. Payloads may be views of the chunk.
   * @throws DbClusterError `INVALID_REQUEST` at an unknown type or an oversize frame, and ever after
   */
  push(chunk: Uint8Array): Frame[] {
    if (this.#violation !== undefined) throw this.#violation
    const frames: Frame[] = []
    let rest = chunk
    while (rest.length > 0) {
      const isWhole = this.#partial.length === 0 && rest.length >= this.#expectedBytes(rest)
      const expected = this.#expectedBytes(isWhole ? rest : this.#partial)
      const taken = rest.subarray(0, expected - this.#partial.length)
      rest = rest.subarray(taken.length)
      const frame = isWhole ? taken : this.#append(taken, expected)
      if (frame.length < this.#expectedBytes(frame)) continue
      frames.push(decodeFrame(frame))
      this.#memory = NOTHING
      this.#partial = NOTHING
    }
    return frames
  }

  /** Length of the frame that begins like this, or of its header as long as that isn't complete. */
  #expectedBytes(frame: Uint8Array): number {
    if (frame.length < HEADER_BYTES) return HEADER_BYTES
    const [length, type] = [uint32At(frame, 0), frame[4] as number]
    if (!isFrameType(type)) throw this.#violated(`frame type ${type} is unknown`)
    if (length <= this.#payloadMaxBytes) return HEADER_BYTES + length
    throw this.#violated(`a frame announces ${length} bytes, more than the ${this.#payloadMaxBytes} allowed`)
  }

  /** The memory grows with what really arrives, whatever the header claims. */
  #append(part: Uint8Array, expected: number): Uint8Array {
    const length = this.#partial.length + part.length
    if (length > this.#memory.length) {
      this.#memory = new Uint8Array(Math.min(expected, 2 * length))
      this.#memory.set(this.#partial)
    }
    this.#memory.set(part, this.#partial.length)
    this.#partial = this.#memory.subarray(0, length)
    return this.#partial
  }

  #violated(what: string): DbClusterError {
    this.#violation = new DbClusterError('INVALID_REQUEST', `a peer broke the framing: ${what}`)
    return this.#violation
  }
}
