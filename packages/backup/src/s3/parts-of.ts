/** Cuts a stream into pieces of exactly this size; the last one is smaller, and may be empty. */
export async function* partsOf(
  content: AsyncIterable<Uint8Array>,
  partBytes: number,
): AsyncGenerator<Uint8Array<ArrayBuffer>, undefined> {
  let pieces: Uint8Array[] = []
  let filled = 0
  for await (const chunk of content) {
    for (let taken = 0; taken < chunk.length; ) {
      const piece = chunk.subarray(taken, taken + partBytes - filled)
      pieces.push(piece)
      filled += piece.length
      taken += piece.length
      if (filled < partBytes) continue
      yield Buffer.concat(pieces)
      pieces = []
      filled = 0
    }
  }
  yield Buffer.concat(pieces)
}
