export { backoffMs, withJitter } from './backoff.js'
export { BurstDetector } from './burst-detector.js'
export { Deadline } from './deadline.js'
export { decodeText, keyTextOf, unicodeEncodingOf } from './decode-text.js'
export { descriptorsMax } from './descriptors-max.js'
export { type DiskSpace, diskSpace, freeBytes } from './disk-space.js'
export { filePieces } from './file-pieces.js'
export { type FileSeries, fetchFiles, readPiece, totalBytes, transferFailure } from './file-transfer.js'
export { KeyedLimit } from './keyed-limit.js'
export { LruMap } from './lru-map.js'
export { MachineLoad } from './machine-load.js'
export { memoized } from './memoized.js'
export { monotonicMs } from './monotonic-ms.js'
export { type ClockReading, NetworkClock, type NetworkTime } from './network-clock.js'
export { BatchStream, fitsJson } from './process/batch-stream.js'
export { Channel, type Handlers, type NoMethods } from './process/channel.js'
export { Child, type ChildExit } from './process/child.js'
export { type IpcEnd, ipcPort, streamPort } from './process/ports.js'
export { endWithParent, MEMORY_SIGNAL, startWatchdog, type Watched } from './process/watchdog.js'
export { type Holder, hasShare, holderOf, Shares, usedUp } from './shares.js'
export { mapInSlices, pause, Slices } from './slices.js'
export { emptyDatabase } from './sqlite/empty-database.js'
export {
  DATABASE_HEADER,
  DATABASE_MAGIC,
  isDatabaseHeader,
  isUtf8Database,
  JOURNAL_MODE,
  journalModeBytes,
  pageBytesOf,
} from './sqlite/file-format.js'
export { diffPage, type FileChanges, type PageChange, patchPage } from './sqlite/page-changes.js'
export { fileChecksum, pageChecksum, withCommonHeader } from './sqlite/page-checksums.js'
export {
  checksumOfPages,
  isUnreadable,
  type PageSums,
  pageSumsPath,
  readPageSums,
  sumPages,
  sumPagesNow,
  UNLISTED_MAX_BYTES,
  writePageSums,
} from './sqlite/page-sums.js'
export { hasDamagedFrame } from './sqlite/wal/damage.js'
export {
  countFrames,
  readFrame,
  readFramePage,
  readWal,
  type Wal,
  type WalFrame,
  walBytes,
  withWal,
  writeFrame,
} from './sqlite/wal/frames.js'
export { appendCommit, emptyFrameIndex, type FrameIndex, indexFrames, readOwnWal } from './sqlite/wal/own-wal.js'
export { addFrames, readWalIndex, type WalIndex } from './sqlite/wal/shared-index.js'
export { readSoundPage } from './sqlite/wal/sound-page.js'
export { suggest } from './suggest.js'
export { replaceDurably, syncLocalPath, syncPath } from './sync-files.js'
export { unlessMissing } from './unless-missing.js'
