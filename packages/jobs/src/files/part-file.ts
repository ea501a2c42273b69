import { open } from 'node:fs/promises'
import { DbClusterError, fromErrorBody } from '@dbcluster/protocol'
import { shortageOf } from '../shortage.js'

/** The location of a byte range in a local file. Any process of this node can read the range. */
export interface FilePart {
  readonly path: string
  /** The offset of the part's first byte. */
  readonly at: number
  readonly length: number
}

/**
 * Turns a result `{ part }`, which points into a file, into `{ bytes }` by reading that file. Other results are returned unchanged.
 * Call this in the process that responds to the client, so that the bytes need not pass through the node's main process.
 * @throws DbClusterError `TRANSFER_NOT_FOUND` when the transfer has ended meanwhile, `OVERLOADED` when the process lacks file descriptors
 */
export const withBytes = async (result: unknown): Promise<unknown> => {
  // The result of a live query also has a field `part`, but there it is a string.
  const { part } = (result ?? {}) as { readonly part?: FilePart | string }
  return typeof part === 'object' ? { bytes: await bytesOf(part) } : result
}

const bytesOf = async ({ path, at, length }: FilePart): Promise<Uint8Array> => {
  const file = await open(path).catch((cause: unknown) => {
    const shortage = shortageOf(cause)
    if (shortage !== undefined) throw fromErrorBody(shortage)
    throw new DbClusterError('TRANSFER_NOT_FOUND', 'the transfer has ended', { hint: 'begin a new one', cause })
  })
  try {
    const bytes = Buffer.allocUnsafeSlow(length)
    const { bytesRead } = await file.read(bytes, 0, length, at)
    return bytes.subarray(0, bytesRead)
  } finally {
    await file.close()
  }
}
