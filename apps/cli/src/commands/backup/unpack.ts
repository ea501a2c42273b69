import { createReadStream, createWriteStream, existsSync } from 'node:fs'
import { mkdtemp, rename, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { pipeline } from 'node:stream/promises'
import { fileURLToPath } from 'node:url'
import { createGunzip } from 'node:zlib'
import { DbClusterError, isDbClusterError } from '@dbcluster/protocol'
import { formatCount } from '../../terminal/units.js'
import { onWarnings } from '../../terminal/warnings.js'

/** The helper program that a node uses to process database copies with SQLite. It is in the same directory as this command. */
const COPIES_PROGRAM = fileURLToPath(new URL('./copies.js', import.meta.url))

/**
 * Converts a backup to a plain SQLite file. As in an export, the node's rewrites of column defaults and triggers are undone.
 * @throws DbClusterError `CONFLICT` when the file exists, `FILE_INVALID`, `KEY_MISSING`, `KEY_INVALID`, `DISK_FULL`
 */
export const unpackBackup = async (
  backup: string,
  file: string,
  { keyFile }: { readonly keyFile?: string } = {},
): Promise<void> => {
  if (existsSync(file)) throw new DbClusterError('CONFLICT', `${file} exists`, { hint: 'name a new file' })
  // Import on demand. Otherwise every command would load SQLite's native binding, and would fail on systems that cannot load it.
  const { createCopies } = await import('@dbcluster/copies')
  const copies = createCopies({ program: COPIES_PROGRAM, version: '' })
  const cancelled = new AbortController()
  const cancel = (): void => cancelled.abort(new DbClusterError('CANCELLED', `cancelled: ${file} was not written`))
  const { signal } = cancelled
  const folder = await mkdtemp(`${file}.`).catch((cause: Error) => {
    const hint = 'name a file in a directory that exists, and that you may write to'
    throw new DbClusterError('INVALID_REQUEST', `${file} cannot be written: ${cause.message}`, { hint, cause })
  })
  process.once('SIGINT', cancel)
  try {
    const [copy, to] = [join(folder, 'copy'), join(folder, 'plain')]
    await gunzip({ from: backup, to: copy, keyFile }, signal)
    await copies.writeOut({ copy, to, format: 'sqlite' }, { signal })
    const { tables, rows } = await copies.countCopy(to, { signal })
    await rename(to, file)
    process.stdout.write(`${file} was written: ${formatCount(rows, 'row')} in ${formatCount(tables, 'table')}\n`)
  } finally {
    process.off('SIGINT', cancel)
    await rm(folder, { recursive: true, force: true })
  }
}

const gunzip = async (
  { from, to, keyFile }: { readonly from: string; readonly to: string; readonly keyFile: string | undefined },
  signal: AbortSignal,
): Promise<void> => {
  const { DecryptionError, decrypt, peek, readBackupKeys } = await import('@dbcluster/backup')
  const { readSecretFile } = await import('@dbcluster/runtime')
  const keys =
    keyFile === undefined ? undefined : await readBackupKeys(keyFile, { readSecretFile, logger: onWarnings() })
  try {
    const { isEncrypted, content } = await peek(createReadStream(from))
    if (isEncrypted && keys === undefined)
      throw new DbClusterError('KEY_MISSING', `${from} is encrypted`, {
        hint: 'give the key of its store with --key-file',
      })
    await pipeline(isEncrypted ? decrypt(content, keys ?? []) : content, createGunzip(), createWriteStream(to), {
      signal,
    })
  } catch (cause) {
    signal.throwIfAborted()
    if (isDbClusterError(cause)) throw cause
    const [what, hint] =
      cause instanceof DecryptionError
        ? [
            `decrypted with ${keyFile}`,
            'use a key that the folder `encryption` of its store names. If you did, the file is damaged',
          ]
        : ['unpacked', 'name a whole file of the backup store that ends in .sqlite.gz']
    throw new DbClusterError('FILE_INVALID', `${from} cannot be ${what}: ${(cause as Error).message}`, { hint, cause })
  }
}
