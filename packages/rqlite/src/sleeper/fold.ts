/*
 * Moves the WAL of a sleeper into its twins and its Raft state. The new stop record is written first, with a note that the fold is not
 * finished. Each later step can be repeated. Until the WAL goes, it hides the pages of the SQLite file that change.
 */
import { constants, ftruncateSync, writeSync } from 'node:fs'
import { copyFile, open, rename } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import {
  checksumOfPages,
  type FrameIndex,
  freeBytes,
  type PageSums,
  pageChecksum,
  readFramePage,
  readPageSums,
  sumPages,
  syncLocalPath,
  unlessMissing,
  writePageSums,
} from '@dbcluster/base'
import type { StopRecord } from '@dbcluster/protocol'
import { dropKept, keptFiles, writeKept } from '../history/kept-entries.js'
import { readCommitted } from '../history/read-committed.js'
import { stateOf } from '../integrity/sleeping-files.js'
import { type StopFile, writeStopFile } from '../integrity/stop-file.js'
import { twinsOf } from '../integrity/twins.js'
import { endOf, readWalHeader, readWalUpTo, withFile } from '../internals/delta-wal.js'
import { bytesOf, removeIfPresent, replicaFiles, statOf } from '../internals/replica-files.js'
import { writeStandInLog } from '../internals/rewrite-raft-log.js'
import { advanceSnapshot, snapshotFile, snapshotIdOf } from '../internals/snapshot-store.js'

/** A replica keeps so much for the history. Beyond that it drops all, and the history has a gap. A fold holds it in memory. */
const KEPT_MAX_BYTES = 64 * 1024 * 1024
/** The next fold writes a smaller file again with its own entries, so that a replica has few files. */
const KEPT_FILE_MIN_BYTES = 512 * 1024

/** For the small files of a fold, and for what follows it, such as the note of a removal. */
const SPARE_BYTES = 128 * 1024

/** What a fold needs from the host. */
export interface FoldTools {
  /** Resolves when nobody reads the SQLite file. */
  readonly releaseFile: (path: string) => Promise<unknown>
  /** The history needs the entries after this index. Undefined if it needs none. */
  readonly heldAfter: number | undefined
}

/** A sleeper that is about to be folded. */
export interface FoldRequest {
  readonly stop: StopFile
  /** Its record with the term and the index of the last delta. */
  readonly record: StopRecord
  /** Of its verified WAL. */
  readonly index: FrameIndex
}

/**
 * Folds a sleeper. It reads and writes only the changed pages, unless the file is small, shared, or without its list of page sums.
 * @returns false if a twin is damaged. Nothing has changed then
 * @throws the system's error. The fold may have begun
 */
export const fold = async (
  directory: string,
  { stop, record, index }: FoldRequest,
  tools: FoldTools,
): Promise<boolean> => {
  const {
    snapshot = '',
    record: { checksum = -1 },
  } = stop
  const { database, wal } = replicaFiles(directory)
  const twins = Object.values(twinsOf(directory, snapshot))
  const before = readPageSums(database, checksum) ?? (await sumPages(database))
  if (before === undefined || checksumOfPages(before) !== checksum) return false
  if (twins.some((path) => bytesOf(path) !== before.sums.length * before.pageBytes)) return false
  await assertRoom(directory, twins, index)
  const after = sumsAfter(wal, index, before)
  await tools.releaseFile(database)
  for (const path of twins) await unshare(path, join(directory, 'twin.new'))
  await Promise.all([wal, ...twins.map(dirname)].map(syncLocalPath))
  const next: StopFile = {
    record: { ...record, checksum: checksumOfPages(after) },
    snapshot: snapshotIdOf({ term: record.lastTerm, index: record.lastIndex }),
    folding: { snapshot, wal: endOf(index) },
  }
  await writeStopFile(directory, next)
  await finishFold(directory, next, tools, index)
  writePageSums(database, after)
  return true
}

/**
 * Does the steps that follow the new stop record. If the WAL or a twin is gone or damaged, it leaves those pages out: either they were
 * written before, or the twins lack the new checksum, and the next verification finds that.
 */
export const finishFold = async (
  directory: string,
  { record, snapshot = '', folding }: StopFile,
  { releaseFile, heldAfter }: FoldTools,
  index = folding && readWalUpTo(directory, folding.wal),
): Promise<void> => {
  if (folding === undefined) return
  const { database, wal, data } = replicaFiles(directory)
  const last = { term: record.lastTerm, index: record.lastIndex }
  // A full disk or a damaged log must not stop the fold.
  await keepEntries(directory, last, heldAfter).catch(() => undefined)
  // A twin that is missing has its other name, or is damaged.
  const twins = [database, ...[folding.snapshot, snapshot].map((id) => snapshotFile(directory, id))]
  if (index !== undefined) for (const path of twins) await unlessMissing(writePages(path, wal, index))
  await advanceSnapshot(directory, folding.snapshot, last)
  await writeStandInLog(directory, last)
  await releaseFile(database)
  // After a kill, the last stop record of a fold can still be lost, when the next WAL is there already.
  const header = readWalHeader(directory)
  if (typeof header !== 'object' || header.salts === folding.wal.salts) await removeWal(directory)
  await syncLocalPath(data)
  await writeStopFile(directory, { record, snapshot, ...(await stateOf(directory, snapshot)) })
}

/** Removes the WAL, and the index that a reader may have left, without a sync. */
export const removeWal = async (directory: string): Promise<void> => {
  const { wal, database } = replicaFiles(directory)
  for (const path of [wal, `${database}-shm`]) await removeIfPresent(path)
}

/** A fold that stops halfway has taken the last free bytes, and its replica takes no delta until there is room again. */
const assertRoom = async (directory: string, twins: readonly string[], index: FrameIndex): Promise<void> => {
  const [before, after] = [bytesOf(replicaFiles(directory).database), index.pages * index.pageBytes]
  // With two names, only the first twin needs a copy.
  const copies = twins.filter((path, at) => (statOf(path)?.nlink ?? 1) > 1 + at).length
  const needed = SPARE_BYTES + copies * before + twins.length * Math.max(0, after - before)
  if ((await freeBytes(directory).catch(() => needed)) >= needed) return
  throw Object.assign(new Error(`the fold in ${directory} needs ${needed} free bytes`), { code: 'ENOSPC' })
}

/** The checksums of the pages with the frames of a WAL. */
export const sumsAfter = (wal: string, index: FrameIndex, { pageBytes, sums: before }: PageSums): PageSums => {
  const [sums, content] = [new Uint32Array(index.pages), Buffer.alloc(pageBytes)]
  sums.set(before.subarray(0, index.pages))
  withFile(wal, 'r', (descriptor) => {
    for (const [page, frame] of changedPages(index))
      if (readFramePage({ ...index, descriptor }, frame, content)) sums[page - 1] = pageChecksum(page, content)
  })
  return { pageBytes, sums }
}

const changedPages = ({ newest, pages }: FrameIndex): readonly (readonly [page: number, frame: number])[] =>
  [...newest].filter(([page]) => page <= pages).sort(([a], [b]) => a - b)

/** Gives a twin a file of its own. Before its first start, a replica shares one with its other twin, and perhaps with its seed. */
const unshare = async (path: string, draft: string): Promise<void> => {
  if (statOf(path)?.nlink === 1) return
  try {
    await removeIfPresent(draft)
    await copyFile(path, draft, constants.COPYFILE_FICLONE)
    await syncLocalPath(draft)
    await rename(draft, path)
  } finally {
    await removeIfPresent(draft)
  }
}

const writePages = async (path: string, wal: string, index: FrameIndex): Promise<void> => {
  const { pageBytes, pages } = index
  const [file, content] = [await open(path, 'r+'), Buffer.alloc(pageBytes)]
  try {
    withFile(wal, 'r', (descriptor) => {
      for (const [page, frame] of changedPages(index)) {
        if (!readFramePage({ ...index, descriptor }, frame, content)) throw new Error(`${wal} has lost its frames`)
        for (let done = 0; done < pageBytes; )
          done += writeSync(file.fd, content, done, pageBytes - done, (page - 1) * pageBytes + done)
      }
    })
    ftruncateSync(file.fd, pages * pageBytes)
    await file.sync()
  } finally {
    await file.close()
  }
}

/** Keeps the writes up to the last delta that the history has not stored yet. */
const keepEntries = async (
  directory: string,
  last: Record<'term' | 'index', number>,
  heldAfter = last.index,
): Promise<void> => {
  await dropKept(directory, heldAfter)
  const files = keptFiles(directory)
  const newest = files.at(-1)
  if (Math.max(heldAfter, newest?.last ?? 0) >= last.index) return
  const merged = newest !== undefined && bytesOf(newest.path) < KEPT_FILE_MIN_BYTES ? newest : undefined
  const afterIndex = Math.max(heldAfter, merged === undefined ? (newest?.last ?? 0) : merged.first - 1)
  const maxBytes = files.reduce((left, { path }) => left - bytesOf(path), KEPT_MAX_BYTES)
  const { firstIndex, isComplete, entries } = await readCommitted(
    { directory, appliedIndex: last.index },
    { afterIndex, maxBytes },
  )
  const first = Math.max(firstIndex, afterIndex + 1)
  if (!isComplete || maxBytes <= 0 || first > last.index) return dropKept(directory)
  await writeKept(directory, { first, last: last.index, term: last.term, entries })
  // No read gives entries from before a hole.
  if (first > afterIndex + 1) await dropKept(directory, first - 1)
  if (merged !== undefined) await removeIfPresent(merged.path)
}
