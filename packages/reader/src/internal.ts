// Names that only dbcluster's own packages use. Any release may change them.

export { FilePages } from './file-pages.js'
export type { MoveReason } from './inline/moves.js'
export { readCatalog } from './read-catalog.js'
export type { Captured, CaptureJob } from './views/capture/capture-pages.js'
export { followWal } from './views/capture/wal-trail.js'
export { Engine, type Work } from './wasm/engine.js'
export { loadModule } from './wasm/instance.js'
