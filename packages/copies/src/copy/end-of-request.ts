import { fstatSync, readSync } from 'node:fs'
import { countFrames, DATABASE_HEADER, readFrame, readWal, walBytes } from '@dbcluster/base'

/** The copy keeps rqlited from taking a snapshot while it waits, and a snapshot fails after 5 s. */
const WAIT_MAX_MS = 3_000
const POLL_MS = 5

/** A transaction in the log. */
interface Commit {
  /** The frames up to its end. */
  readonly end: number
  /** The data version after it. */
  readonly version: number
  readonly endsRequest: boolean
}

/**
 * How many bytes of a write-ahead log hold all requests that have ended, and no part of another. SQLite commits each statement of a batch
 * by itself. The last statement of every request with writes changes the data version, which is the file's application id. So if the
 * last commit has not changed it, this waits for the commit that does. After 3 s it leaves the request out, which is not acknowledged yet.
 * @param log descriptor of the log
 * @param file descriptor of the database
 */
export const endOfRequest = (log: number, file: number): number => {
  const header = Buffer.alloc(DATABASE_HEADER.bytes)
  readSync(file, header, 0, header.length, 0)
  const start = { end: 0, version: versionIn(header), endsRequest: true }
  let last: Commit = start
  let wholeEnd: number = start.end
  for (const commit of commitsAfter(log, start)) {
    last = commit
    if (commit.endsRequest) wholeEnd = commit.end
  }
  const untilMs = Math.min(Date.now(), fstatSync(log).mtimeMs) + WAIT_MAX_MS
  while (!last.endsRequest) {
    if (Date.now() > untilMs) return walBytes(readWal(log), wholeEnd)
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, POLL_MS)
    for (const commit of commitsAfter(log, last)) {
      last = commit
      if (commit.endsRequest) break
    }
  }
  return walBytes(readWal(log), last.end)
}

function* commitsAfter(log: number, from: Commit): Generator<Commit> {
  const [wal, header] = [readWal(log), Buffer.alloc(DATABASE_HEADER.bytes)]
  const count = countFrames(wal)
  let [committed, version] = [from.version, from.version]
  for (let at = from.end; at < count; at += 1) {
    const frame = readFrame(wal, at, header)
    if (frame === undefined || frame.isLeftOver) return
    if (frame.page === 1) version = versionIn(header)
    if (frame.pagesAfterCommit === 0) continue
    yield { end: at + 1, version, endsRequest: version !== committed }
    committed = version
  }
}

const versionIn = (header: Buffer): number => header.readUInt32BE(DATABASE_HEADER.applicationIdAt)
