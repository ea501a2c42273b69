export { type Copies, type CopiesInit, createCopies } from './copies.js'
export type { CopyFormat, LoadedCopy, LoadProgress } from './jobs.js'
export { serveCopies } from './process/serve-copies.js'
