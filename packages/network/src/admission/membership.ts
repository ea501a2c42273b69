import { type KeyObject, randomBytes, sign, verify } from 'node:crypto'
import { lpStream } from '@libp2p/utils'
import { exactly, type HandshakeInit, OFFERS_MAX, ProofError } from './handshake.js'
import { NONCE_BYTES } from './proof.js'

/** Spoken once per connection by a client that has the public key of the members. */
export const MEMBERSHIP_PROTOCOL = '/dbcluster/membership/1'

const SIGNATURE_BYTES = 64

type Exchange = Pick<HandshakeInit, 'stream' | 'self' | 'remote' | 'signal'>

/**
 * Has the node at the other side prove that it holds the cluster key.
 * @throws ProofError, or what the stream throws
 */
export const checkMembership = async (
  { stream, self, remote, signal }: Exchange,
  publicKeys: readonly KeyObject[],
): Promise<void> => {
  const messages = lpStream(stream, { maxDataLength: OFFERS_MAX * SIGNATURE_BYTES })
  const nonce = new Uint8Array(randomBytes(NONCE_BYTES))
  await messages.write(nonce, { signal })
  const signatures = (await messages.read({ signal })).subarray()
  const subject = subjectOf(remote, self, nonce)
  for (let at = 0; at < signatures.length; at += SIGNATURE_BYTES) {
    const signature = signatures.subarray(at, at + SIGNATURE_BYTES)
    if (publicKeys.some((key) => verify(null, subject, key, signature))) return
  }
  throw new ProofError('its signature does not fit the public key: it is no member, or the key is of another network')
}

/** The node's part. It signs with each key that it accepts, so a client may change its key at any time of a rotation. */
export const proveMembership = async ({ stream, self, remote, signal, keys }: HandshakeInit): Promise<void> => {
  const messages = lpStream(stream, { maxDataLength: NONCE_BYTES })
  const subject = subjectOf(self, remote, exactly(NONCE_BYTES, await messages.read({ signal })))
  const signatures = keys.slice(0, OFFERS_MAX).map(({ signing }) => sign(null, subject, signing))
  await messages.write(Buffer.concat(signatures), { signal })
}

/** The connection's encryption has authenticated both peer ids, so no other peer can pass a signature on as its own. */
const subjectOf = (prover: string, verifier: string, nonce: Uint8Array): Uint8Array =>
  Buffer.concat([Buffer.from(`${MEMBERSHIP_PROTOCOL} ${prover} ${verifier} `), nonce])
