import { type Cipher, createCipheriv } from 'node:crypto'
import { xsalsa20 } from '@noble/ciphers/salsa.js'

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

/** Length of a nonce of the first release. */
export const FIRST_NONCE_BYTES = 24

const BLOCK_BYTES = 64

/**
 * One direction of a connection with a peer of the first release: XSalsa20 over all of its bytes.
 * @see https://github.com/libp2p/specs/blob/master/pnet/Private-Networks-PSK-V1.md
 */
export class FirstKeystream {
  readonly #key: Uint8Array
  readonly #nonce: Uint8Array
  #position = 0

  constructor(key: Uint8Array, nonce: Uint8Array) {
    this.#key = key
    this.#nonce = nonce
  }

  /** Encrypts or decrypts the next chunk. @throws Error after 256 GiB, where the keystream ends */
  apply(data: Uint8Array): Uint8Array {
    // The cipher can only begin at the start of a block.
    const skipped = this.#position % BLOCK_BYTES
    const blocks = new Uint8Array(skipped + data.length)
    blocks.set(data, skipped)
    xsalsa20(this.#key, this.#nonce, blocks, blocks, (this.#position - skipped) / BLOCK_BYTES)
    this.#position += data.length
    return blocks.subarray(skipped)
  }
}
