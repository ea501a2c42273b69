import { type Cipher, createCipheriv } from 'node:crypto'

/** Length of a nonce, which is the first counter block of AES-CTR. */
export const NONCE_BYTES = 16

/** Bytes that are encrypted in each direction. Noise finishes its handshake within them and encrypts all later data. */
export const COVERED_BYTES = 4_096

/** One direction of a connection: its first {@link COVERED_BYTES} are encrypted, and the rest stays as it is. */
export class Keystream {
  readonly #cipher: Cipher
  #left = COVERED_BYTES

  /** @param key 32 bytes */
  constructor(key: Uint8Array, nonce: Uint8Array) {
    this.#cipher = createCipheriv('aes-256-ctr', key, nonce)
  }

  /** Encrypts or decrypts the next chunk. After the first {@link COVERED_BYTES}, it returns the chunk itself. */
  apply(data: Uint8Array): Uint8Array {
    if (this.#left === 0) return data
    const covered = this.#cipher.update(data.subarray(0, this.#left))
    const rest = data.subarray(covered.length)
    this.#left -= covered.length
    return rest.length === 0 ? covered : Buffer.concat([covered, rest])
  }
}
