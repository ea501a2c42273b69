import { LIMITS } from '@dbcluster/protocol/client'

/** The content of a file to upload. A string is treated as SQL text, not as a path. */
export type FileSource =
  | string
  | Uint8Array
  | ArrayBuffer
  | Blob
  | ReadableStream<Uint8Array>
  | AsyncIterable<Uint8Array>

/** Splits a file into parts of equal size. The last part is shorter, and may be empty. Calls `onChunk` for each chunk read from `source`. */
export async function* partsOf(
  source: FileSource,
  onChunk?: () => void,
): AsyncGenerator<Uint8Array<ArrayBuffer>, void, undefined> {
  let part = new Uint8Array(LIMITS.partBytes)
  let filled = 0
  for await (const chunk of chunksOf(source)) {
    onChunk?.()
    for (let at = 0; at < chunk.length; ) {
      const piece = chunk.subarray(at, at + part.length - filled)
      part.set(piece, filled)
      at += piece.length
      filled += piece.length
      if (filled < part.length) continue
      yield part
      part = new Uint8Array(LIMITS.partBytes)
      filled = 0
    }
  }
  yield part.slice(0, filled)
}

/** Size of a source in bytes. Undefined for a string or a stream. */
export const sizeOf = (source: FileSource): number | undefined => {
  if (source instanceof Blob) return source.size
  return source instanceof Uint8Array || source instanceof ArrayBuffer ? source.byteLength : undefined
}

async function* chunksOf(source: FileSource): AsyncGenerator<Uint8Array, void, undefined> {
  if (typeof source === 'string') yield new TextEncoder().encode(source)
  else if (source instanceof Uint8Array) yield source
  else if (source instanceof ArrayBuffer) yield new Uint8Array(source)
  else if (Symbol.asyncIterator in source) yield* source
  else yield* readStream(source instanceof Blob ? source.stream() : source)
}

/** Iterates over a stream with a reader, because not every browser supports `for await` on streams. */
async function* readStream(stream: ReadableStream<Uint8Array>): AsyncGenerator<Uint8Array, void, undefined> {
  const reader = stream.getReader()
  try {
    for (;;) {
      const { done, value } = await reader.read()
      if (done) return
      yield value
    }
  } finally {
    reader.cancel().catch(() => undefined)
  }
}
