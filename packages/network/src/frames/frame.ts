/**
 * A frame on a request stream: payload length (4 bytes, big endian), type (1 byte), request id (4 bytes, big endian),
 * payload. The side that opened the stream sends requests, cancels and messages; the other answers, errors and a goodbye.
 */
export const HEADER_BYTES = 9

/** Frame types by name; the numbers are the wire's. */
export const FRAME = {
  /** Asks; answered by one `answer` or `error` with the same id. */
  request: 1,
  answer: 2,
  /** An error body, CBOR. */
  error: 3,
  /** The asker doesn't wait for this id any more. No payload. */
  cancel: 4,
  /** One-way; the id is 0. */
  message: 5,
  /** The answering side leaves: what it has not answered by now it has not accepted. No payload; the id is 0. */
  goodbye: 6,
} as const

export type FrameType = (typeof FRAME)[keyof typeof FRAME]

export interface Frame {
  readonly type: FrameType
  readonly id: number
  readonly payload: Uint8Array
}

/** Whether a byte is a type that this version knows. */
export const isFrameType = (value: number): value is FrameType => value >= FRAME.request && value <= FRAME.goodbye

/** Payloads up to this size are copied behind their header, so that a frame is one piece of memory. */
const COPY_MAX_BYTES = 4_096

/** The frame as pieces to be sent in this order. */
export const encodeFrame = ({ type, id, payload }: Frame): readonly Uint8Array[] => {
  const copied = payload.length <= COPY_MAX_BYTES
  const head = Buffer.allocUnsafe(HEADER_BYTES + (copied ? payload.length : 0))
  head.writeUInt32BE(payload.length, 0)
  head.writeUInt8(type, 4)
  head.writeUInt32BE(id, 5)
  if (!copied) return [head, payload]
  head.set(payload, HEADER_BYTES)
  return [head]
}

/** The frame that these bytes are, header and payload. */
export const decodeFrame = (bytes: Uint8Array): Frame => ({
  type: bytes[4] as FrameType,
  id: uint32At(bytes, 5),
  payload: bytes.subarray(HEADER_BYTES),
})

/** Reads a big-endian number. A `DataView` would be one more object for each read. */
export const uint32At = (bytes: Uint8Array, at: number): number => Buffer.prototype.readUInt32BE.call(bytes, at)
