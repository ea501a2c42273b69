export { memberPublicKey } from './admission/member-keys.js'
