export { memberKeyOf, publicKeyOf } from './files/member-key.js'
export { formatSecret, generateSecret, keysOfSecret, type SecretSource } from './files/network-secret.js'
export { readNetworkKeys } from './files/node-keys.js'
export { guardMemory } from './machine/memory-guard.js'
