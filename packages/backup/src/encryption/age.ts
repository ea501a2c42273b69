import { setImmediate as nextTurn } from 'node:timers/promises'
import { Decrypter, Encrypter } from 'age-encryption'
import type { BackupKey } from './backup-keys.js'

const MAGIC = Buffer.from('age-encryption.org/v1\n')
/** The header for one X25519 recipient with the nonce, and the tag of each chunk (https://age-encryption.org/v1). */
const FORMAT = { headBytes: 184, chunkBytes: 64 * 1024, tagBytes: 16 } as const
/** The cipher runs on the main thread, so it gets only so much at a time. */
const PIECE_BYTES = 256 * 1024

/** Content could not be decrypted: it was changed, or none of the keys fits. */
export class DecryptionError extends Error {}

/** The size of so many bytes after {@link encrypt}. */
export const encryptedSize = (bytes: number): number =>
  FORMAT.headBytes + bytes + FORMAT.tagBytes * Math.max(1, Math.ceil(bytes / FORMAT.chunkBytes))

/** @throws what the content throws */
export async function* encrypt(content: AsyncIterable<Uint8Array>, key: BackupKey): AsyncGenerator<Uint8Array> {
  const encrypter = new Encrypter()
  encrypter.addRecipient(key.recipient)
  yield* await encrypter.encrypt(streamOf(inPieces(content)))
}

/**
 * Yields only what is authenticated. Content that was cut off throws at its end.
 * @throws DecryptionError; what the content throws
 */
export async function* decrypt(
  content: AsyncIterable<Uint8Array>,
  keys: readonly BackupKey[],
): AsyncGenerator<Uint8Array> {
  const decrypter = new Decrypter()
  for (const { identity } of keys) decrypter.addIdentity(identity)
  const pieces = inPieces(content)
  const failures: unknown[] = []
  try {
    yield* await decrypter.decrypt(streamOf(pieces, (error) => failures.push(error)))
  } catch (cause) {
    throw failures[0] ?? new DecryptionError(cause instanceof Error ? cause.message : String(cause))
  } finally {
    // After a failure in the header, the library leaves its input open.
    await pieces.return(undefined).catch(() => undefined)
  }
}

/** Content whose beginning was read. */
export interface Peeked {
  readonly isEncrypted: boolean
  /** All of it. */
  readonly content: AsyncGenerator<Uint8Array>
  /** Ends the source, however much was read. */
  close(): Promise<unknown>
}

/** Reads enough of a content to see whether it is an age file. */
export const peek = async (source: AsyncIterable<Uint8Array>): Promise<Peeked> => {
  const chunks = source[Symbol.asyncIterator]()
  let head: Uint8Array = new Uint8Array()
  while (head.length < MAGIC.length) {
    const next = await chunks.next()
    if (next.done === true) break
    head = head.length === 0 ? next.value : Buffer.concat([head, next.value])
  }
  const all = async function* (): AsyncGenerator<Uint8Array> {
    yield head
    yield* { [Symbol.asyncIterator]: () => chunks }
  }
  return {
    isEncrypted: MAGIC.equals(head.subarray(0, MAGIC.length)),
    content: all(),
    close: async () => chunks.return?.(),
  }
}

async function* inPieces(content: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  for await (const chunk of content)
    for (let from = 0; from < chunk.length; from += PIECE_BYTES) {
      if (from > 0) await nextTurn()
      yield chunk.subarray(from, from + PIECE_BYTES)
    }
}

const streamOf = (
  pieces: AsyncGenerator<Uint8Array>,
  onFailed?: (error: unknown) => void,
): ReadableStream<Uint8Array> =>
  new ReadableStream({
    pull: async (controller) => {
      const next = await pieces.next().catch((error: unknown) => {
        onFailed?.(error)
        throw error
      })
      if (next.done === true) controller.close()
      else controller.enqueue(next.value)
    },
    cancel: async () => void (await pieces.return(undefined)),
  })
