import { createPrivateKey, createPublicKey, hkdfSync, type KeyObject } from 'node:crypto'

/** Bytes of a secret that members share. */
export const MEMBER_KEY_BYTES = 32

/** What follows from one secret that members share. */
export interface MemberKey {
  /** Proves membership to a connected peer. */
  readonly admission: Uint8Array
  /** Authenticates gossip. */
  readonly gossip: Uint8Array
  /** Ed25519. Proves membership to a client that has the public key. */
  readonly signing: KeyObject
}

/** Members' secrets, the one this host uses first; the others are accepted while it is being exchanged. */
export type MemberKeys = readonly [MemberKey, ...MemberKey[]]

/** What stands before the 32 bytes of an Ed25519 key in DER (RFC 8410). */
const PRIVATE_KEY_PREFIX = Buffer.from('302e020100300506032b657004220420', 'hex')
const PUBLIC_KEY_PREFIX = Buffer.from('302a300506032b6570032100', 'hex')

const derive = (secret: Uint8Array, purpose: string): Uint8Array =>
  new Uint8Array(hkdfSync('sha256', secret, new Uint8Array(0), purpose, MEMBER_KEY_BYTES))

/** A key for each purpose, so that what one shows to the world says nothing about the other. */
export const toMemberKey = (secret: Uint8Array): MemberKey => ({
  admission: derive(secret, 'dbcluster/admission/1'),
  gossip: derive(secret, 'dbcluster/gossip/1'),
  signing: createPrivateKey({
    key: Buffer.concat([PRIVATE_KEY_PREFIX, derive(secret, 'dbcluster/membership/1')]),
    format: 'der',
    type: 'pkcs8',
  }),
})

/** The 32 bytes with which a client recognises the holders of this secret. They are no secret. */
export const memberPublicKey = (secret: Uint8Array): Uint8Array => {
  const encoded = createPublicKey(toMemberKey(secret).signing).export({ format: 'der', type: 'spki' })
  return new Uint8Array(encoded.subarray(PUBLIC_KEY_PREFIX.length))
}

/** The key that verifies signatures, from the bytes of {@link memberPublicKey}. */
export const toVerifyingKey = (publicKey: Uint8Array): KeyObject =>
  createPublicKey({ key: Buffer.concat([PUBLIC_KEY_PREFIX, publicKey]), format: 'der', type: 'spki' })
