import { open } from 'node:fs/promises'

const PIECE_BYTES = 256 * 1024

/**
 * Reads a file from its start. All pieces share one buffer, so each is valid only until the next one. A stream allocates each piece, and
 * V8 collects the garbage of the whole heap after every few dozen megabytes of those.
 * @throws Error of the file system; the reason of the signal
 */
export async function* filePieces(path: string, signal?: AbortSignal): AsyncGenerator<Buffer, void, void> {
  const file = await open(path, 'r')
  try {
    const buffer = Buffer.allocUnsafe(PIECE_BYTES)
    for (;;) {
      signal?.throwIfAborted()
      const { bytesRead } = await file.read(buffer, 0, buffer.length, null)
      if (bytesRead === 0) return
      yield buffer.subarray(0, bytesRead)
    }
  } finally {
    await file.close()
  }
}
