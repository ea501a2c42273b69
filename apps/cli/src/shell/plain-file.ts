import { createReadStream, createWriteStream } from 'node:fs'
import { mkdtemp, open, rm, stat } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pipeline } from 'node:stream/promises'
import { createGunzip } from 'node:zlib'
import { DbClusterError, isDbClusterError } from '@dbcluster/protocol'
import { formatBytes } from '../terminal/units.js'

/** How a file begins that is compressed with gzip (RFC 1952). */
const GZIP = 0x1f8b
/** As the default of `limits.import_max_size`. A few megabytes of gzip could fill the disk otherwise. */
const TEMPORARY_MAX_BYTES = 4 * 1024 ** 3

/**
 * Runs a task with a file that can be read several times. The content of a pipe, or of gzip, is in a temporary file meanwhile.
 * @param maxBytes of a temporary file
 * @throws DbClusterError `INVALID_REQUEST` if the file cannot be read, `FILE_INVALID`, `REQUEST_TOO_LARGE`, `DISK_FULL`; what the task throws
 */
export const withPlainFile = async <T>(
  file: string,
  task: (path: string) => Promise<T>,
  maxBytes = TEMPORARY_MAX_BYTES,
): Promise<T> => {
  const hint = 'name a text file that you may read'
  const unreadable = (cause: NodeJS.ErrnoException): never => {
    if (isDbClusterError(cause)) throw cause
    if (cause.code === 'ENOSPC' || cause.code === 'EDQUOT') {
      const hint = 'free some space there, or name another directory in the variable TMPDIR'
      throw new DbClusterError('DISK_FULL', `the content of ${file} does not fit into ${tmpdir()}`, { hint, cause })
    }
    if (cause.code?.startsWith('Z_') === true) {
      const message = `${file}: the file is compressed with gzip, and cannot be unpacked: ${cause.message}`
      const hint = 'copy the file again; `gzip --test FILE` shows whether it is whole'
      throw new DbClusterError('FILE_INVALID', message, { hint, cause })
    }
    throw new DbClusterError('INVALID_REQUEST', `${file} cannot be read: ${cause.message}`, { hint, cause })
  }
  const bounded = async function* (chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    let bytes = 0
    for await (const chunk of chunks) {
      bytes += chunk.length
      if (bytes > maxBytes) {
        const hint = 'nothing was imported: split the file, or unpack it first'
        throw new DbClusterError('REQUEST_TOO_LARGE', `${file} holds more than ${formatBytes(maxBytes)}`, { hint })
      }
      yield chunk
    }
  }
  const isFile = (await stat(file).catch(unreadable)).isFile()
  if (isFile && !(await isGzip(file).catch(unreadable))) return await task(file)
  const folder = await mkdtemp(join(tmpdir(), 'dbcluster-'))
  try {
    const [piped, unpacked] = [isFile ? file : join(folder, 'piped'), join(folder, 'unpacked')]
    if (!isFile) await pipeline(createReadStream(file), bounded, createWriteStream(piped)).catch(unreadable)
    if (!(await isGzip(piped))) return await task(piped)
    await pipeline(createReadStream(piped), createGunzip(), bounded, createWriteStream(unpacked)).catch(unreadable)
    return await task(unpacked)
  } finally {
    await rm(folder, { recursive: true, force: true })
  }
}

const isGzip = async (path: string): Promise<boolean> => {
  const file = await open(path)
  const { buffer } = await file.read(Buffer.alloc(2), 0, 2, 0).finally(() => file.close())
  return buffer.readUInt16BE() === GZIP
}
