import type { JsonWebKey, KeyObject } from 'node:crypto'
import { DbClusterError, isDbClusterError } from '@dbcluster/protocol'
import { type KeySource, type PublicKeyAlgorithm, readPublicKey } from './key-source.js'

/** Brings the text of a key set. @throws when it can't, or when it is larger than {@link KEY_SET_MAX_BYTES} */
export type FetchKeySet = () => Promise<string>

/** Largest key set that is read. */
export const KEY_SET_MAX_BYTES = 256 * 1024
/** Keys of one set that are used. */
const KEYS_MAX = 32
/** How long a withdrawn key may go on. After this time, tokens wait until the set has been read again. */
const FRESH_MS = 300_000
/** From this age on, a set is read in the background, so that the tokens of a busy node never wait. */
const REFRESH_MS = FRESH_MS - 30_000
/** Between two reads, also when a token names a key that is not there: made-up names don't reach the issuer's server. */
const COOLDOWN_MS = 15_000
/** A set that could not be read again for so long is no longer believed. */
const BELIEVED_MS = 86_400_000

/** A key of a set that is not used. */
export interface SkippedKey {
  readonly kid: string | undefined
  /** For people. */
  readonly reason: string
}

export interface KeySetInit {
  readonly algorithm: PublicKeyAlgorithm
  readonly onSkippedKeys?: ((skipped: readonly SkippedKey[]) => void) | undefined
  readonly fetchKeySet: FetchKeySet
  readonly nowMs: () => number
}

interface NamedKey {
  readonly kid: string | undefined
  readonly key: KeyObject
}

/**
 * The keys that an issuer publishes, remembered. They are read again when they are old, and at once when a token names
 * an unknown key: that is how keys rotate. While the issuer can't be reached the old ones count on, for a day.
 */
export const createKeySet = ({ algorithm, fetchKeySet, nowMs, onSkippedKeys }: KeySetInit): KeySource => {
  let keys: readonly NamedKey[] = []
  let reported = '[]'
  let readAtMs = Number.NEGATIVE_INFINITY
  let triedAtMs = Number.NEGATIVE_INFINITY
  /** Start of the last read that has ended, also if it failed: an issuer that is down must not delay every token. */
  let checkedAtMs = Number.NEGATIVE_INFINITY
  let reading: Promise<void> | undefined

  const read = (): Promise<void> => {
    reading ??= (async () => {
      triedAtMs = nowMs()
      try {
        const { usable, skipped } = parseKeySet(await fetchKeySet(), algorithm)
        keys = usable
        readAtMs = nowMs()
        if (skipped.length > 0 && JSON.stringify(skipped) !== reported) onSkippedKeys?.(skipped)
        reported = JSON.stringify(skipped)
      } catch {
        // Told by the fetching side, which knows whence; the keys that are there go on until they are too old.
      } finally {
        checkedAtMs = triedAtMs
        reading = undefined
      }
    })()
    return reading
  }
  const matching = (kid: string | undefined): readonly NamedKey[] =>
    nowMs() - readAtMs > BELIEVED_MS ? [] : kid === undefined ? keys : keys.filter((key) => key.kid === kid)

  return {
    freshUntilMs: () => Math.min(checkedAtMs + FRESH_MS, readAtMs + BELIEVED_MS),
    candidates: async (kid) => {
      const mayRead = reading !== undefined || nowMs() - triedAtMs >= COOLDOWN_MS
      const mustRead = matching(kid).length === 0 || nowMs() - checkedAtMs >= FRESH_MS
      if (mustRead && mayRead) await read()
      else if (nowMs() - readAtMs >= REFRESH_MS && mayRead) void read()
      return matching(kid).map(({ key }) => key)
    },
  }
}

/**
 * The keys of a set that fit the algorithm. Keys for other uses, and private or weak ones, are skipped.
 * @throws DbClusterError `CONFIG_INVALID` when the text is no key set
 */
const parseKeySet = (
  text: string,
  algorithm: PublicKeyAlgorithm,
): { readonly usable: readonly NamedKey[]; readonly skipped: readonly SkippedKey[] } => {
  if (Buffer.byteLength(text) > KEY_SET_MAX_BYTES) throw noKeySet(`has more than ${KEY_SET_MAX_BYTES} bytes`)
  const { keys } = (parse(text) ?? {}) as { readonly keys?: unknown }
  if (!Array.isArray(keys)) throw noKeySet('has no list "keys"')
  const read = keys.map((jwk: unknown) => readKey(jwk, algorithm))
  const fitting = read.filter((key) => 'key' in key)
  const surplus = fitting.slice(KEYS_MAX).map(({ kid }) => ({ kid, reason: `only ${KEYS_MAX} keys of a set are used` }))
  const skipped = [...read.filter((key) => 'reason' in key), ...surplus]
  return { usable: fitting.slice(0, KEYS_MAX), skipped: skipped.slice(0, KEYS_MAX) }
}

const readKey = (jwk: unknown, algorithm: PublicKeyAlgorithm): NamedKey | SkippedKey => {
  if (typeof jwk !== 'object' || jwk === null) return { kid: undefined, reason: 'it is no JSON object' }
  const given = jwk as { readonly kid?: unknown; readonly use?: unknown }
  const kid = typeof given.kid === 'string' ? given.kid : undefined
  if (given.use !== undefined && given.use !== 'sig') return { kid, reason: 'it is not for signatures' }
  try {
    return { kid, key: readPublicKey(algorithm, jwk as JsonWebKey) }
  } catch (error) {
    if (isDbClusterError(error)) return { kid, reason: error.message }
    throw error
  }
}

const parse = (text: string): unknown => {
  try {
    return JSON.parse(text)
  } catch {
    return undefined
  }
}

const noKeySet = (what: string): DbClusterError =>
  new DbClusterError('CONFIG_INVALID', `the key set of a trusted issuer ${what}`, {
    hint: 'expected a JSON Web Key Set (RFC 7517): {"keys":[…]}',
  })
