import { randomBytes } from 'node:crypto'
import { existsSync } from 'node:fs'
import { DbClusterError, type Logger } from '@dbcluster/protocol'
import { deriveKey } from './derive-key.js'
import type { NetworkKeys } from './keys.js'
import { readSecretFile } from './secret-file.js'

/** The own secret, and the coming and the previous one. */
const SECRETS_MAX = 3
/** 64 random digits have fewer different ones, or repeat a run of 12, less than once in a billion times. */
const DIFFERENT_DIGITS_MIN = 10
const REPEATED_RUN = /(.{12}).*\1/

/** What surrounds a secret in the output of `dbcluster keys secret`, or in an .env file. `docker run --env-file` keeps quotes. */
const WRAPPING = /DBCLUSTER_GATEWAY__\w+=\S*|DBCLUSTER_NETWORK__SECRET=|["']/g

const HINT = '`dbcluster keys secret` makes a good one; with --data-dir, it prints the secret of an existing network'

type KeyPair = Pick<NetworkKeys, 'networkKey' | 'clusterKey'>

/** Where the secret of a network is. With neither, the network has key files. */
export interface SecretSource {
  readonly secret?: string | undefined
  readonly secretFile?: string | undefined
}

/** A fresh secret: 32 random bytes as hexadecimal digits. */
export const generateSecret = (): string => randomBytes(32).toString('hex')

/** The secret that stands for existing keys. No shorter one leads to them, so it holds both. */
export const formatSecret = ({ networkKey, clusterKey }: KeyPair): string =>
  [networkKey, clusterKey].map((key) => Buffer.from(key).toString('hex')).join('-')

/**
 * The keys that follow from the secret; undefined if the source names none.
 * @throws DbClusterError `KEY_MISSING` if its file is not there, `KEY_INVALID`
 */
export const readSecretKeys = async (
  { secret, secretFile }: SecretSource,
  logger: Logger,
): Promise<NetworkKeys | undefined> => {
  if (secret !== undefined) return keysOfSecret(secret, 'network.secret')
  if (secretFile === undefined) return undefined
  // Errors about a file show its path.
  if (/[0-9a-f]{64}[^/]*$/i.test(secretFile) && !existsSync(secretFile))
    throw new DbClusterError('KEY_MISSING', 'network.secret_file names no file, and looks like a secret', {
      hint: 'give the secret as network.secret, or the path of its file as network.secret_file',
    })
  const text = await readSecretFile(secretFile, logger)
  if (text !== undefined) return keysOfSecret(text, secretFile)
  throw new DbClusterError('KEY_MISSING', `there is no file ${secretFile}, which network.secret_file names`, {
    hint: 'mount the file, or correct the path',
    details: { files: [secretFile] },
  })
}

/**
 * @param text secrets, separated by commas or white space. The first is used, and the others are accepted
 * @param source names the text in errors, which never show it
 * @throws DbClusterError `KEY_INVALID`
 */
export const keysOfSecret = (text: string, source: string): NetworkKeys => {
  const secrets = text
    .replaceAll(WRAPPING, ' ')
    .split(/[\s,]+/)
    .filter((secret) => secret !== '')
  const nameOf = (at: number): string => (secrets.length === 1 ? source : `secret ${at + 1} of ${source}`)
  const [own, ...accepted] = secrets.slice(0, SECRETS_MAX).map((secret, at) => toKeys(secret, nameOf(at)))
  if (own === undefined || secrets.length > SECRETS_MAX) {
    throw new DbClusterError('KEY_INVALID', `${source} has ${secrets.length} secrets, expected 1 to ${SECRETS_MAX}`, {
      hint: own === undefined ? HINT : 'remove those that no node uses any more',
    })
  }
  return {
    ...own,
    acceptedNetworkKeys: accepted.map(({ networkKey }) => networkKey),
    acceptedClusterKeys: accepted.map(({ clusterKey }) => clusterKey),
  }
}

/** Anybody who has the network key can test guesses of the secret, so no phrase is accepted, however long. */
const toKeys = (secret: string, name: string): KeyPair => {
  const refuse = (why: string): DbClusterError => new DbClusterError('KEY_INVALID', `${name} ${why}`, { hint: HINT })
  const [, first, second] = /^([0-9a-f]{64})(?:-([0-9a-f]{64}))?$/.exec(secret.toLowerCase()) ?? []
  if (first === undefined)
    throw refuse(`is weak or damaged: found ${secret.length} characters, expected 64 random hexadecimal digits`)
  if (
    [first, second ?? first].some((digits) => new Set(digits).size < DIFFERENT_DIGITS_MIN) ||
    REPEATED_RUN.test(`${first}${second ?? ''}`)
  )
    throw refuse('is weak: its digits are not random')
  const bytes = (digits: string): Uint8Array => new Uint8Array(Buffer.from(digits, 'hex'))
  if (second !== undefined) return { networkKey: bytes(first), clusterKey: bytes(second) }
  return {
    networkKey: deriveKey(bytes(first), 'dbcluster/network-key/1', 32),
    clusterKey: deriveKey(bytes(first), 'dbcluster/cluster-key/1', 32),
  }
}
