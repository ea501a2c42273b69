import { createReadStream, createWriteStream } from 'node:fs'
import { open, rename } from 'node:fs/promises'
import { dirname } from 'node:path'
import { pipeline } from 'node:stream/promises'
import { createGunzip } from 'node:zlib'
import { DbClusterError } from '@dbcluster/protocol'
import { checkFreeSpace, checkImportSize } from '@dbcluster/replica'

/** The first two bytes of a gzip file (RFC 1952). */
const GZIP = 0x1f8b
/** The gzip header of a backup: fastest compression, no file name, no time. */
const BACKUP_HEADER = '1f8b08000000000004'
const CHUNK_BYTES = 1024 * 1024

/**
 * Decompresses a gzip file, such as a backup, in place. Other files stay unchanged.
 * @param maxBytes the size limit of an import, which applies to the decompressed content
 * @returns whether the file had the same gzip header as a backup
 * @throws DbClusterError `FILE_INVALID`, `REQUEST_TOO_LARGE`, `DISK_FULL`
 */
export const unpackUpload = async (path: string, maxBytes: number, signal: AbortSignal): Promise<boolean> => {
  const file = await open(path)
  const { buffer } = await file.read(Buffer.alloc(9), 0, 9, 0).finally(() => file.close())
  if (buffer.readUInt16BE() !== GZIP) return false
  const bounded = async function* (chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    let bytes = 0
    for await (const chunk of chunks) {
      bytes += chunk.length
      checkImportSize(bytes, maxBytes)
      await checkFreeSpace(dirname(path), chunk.length)
      yield chunk
    }
  }
  const unpacked = `${path}.unpacked`
  const gunzip = createGunzip({ chunkSize: CHUNK_BYTES })
  try {
    await pipeline(createReadStream(path), gunzip, bounded, createWriteStream(unpacked, { mode: 0o600 }), { signal })
  } catch (cause) {
    const { code, message } = cause as NodeJS.ErrnoException
    if (!String(code).startsWith('Z_')) throw cause
    throw new DbClusterError('FILE_INVALID', `the file is compressed with gzip, and cannot be unpacked: ${message}`, {
      hint: 'copy the file again; `gzip --test FILE` shows whether it is whole',
      cause,
    })
  }
  await rename(unpacked, path)
  return buffer.toString('hex') === BACKUP_HEADER
}
