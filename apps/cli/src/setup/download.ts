import { createHash } from 'node:crypto'
import { createReadStream, createWriteStream } from 'node:fs'
import { pipeline } from 'node:stream/promises'
import { DbClusterError, isDbClusterError } from '@dbcluster/protocol'
import { ProgressLine } from '../terminal/progress-line.js'
import { formatBytes } from '../terminal/units.js'

/** Of an archive, and of the program in it. */
export const ARCHIVE_MAX_BYTES = 200_000_000
/** A download ends when no byte arrives for so long. */
const SILENCE_MS = 60_000

/**
 * Copies a URL or a file, and shows the progress.
 * @returns its SHA-256 in hexadecimal digits
 * @throws DbClusterError `RQLITED_NOT_FOUND`, `FILE_INVALID` if it is too large, and the reason of the signal
 */
export const download = async (source: URL | string, file: string, interrupted: AbortSignal): Promise<string> => {
  const name = source instanceof URL ? source.origin + source.pathname : source
  const [hash, progress, silent] = [createHash('sha256'), new ProgressLine(process.stderr), new AbortController()]
  const timer = setTimeout(() => silent.abort(new Error(`nothing arrived for ${SILENCE_MS / 1_000} s`)), SILENCE_MS)
  const signal = AbortSignal.any([interrupted, silent.signal])
  async function* count(chunks: AsyncIterable<Uint8Array>): AsyncIterable<Uint8Array> {
    let bytes = 0
    for await (const chunk of chunks) {
      bytes += chunk.length
      if (bytes > ARCHIVE_MAX_BYTES)
        throw new DbClusterError('FILE_INVALID', `${name} is larger than ${formatBytes(ARCHIVE_MAX_BYTES)}`)
      timer.refresh()
      hash.update(chunk)
      progress.showStatus('rqlite', { phase: 'downloading', bytes })
      yield chunk
    }
  }
  try {
    await pipeline(count(await open(source, signal)), createWriteStream(file), { signal })
    return hash.digest('hex')
  } catch (error) {
    interrupted.throwIfAborted()
    if (isDbClusterError(error)) throw error
    const { message } = ((error as Error).cause ?? error) as Error
    throw new DbClusterError('RQLITED_NOT_FOUND', `cannot get ${name}: ${message}`, {
      hint: 'nothing was installed. Try again, or download the archive elsewhere and pass --from and --sha256',
      cause: error,
    })
  } finally {
    clearTimeout(timer)
    progress.clear()
  }
}

const open = async (source: URL | string, signal: AbortSignal): Promise<AsyncIterable<Uint8Array>> => {
  if (!(source instanceof URL)) return createReadStream(source)
  const response = await fetch(source, { signal })
  const isDowngraded = source.protocol === 'https:' && !response.url.startsWith('https:')
  if (response.ok && response.body !== null && !isDowngraded) return response.body
  await response.body?.cancel()
  throw new Error(isDowngraded ? 'it redirects to plain HTTP' : `the server answered with ${response.status}`)
}
