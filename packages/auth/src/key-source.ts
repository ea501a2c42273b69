import { createPublicKey, createSecretKey, type JsonWebKey, type KeyObject } from 'node:crypto'
import { DbClusterError } from '@dbcluster/protocol'

export type JwtAlgorithm = 'EdDSA' | 'ES256' | 'HS256' | 'RS256'
/** The algorithms whose keys may be published. */
export type PublicKeyAlgorithm = Exclude<JwtAlgorithm, 'HS256'>

/** Where the keys of an issuer come from. */
export interface KeySource {
  /** Keys that may have signed a token with this `kid`, which may be absent. Each fits the issuer's algorithm. */
  candidates(kid: string | undefined): Promise<readonly KeyObject[]>
  /** When the keys must be read again before they verify a token. @default never */
  freshUntilMs?(): number
}

/** RFC 7518, section 3.2: a key at least as long as the hash. */
const SECRET_MIN_BYTES = 32
/** RFC 7518, section 3.3. */
const RSA_MIN_BITS = 2_048

const KEY_TYPES: Readonly<Record<PublicKeyAlgorithm, string>> = { EdDSA: 'ed25519', ES256: 'ec', RS256: 'rsa' }
/** OpenSSL's name of P-256, the curve of ES256 (RFC 7518, section 3.4). */
const ES256_CURVE = 'prime256v1'

const refuse = (algorithm: string, what: string, hint: string, cause?: unknown): DbClusterError =>
  new DbClusterError('CONFIG_INVALID', `the key of a trusted ${algorithm} issuer ${what}`, { hint, cause })

/** One key for every token. @throws DbClusterError `CONFIG_INVALID` when the key does not fit the algorithm */
export const singleKey = (algorithm: JwtAlgorithm, key: string | JsonWebKey): KeySource => {
  const read = algorithm === 'HS256' ? readSecret(key) : readPublicKey(algorithm, key)
  return { candidates: async () => [read] }
}

const readSecret = (key: string | JsonWebKey): KeyObject => {
  if (typeof key === 'string' && key.includes('-----BEGIN')) {
    throw refuse(
      'HS256',
      'is a PEM key',
      'HS256 needs a secret; for a public key set the algorithm to EdDSA, ES256 or RS256',
    )
  }
  if (typeof key !== 'string' && key.kty !== 'oct') {
    throw refuse('HS256', `is a JWK of type ${String(key.kty)}`, 'give a secret as text, or a JWK of type "oct"')
  }
  const secret = typeof key === 'string' ? Buffer.from(key, 'utf8') : Buffer.from(key.k ?? '', 'base64url')
  if (secret.length < SECRET_MIN_BYTES) {
    throw refuse('HS256', `has ${secret.length} bytes`, `make one of ${SECRET_MIN_BYTES} random bytes or more`)
  }
  return createSecretKey(secret)
}

/** Reads a public key and checks that it is one for the algorithm. @throws DbClusterError `CONFIG_INVALID` */
export const readPublicKey = (algorithm: PublicKeyAlgorithm, key: string | JsonWebKey): KeyObject => {
  if (typeof key === 'string' ? key.includes('PRIVATE KEY') : 'd' in key) {
    throw refuse(algorithm, 'is a private key', 'give the public key: dbcluster checks tokens and never signs them')
  }
  const read = parsePublicKey(algorithm, key)
  const type = KEY_TYPES[algorithm]
  if (read.asymmetricKeyType !== type) {
    throw refuse(algorithm, `is of type ${read.asymmetricKeyType}`, `give a key of type ${type}`)
  }
  const curve = read.asymmetricKeyDetails?.namedCurve ?? ES256_CURVE
  if (curve !== ES256_CURVE) throw refuse(algorithm, `is on the curve ${curve}`, 'give a key on the curve P-256')
  const bits = read.asymmetricKeyDetails?.modulusLength ?? RSA_MIN_BITS
  if (bits < RSA_MIN_BITS) throw refuse(algorithm, `has ${bits} bits`, `use one of ${RSA_MIN_BITS} bits or more`)
  return read
}

const parsePublicKey = (algorithm: string, key: string | JsonWebKey): KeyObject => {
  try {
    return typeof key === 'string' ? createPublicKey(key) : createPublicKey({ key, format: 'jwk' })
  } catch (cause) {
    throw refuse(algorithm, 'cannot be read', 'give a public key as PEM ("-----BEGIN PUBLIC KEY-----") or JWK', cause)
  }
}
