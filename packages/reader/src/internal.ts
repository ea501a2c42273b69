// Names that only dbcluster's own packages use. Any release may change them.

export type { MoveReason } from './inline/moves.js'
export { readCatalog } from './read-catalog.js'
export type { Captured, CaptureJob } from './views/capture/capture-pages.js'
export { followWal, type WalTrail } from './views/capture/wal-trail.js'
export { installViewVfs } from './views/engine/view-vfs.js'
export { WasmSqlite } from './views/engine/wasm-sqlite.js'
