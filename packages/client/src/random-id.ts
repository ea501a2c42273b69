import { bytesToHex } from '@noble/hashes/utils.js'

/** 128 random bits; `crypto.randomUUID` exists in secure contexts only. */
export const randomId = (): string => bytesToHex(crypto.getRandomValues(new Uint8Array(16)))
