import { writeFile } from 'node:fs/promises'
import { checkStoreIdentity, createBackupKey, encryptAll, openBackupStore, readBackupKeys } from '@dbcluster/backup'
import { loadNodeConfig } from '@dbcluster/config'
import { DbClusterError } from '@dbcluster/protocol'
import { readSecretFile } from '@dbcluster/runtime'
import { ProgressLine } from '../../terminal/progress-line.js'
import { formatCount } from '../../terminal/units.js'
import { untilInterrupted } from '../../terminal/until-interrupted.js'
import { onWarnings } from '../../terminal/warnings.js'

/** The options of `dbcluster backup encrypt`. */
export interface EncryptOptions {
  readonly config?: string
  readonly set: readonly string[]
}

/** Writes a new encryption key to `file`. @throws DbClusterError `CONFLICT` if the file exists, `INVALID_REQUEST` if it cannot be written */
export const writeNewKey = async (file: string): Promise<void> => {
  const { id, text } = await createBackupKey()
  await writeFile(file, text, { flag: 'wx', mode: 0o600, flush: true }).catch((cause: NodeJS.ErrnoException) => {
    if (cause.code === 'EEXIST')
      throw new DbClusterError('CONFLICT', `${file} exists`, { hint: 'name a new file: backups may need the old key' })
    const hint = 'name a file in a directory that exists, and that you may write to'
    throw new DbClusterError('INVALID_REQUEST', `${file} cannot be written: ${cause.message}`, { hint, cause })
  })
  process.stdout.write(
    `${file} has the new key ${id}.\nKeep a copy away from the nodes and the store: without it, no backup can be restored.\n`,
  )
}

/**
 * Runs `dbcluster backup encrypt`, which encrypts the existing objects in the backup store.
 * @returns whether everything in the store is now encrypted with the first key of the key file
 * @throws DbClusterError `CONFIG_INVALID`, `KEY_MISSING`, `KEY_INVALID`, `BACKUP_STORE_FAILED`, `CANCELLED`
 */
export const encryptStore = async (
  { config: file, set: sets }: EncryptOptions,
  directory: string,
): Promise<boolean> => {
  const { backup, node } = loadNodeConfig({ file, env: process.env, sets, directory }).config
  if (backup?.encryption === undefined)
    throw new DbClusterError('CONFIG_INVALID', `the configuration has no ${backup ? 'key' : 'store'} for backups`, {
      hint: 'give --config with the file of a node that has a store and backup.encryption_key_file',
    })
  const components = { readSecretFile, logger: onWarnings((message) => process.stderr.write(`${message}\n`)) }
  const keys = await readBackupKeys(backup.encryption.keyFile, components)
  const store = await openBackupStore(backup.store, components)
  const progress = new ProgressLine(process.stderr)
  const onProgress = (done: number, all: number): void => progress.show(`${done} of ${formatCount(all, 'object')}`)
  const { rewritten, damaged, keptVersions } = await untilInterrupted(async (signal) => {
    await checkStoreIdentity(store, node.dataDir, signal)
    return encryptAll(store, keys, { signal, onProgress, isStrict: backup.encryption?.isStrict })
  }).finally(() => progress.clear())
  process.stdout.write(`${store.place}: encrypted ${formatCount(rewritten, 'object')} with the key ${keys[0].id}\n`)
  for (const key of damaged) process.stderr.write(`${key} is damaged, and stays as it is\n`)
  if (damaged.length > 0 && backup.encryption.isStrict !== false)
    process.stderr.write(
      'An unencrypted file counts as damaged if it may be forged. To trust such files, add --set backup.encrypted_only=false.\n',
    )
  if (keptVersions > 0)
    process.stderr.write(
      `The bucket keeps ${formatCount(keptVersions, 'old version')}. Repeat this when their lock has ended.\n`,
    )
  return damaged.length + keptVersions === 0
}
