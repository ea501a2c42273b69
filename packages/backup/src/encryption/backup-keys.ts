import { createHash } from 'node:crypto'
import { DbClusterError } from '@dbcluster/protocol'
import { generateX25519Identity, identityToRecipient } from 'age-encryption'

/** A file has at most so many keys. A read does a key exchange for each key that does not fit. */
const KEYS_MAX = 16
const KEY = /^AGE-SECRET-KEY-1[0-9A-Z]{58}$/

/** An X25519 identity of age (https://age-encryption.org/v1). */
export interface BackupKey {
  /** Names the key in the store and in messages. It reveals neither of the two below. */
  readonly id: string
  readonly identity: string
  /** It stays secret too, because it is enough to write entries that nodes accept. */
  readonly recipient: string
}

/** The first key encrypts, and all decrypt. */
export type BackupKeys = readonly [BackupKey, ...BackupKey[]]

/** A new key, and the text of a file that has only it. */
export const createBackupKey = async (): Promise<{ readonly id: string; readonly text: string }> => {
  const { id, identity } = await keyOf(await generateX25519Identity())
  return { id, text: `# backup key ${id}\n${identity}\n` }
}

/**
 * Reads a file of identities as `age-keygen` writes it: one on each line, between comments.
 * @param file its path, for the error
 * @throws DbClusterError `KEY_INVALID`. It never quotes the file
 */
export const parseBackupKeys = async (text: string, file: string): Promise<BackupKeys> => {
  const keys: BackupKey[] = []
  for (const [at, raw] of text.split(/\r\n?|\n/).entries()) {
    const line = raw.trim()
    if (line === '' || line.startsWith('#')) continue
    const key = KEY.test(line) ? await keyOf(line).catch(() => undefined) : undefined
    if (key === undefined) throw invalid(`line ${at + 1} of ${file} is no whole key of the form AGE-SECRET-KEY-1…`)
    if (keys.push(key) > KEYS_MAX) throw invalid(`${file} has more than ${KEYS_MAX} keys`)
  }
  const [first, ...others] = keys
  if (first === undefined) throw invalid(`${file} has no key`)
  return [first, ...others]
}

const keyOf = async (identity: string): Promise<BackupKey> => {
  const recipient = await identityToRecipient(identity)
  return { id: createHash('sha256').update(`backup key ${recipient}`).digest('hex').slice(0, 16), identity, recipient }
}

const invalid = (message: string): DbClusterError =>
  new DbClusterError('KEY_INVALID', message, {
    hint: 'copy the key file from another node. For a store without a key, `dbcluster backup new-key FILE` makes one',
  })
