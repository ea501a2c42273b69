import { memberPublicKey } from '@dbcluster/network'
import { deriveKey } from './derive-key.js'

/** The secret with which the holders of a cluster key prove their membership. */
export const memberKeyOf = (clusterKey: Uint8Array): Uint8Array => deriveKey(clusterKey, 'dbcluster/members/1', 32)

/** The public key with which a gateway checks that proof. */
export const publicKeyOf = (clusterKey: Uint8Array): Uint8Array => memberPublicKey(memberKeyOf(clusterKey))
