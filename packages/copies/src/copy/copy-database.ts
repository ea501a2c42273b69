import { closeSync, constants, copyFileSync, existsSync, openSync, rmSync, statSync } from 'node:fs'
import { readWal, walBytes } from '@dbcluster/base'
import { DbClusterError } from '@dbcluster/protocol'
import type { JobContext, Jobs } from '../jobs.js'
import { firstValue, openDatabase, rowsOf } from '../open-database.js'
import { copyChangedBlocks } from './copy-changed-blocks.js'
import { copyLog } from './copy-log.js'
import { endOfRequest } from './end-of-request.js'

/** How often the copy is attempted when rqlited replaces its file or empties its log during each attempt. */
const TRIES_MAX = 5
/** How often a file that has changed is compared again without a lock. */
const PASSES_MAX = 2
/** Smaller files are compared only inside the transaction. That takes less than a tenth of a second. */
const LARGE_BYTES = 64 * 1024 * 1024
/** On any file system, two changes that are this far apart have different modification times. */
const TIME_STEP_MS = 1_000

/**
 * Copies a database as it is at one moment. Runs in a process of its own.
 *
 * A transaction that reads keeps rqlited from emptying its write-ahead log, and after 5 s a snapshot fails. So the file is copied
 * before the transaction begins, which holds only while the log is copied. That is right because SQLite writes the file at
 * checkpoints only. If there was one meanwhile, what it has changed is copied again.
 */
export const copyDatabase = (job: Jobs['copyDatabase'], { result }: JobContext): undefined => {
  const { frames } = job
  if (frames !== undefined) copySleeper(job.from, result, frames)
  for (let tries = 1; frames === undefined && !copyOnce(job, result); tries++) {
    if (tries === TRIES_MAX) {
      throw new DbClusterError('DATABASE_UNAVAILABLE', `the database changed too fast to be copied, ${tries} times`, {
        hint: 'try again later',
      })
    }
  }
  // SQLite puts the log into the file when it opens it, and deletes it when it is not needed any more.
  const copy = openDatabase(result, { defensive: false })
  // An image keeps the header of its replica: a replay needs the data version, and an import recognises such a header.
  if (job.asImage === true) copy.exec('PRAGMA schema_version; PRAGMA wal_checkpoint(TRUNCATE)')
  // An import of any other copy must not take the data version for the owner's application id.
  else copy.exec('PRAGMA journal_mode = DELETE; PRAGMA application_id = 0')
  copy.close()
}

/**
 * The node only appends to the log of a sleeper, and takes no locks. A connection to the original would create a shared index,
 * and could delete the log when it closes.
 */
const copySleeper = (from: string, result: string, frames: number): void => {
  copyFileSync(from, result, constants.COPYFILE_FICLONE)
  if (frames === 0) return
  copyLog(`${from}-wal`, `${result}-wal`, (log) => walBytes(readWal(log), frames))
  const copy = openDatabase(result, { defensive: false })
  const [[, found] = []] = rowsOf<[bigint, bigint]>(copy, 'PRAGMA wal_checkpoint(PASSIVE)')
  copy.close()
  // SQLite silently drops a damaged frame, and all later ones.
  if (Number(found) === frames) return
  throw new DbClusterError('NOT_REPLICA', 'the write-ahead log of the replica on this node is damaged', {
    hint: 'try again: another node copies it',
  })
}

/** @returns false when rqlited replaced the file or emptied its log during the copy: the two copies do not match then */
const copyOnce = ({ from, betweenRequests }: Jobs['copyDatabase'], result: string): boolean => {
  const { ino, size } = statSync(from)
  const passesMax = size > LARGE_BYTES ? PASSES_MAX : 0
  let seen = observe(from)
  // Uses a reflink if the file system supports it.
  copyFileSync(from, result, constants.COPYFILE_FICLONE)
  // Closing the file would release this process's SQLite locks on it, so it is closed last.
  const original = openSync(from, 'r')
  for (let pass = 1; pass <= passesMax && hasChanged(from, seen); pass++) {
    waitUntil(statSync(from).mtimeMs + TIME_STEP_MS)
    seen = observe(from)
    copyChangedBlocks(original, result)
  }
  const database = openDatabase(from, { readOnly: true })
  try {
    database.exec('BEGIN')
    firstValue(database, 'SELECT count(*) FROM sqlite_schema')
    if (hasChanged(from, seen)) copyChangedBlocks(original, result)
    rmSync(`${result}-wal`, { force: true })
    const lengthOf = betweenRequests === true ? (log: number) => endOfRequest(log, original) : undefined
    const isWhole = !existsSync(`${from}-wal`) || copyLog(`${from}-wal`, `${result}-wal`, lengthOf)
    // The binding may keep the connection for a while after it was closed.
    database.exec('COMMIT')
    return isWhole && statSync(from).ino === ino
  } finally {
    database.close()
    closeSync(original)
  }
}

/** A file's modification time, and when it was observed. */
interface Observation {
  readonly atMs: number
  readonly writtenMs: number
}

const observe = (path: string): Observation => ({ atMs: Date.now(), writtenMs: statSync(path).mtimeMs })

/** Whether a file may have been written since. */
const hasChanged = (path: string, { atMs, writtenMs }: Observation): boolean =>
  statSync(path).mtimeMs !== writtenMs || writtenMs > atMs - TIME_STEP_MS

const waitUntil = (timeMs: number): void => {
  const waitMs = Math.min(TIME_STEP_MS, timeMs - Date.now())
  if (waitMs > 0) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, waitMs)
}
