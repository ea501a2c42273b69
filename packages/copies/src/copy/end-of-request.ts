import { fstatSync, readSync } from 'node:fs'
import { DATABASE_HEADER, FRAME_HEADER, isCommitFrame, saltsOfFrame, saltsOfWal, WAL_HEADER } from '@dbcluster/base'

/** The copy keeps rqlited from taking a snapshot while it waits, and a snapshot fails after 5 s. */
const WAIT_MAX_MS = 3_000
const POLL_MS = 5

/** A transaction in the log. */
interface Commit {
  /** Offset of the byte after it. */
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
  const start = {
    end: WAL_HEADER.bytes,
    version: bytesAt(file, DATABASE_HEADER.applicationIdAt, 4).readUInt32BE(),
    endsRequest: true,
  }
  let last: Commit = start
  let wholeEnd: number = start.end
  for (const commit of commitsAfter(log, start)) {
    last = commit
    if (commit.endsRequest) wholeEnd = commit.end
  }
  const untilMs = Math.min(Date.now(), fstatSync(log).mtimeMs) + WAIT_MAX_MS
  while (!last.endsRequest) {
    if (Date.now() > untilMs) return wholeEnd
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, POLL_MS)
    for (const commit of commitsAfter(log, last)) {
      last = commit
      if (commit.endsRequest) break
    }
  }
  return last.end
}

function* commitsAfter(log: number, from: Commit): Generator<Commit> {
  const header = bytesAt(log, 0, WAL_HEADER.bytes)
  const frameBytes = FRAME_HEADER.bytes + header.readUInt32BE(WAL_HEADER.pageSizeAt)
  const versionAt = FRAME_HEADER.bytes + DATABASE_HEADER.applicationIdAt
  const { size } = fstatSync(log)
  let [committed, version] = [from.version, from.version]
  for (let at = from.end; at + frameBytes <= size; at += frameBytes) {
    const frame = bytesAt(log, at, versionAt + 4)
    // A frame with another salt is left from before the log was restarted.
    if (saltsOfFrame(frame) !== saltsOfWal(header)) return
    if (frame.readUInt32BE(FRAME_HEADER.pageAt) === 1) version = frame.readUInt32BE(versionAt)
    if (!isCommitFrame(frame)) continue
    yield { end: at + frameBytes, version, endsRequest: version !== committed }
    committed = version
  }
}

/** Zeros beyond the end of the file. */
const bytesAt = (descriptor: number, at: number, length: number): Buffer => {
  const bytes = Buffer.alloc(length)
  readSync(descriptor, bytes, 0, length, at)
  return bytes
}
