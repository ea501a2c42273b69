import { existsSync } from 'node:fs'
import { DbClusterError, type Logger } from '@dbcluster/protocol'
import { type BackupKeys, parseBackupKeys } from './encryption/backup-keys.js'
import type { S3Config } from './s3/s3-config.js'
import { S3Store } from './s3/s3-store.js'
import type { BackupStore } from './store/backup-store.js'
import { DirectoryStore } from './store/directory-store.js'

/** The settings of an S3 bucket. The secret key is given either directly or as the path of a file. */
interface BucketSettings extends Omit<S3Config, 'secretAccessKey'> {
  readonly secretAccessKey: string | undefined
  readonly secretAccessKeyFile: string | undefined
}

/** Where backups are stored: in a directory, given as an absolute path, or in an S3 bucket. */
export type StoreSettings = { readonly directory: string } | { readonly s3: BucketSettings }

/** What a node needs to open the backup store. */
export interface StoreComponents {
  /** Reads a secret from a file. Resolves to undefined if the file does not exist. */
  readonly readSecretFile: (path: string, logger: Logger) => Promise<string | undefined>
  readonly logger: Logger
}

/** Opens the backup store. @throws DbClusterError `KEY_MISSING` if the bucket's secret key is missing, and the errors of `readSecretFile` */
export const openBackupStore = async (store: StoreSettings, components: StoreComponents): Promise<BackupStore> => {
  if (!('directory' in store))
    return new S3Store({ ...store.s3, secretAccessKey: await secretOf(store.s3, components) })
  const { directory } = store
  // Only warn, because the directory may be on a disk that is mounted later.
  if (!existsSync(directory))
    components.logger.warn('There is no directory for backups, and none is made until it is there', {
      directory,
      advice: 'mount the disk that it is on, or correct backup.directory',
    })
  return new DirectoryStore(directory)
}

/** Reads the encryption keys for backups from a file. @throws DbClusterError `KEY_MISSING`, `KEY_INVALID` */
export const readBackupKeys = async (
  file: string,
  { readSecretFile, logger }: StoreComponents,
): Promise<BackupKeys> => {
  const text = await readSecretFile(file, logger)
  if (text !== undefined) return parseBackupKeys(text, file)
  throw new DbClusterError('KEY_MISSING', `there is no file ${file} with the key of the backups`, {
    hint: 'copy it from another node. For a store without a key, `dbcluster backup new-key FILE` makes one',
  })
}

const secretOf = async (s3: BucketSettings, { readSecretFile, logger }: StoreComponents): Promise<string> => {
  const { secretAccessKey, secretAccessKeyFile: file } = s3
  const secret = secretAccessKey ?? (file === undefined ? undefined : await readSecretFile(file, logger))?.trim()
  if (secret !== undefined) return secret
  throw new DbClusterError('KEY_MISSING', `there is no file ${file} with the secret of the bucket for backups`, {
    hint: 'write the secret access key into it, or correct backup.s3_secret_access_key_file',
  })
}
