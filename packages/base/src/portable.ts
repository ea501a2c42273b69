export { type Backoff, backoffMs, withJitter } from './backoff.js'
export { LruMap, type LruMapInit } from './lru-map.js'
export { KeyedMutex, Mutex } from './mutex.js'
export { type SuggestOptions, suggest } from './suggest.js'
