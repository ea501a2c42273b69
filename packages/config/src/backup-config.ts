import { resolve } from 'node:path'
import { parseDuration } from '@dbcluster/protocol'
import type { Static } from '@sinclair/typebox'
import type { Reporter } from './load-file.js'
import type { BackupSection } from './schema/backup.js'

/** A bucket, with exactly one of `secretAccessKey` and `secretAccessKeyFile` (absolute). */
export interface S3BackupConfig {
  readonly bucket: string
  readonly endpoint: string
  readonly region: string
  readonly prefix: string
  readonly pathStyle: boolean
  readonly accessKeyId: string
  readonly secretAccessKey: string | undefined
  readonly secretAccessKeyFile: string | undefined
  readonly sessionToken?: string | undefined
}

/** Where backups go, how often they are made, and how long they are kept. */
export interface BackupConfig {
  /** An absolute directory, or a bucket. */
  readonly store: { readonly directory: string } | { readonly s3: S3BackupConfig }
  /** The absolute path of the keys, and whether entries without encryption are refused. Absent: nothing is encrypted. */
  readonly encryption?: { readonly keyFile: string; readonly isStrict?: boolean | undefined } | undefined
  readonly intervalMs: number
  readonly keepMs: number
  /** How often new writes are stored and merged, and how long they are kept: at most `keepMs`. Absent: there is no history. */
  readonly history?:
    | { readonly intervalMs: number; readonly mergeIntervalMs: number; readonly keepMs: number }
    | undefined
  /** The scheduled tests of restores. Absent: there are none. */
  readonly tests?: { readonly intervalMs: number; readonly requestsMax: number } | undefined
}

type BackupFile = Static<typeof BackupSection>

const DAY_MS = 86_400_000

/** @returns undefined where no store is configured */
export const toBackupConfig = (file: BackupFile, directory: string): BackupConfig | undefined => {
  const store = toStore(file, directory)
  if (store === undefined) return undefined
  const intervalMs = parseDuration(String(file.interval)) ?? 0
  const history = {
    intervalMs: parseDuration(String(file.history_interval)) ?? 0,
    mergeIntervalMs: parseDuration(String(file.merge_interval)) ?? 0,
    keepMs: Math.min(file.history_days, file.retention_days) * DAY_MS,
  }
  const tests = { intervalMs: parseDuration(String(file.check_interval)) ?? 0, requestsMax: file.check_requests }
  const { encryption_key_file: keyFile, encrypted_only: isStrict } = file
  return {
    ...{ store, intervalMs, keepMs: file.retention_days * DAY_MS },
    ...(keyFile !== undefined && { encryption: { keyFile: resolve(directory, keyFile), isStrict } }),
    ...(history.keepMs > 0 && { history }),
    ...(tests.intervalMs > 0 && { tests }),
  }
}

const toStore = (file: BackupFile, directory: string): BackupConfig['store'] | undefined => {
  if (file.directory !== undefined) return { directory: resolve(directory, file.directory) }
  if (file.s3_bucket === undefined) return undefined
  const secretFile = file.s3_secret_access_key_file
  return {
    s3: {
      bucket: file.s3_bucket,
      endpoint: file.s3_endpoint,
      region: file.s3_region,
      prefix: file.s3_prefix,
      pathStyle: file.s3_path_style,
      accessKeyId: file.s3_access_key_id ?? '',
      secretAccessKey: file.s3_secret_access_key,
      secretAccessKeyFile: secretFile === undefined ? undefined : resolve(directory, secretFile),
      sessionToken: file.s3_session_token,
    },
  }
}

/** One store, and for a bucket a complete access key. */
export const checkBackup = (file: BackupFile, reporter: Reporter): void => {
  const fault = (code: 'CONFLICT' | 'MISSING_KEY', key: keyof BackupFile, message: string): void =>
    reporter.fault(code, [['backup', key]], message)
  if (file.encrypted_only && file.encryption_key_file === undefined)
    fault('MISSING_KEY', 'encrypted_only', 'found encrypted_only without encryption_key_file')
  if (file.s3_bucket === undefined) {
    for (const key of [
      's3_access_key_id',
      's3_secret_access_key',
      's3_secret_access_key_file',
      's3_session_token',
    ] as const)
      if (file[key] !== undefined) fault('MISSING_KEY', key, `found ${key} without s3_bucket`)
    return
  }
  if (file.directory !== undefined)
    fault('CONFLICT', 's3_bucket', 'found directory and s3_bucket, expected one of them')
  if (file.s3_access_key_id === undefined) fault('MISSING_KEY', 's3_bucket', 'expected s3_access_key_id beside it')
  const secrets = [file.s3_secret_access_key, file.s3_secret_access_key_file].filter((secret) => secret !== undefined)
  if (secrets.length === 1) return
  const found = secrets.length === 0 ? 'neither' : 'both'
  const code = secrets.length === 0 ? 'MISSING_KEY' : 'CONFLICT'
  fault(code, 's3_bucket', `found ${found} of s3_secret_access_key and s3_secret_access_key_file, expected one of them`)
}
