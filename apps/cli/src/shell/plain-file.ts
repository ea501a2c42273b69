import { createReadStream, createWriteStream } from 'node:fs'
import { mkdtemp, open, rm, stat } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pipeline } from 'node:stream/promises'
import { createGunzip } from 'node:zlib'
import { DbClusterError } from '@dbcluster/protocol'

/** How a file begins that is compressed with gzip (RFC 1952). */
const GZIP = 0x1f8b

/**
 * Runs a task with a file that can be read several times. The content of a pipe, or of gzip, is in a temporary file meanwhile.
 * @throws DbClusterError `INVALID_REQUEST` if the file cannot be read, `FILE_INVALID`; what the task throws
 */
export const withPlainFile = async <T>(file: string, task: (path: string) => Promise<T>): Promise<T> => {
  const hint = 'name a text file that you may read'
  const unreadable = (cause: Error): never => {
    throw new DbClusterError('INVALID_REQUEST', `${file} cannot be read: ${cause.message}`, { hint, cause })
  }
  const isFile = (await stat(file).catch(unreadable)).isFile()
  if (isFile && !(await isGzip(file).catch(unreadable))) return await task(file)
  const folder = await mkdtemp(join(tmpdir(), 'dbcluster-'))
  try {
    const [piped, unpacked] = [isFile ? file : join(folder, 'piped'), join(folder, 'unpacked')]
    if (!isFile) await pipeline(createReadStream(file), createWriteStream(piped)).catch(unreadable)
    if (!(await isGzip(piped))) return await task(piped)
    await pipeline(createReadStream(piped), createGunzip(), createWriteStream(unpacked)).catch((cause: Error) => {
      throw new DbClusterError(
        'FILE_INVALID',
        `the file is compressed with gzip, and cannot be unpacked: ${cause.message}`,
        {
          hint: 'copy the file again; `gzip --test FILE` shows whether it is whole',
          cause,
        },
      )
    })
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
