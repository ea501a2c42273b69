export { type Copies, createCopies } from './copies.js'
export { serveCopies } from './process/serve-copies.js'
