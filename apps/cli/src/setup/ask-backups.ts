import { readFile } from 'node:fs/promises'
import { resolve } from 'node:path'
import { createBackupKey } from '@dbcluster/backup'
import { keyTextOf } from '@dbcluster/base'
import type { ParsedSet } from '@dbcluster/config'
import { DbClusterError } from '@dbcluster/protocol'
import { askSecret, askUser } from '../terminal/ask-user.js'
import { setting } from './render-config.js'
import type { Target } from './target.js'

/** The options of `dbcluster init` that replace its questions. */
export interface BackupOptions {
  readonly backupStore?: string
  readonly backupKey?: string
  readonly s3AccessKeyId?: string
  readonly s3SecretFile?: string
}

/** Keys of the section `backup`, and the texts of the files that they name. */
export interface BackupAnswers {
  readonly settings: readonly ParsedSet[]
  /** By their names in the folder `keys`. */
  readonly secrets: Readonly<Record<string, string>>
}

/** The name of the backup key in the folder `keys`. */
export const BACKUP_KEY = 'backup.key'
const S3_SECRET = 's3-secret.key'

const NONE: BackupAnswers = { settings: [], secrets: {} }

/** Asks what the options leave open. Without a terminal, it takes the defaults. @throws DbClusterError `CONFIG_INVALID` */
export const askBackups = async (options: BackupOptions, target: Target, directory: string): Promise<BackupAnswers> => {
  const question = 'Store for backups: a directory that all nodes mount, or https://ENDPOINT/BUCKET [none]: '
  const store = (options.backupStore ?? (await ask(question))) || 'none'
  const isBucket = store.includes('://')
  if (!isBucket && (options.s3AccessKeyId ?? options.s3SecretFile) !== undefined)
    throw invalid('an access key needs a bucket', 'add --backup-store https://ENDPOINT/BUCKET')
  if (store === 'none') {
    if ((options.backupKey ?? 'none') === 'none') return NONE
    throw invalid('--backup-key needs a store', 'add --backup-store')
  }
  const withoutKey = isBucket
    ? await askBucket(store, options, { target, directory })
    : { ...NONE, settings: [setting('backup.directory', resolve(directory, store))] }
  const key =
    (options.backupKey ?? (await ask('Key that encrypts them: new, the file of a key, or none [new]: '))) || 'new'
  if (key === 'none') return withoutKey
  const text = key === 'new' ? await newKey(target) : await read(resolve(directory, key))
  return {
    settings: [...withoutKey.settings, setting('backup.encryption_key_file', target.keyFile(BACKUP_KEY))],
    secrets: { ...withoutKey.secrets, [BACKUP_KEY]: text },
  }
}

const askBucket = async (
  store: string,
  { s3AccessKeyId, s3SecretFile }: BackupOptions,
  { target, directory }: { readonly target: Target; readonly directory: string },
): Promise<BackupAnswers> => {
  const url = URL.canParse(store) ? new URL(store) : undefined
  const [bucket, ...prefix] = url?.pathname.split('/').filter((part) => part !== '') ?? []
  // The error does not quote the URL, which may have a password.
  if (
    url === undefined ||
    !/^https?:$/.test(url.protocol) ||
    bucket === undefined ||
    url.username + url.password !== ''
  )
    throw invalid(
      'the store is not of the form https://ENDPOINT/BUCKET[/PREFIX]',
      'an example is https://s3.eu-west-1.amazonaws.com/backups',
    )
  const id = s3AccessKeyId ?? (await ask('Id of its access key: '))
  const secret =
    s3SecretFile === undefined
      ? await ask('Secret of that key: ', askSecret)
      : await read(resolve(directory, s3SecretFile))
  if (id === '' || secret.trim() === '')
    throw invalid(`the bucket ${bucket} needs an access key`, 'add --s3-access-key-id ID and --s3-secret-file FILE')
  const region = /^s3\.([a-z0-9-]+)\.amazonaws\.com$/.exec(url.hostname)?.[1]
  const settings = [
    setting('backup.s3_endpoint', url.origin),
    setting('backup.s3_bucket', bucket),
    ...(prefix.length > 0 ? [setting('backup.s3_prefix', prefix.join('/'))] : []),
    ...(region === undefined ? [] : [setting('backup.s3_region', region)]),
    setting('backup.s3_access_key_id', id),
    setting('backup.s3_secret_access_key_file', target.keyFile(S3_SECRET)),
  ]
  return { settings, secrets: { [S3_SECRET]: secret } }
}

/** An earlier attempt may have marked the store with its key. */
const newKey = (target: Target): Promise<string> =>
  readFile(target.keyFile(BACKUP_KEY), 'utf8').catch(async () => (await createBackupKey()).text)

/** Standard output is for the API key. */
const ask = async (question: string, how = askUser): Promise<string> =>
  process.stdin.isTTY ? how(question, process.stderr) : ''

const read = (file: string): Promise<string> =>
  readFile(file)
    .then(keyTextOf)
    .catch((cause: NodeJS.ErrnoException) => {
      throw invalid(`${file} cannot be read: ${cause.code ?? cause.message}`, 'name a file that exists')
    })

const invalid = (message: string, hint: string): DbClusterError =>
  new DbClusterError('CONFIG_INVALID', message, { hint })
