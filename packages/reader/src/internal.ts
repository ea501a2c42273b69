// Names that only dbcluster's own packages use. Any release may change them.

export { readCatalog } from './read-catalog.js'
export type { Captured, CaptureJob } from './views/capture/capture-pages.js'
export { followWal, type WalTrail } from './views/capture/wal-trail.js'
