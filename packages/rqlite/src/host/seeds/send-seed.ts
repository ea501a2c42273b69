import { once } from 'node:events'
import { createReadStream } from 'node:fs'
import { open, rm, stat } from 'node:fs/promises'
import type { ClientRequest, IncomingMessage } from 'node:http'
import { createServer, request as httpsRequest } from 'node:https'
import { dirname } from 'node:path'
import { pipeline } from 'node:stream/promises'
import { setTimeout as pause, setInterval as ticks } from 'node:timers/promises'
import { freeBytes } from '@dbcluster/base'
import type { ReplicaAssignment } from '@dbcluster/protocol'
import type { ReplicaSpec } from '../../arguments/replica-spec.js'
import { raftClientTls, raftTls } from '../../client/raft-tls.js'
import { lookAgainMs } from '../../process/look-again.js'
import { noRoom } from '../room-watch.js'

/** The retry intervals while the receiving replica is not listening yet. */
const TRY_AGAIN = { shortestMs: 10, longestMs: 200 } as const
const PART_BYTES = 1024 * 1024
/** How many bytes are transferred before throttling begins, so that small files never wait. This amount is too small to delay other work. */
const UNPACED_BYTES = 4 * PART_BYTES
/** How often received data is synced. One large sync at the end would block the writes of other databases. */
const SYNC_MS = 100
/** Disk space needed = `COPIES` * the file's size. rqlited keeps one copy as a snapshot, and one as the live database. */
const COPIES = 2

/** Throttles the sending or receiving of a file, so that the node can serve other requests meanwhile. */
export interface SeedPace {
  /** Resolves when the next MiB may be transferred. */
  turn(): Promise<void>
}

/** The options for sending a database's initial file to one replica. */
export interface SentSeed {
  readonly file: string
  readonly replica: ReplicaAssignment
  readonly pace: SeedPace
  /** Called with the fraction of the file that has been sent, from 0 to 1. */
  readonly onProgress: (share: number) => void
  readonly signal: AbortSignal
}

/** The options for receiving a database's initial file. */
export interface AwaitedSeed {
  /** The path to which the received file is written. */
  readonly file: string
  /** Called when the whole file is written, before the sender gets the response. */
  readonly keep: () => Promise<void>
  /** Throttles the receiving side. The sender's throttle is not enough, because the sender does not know how busy this node is. */
  readonly pace: SeedPace
  readonly signal: AbortSignal
}

/**
 * Receives the initial file of a database through a temporary server on the replica's Raft port.
 * Other nodes can reach that port, and it is free because rqlited has not started yet.
 * @throws DbClusterError `DISK_FULL`
 */
export const receiveSeed = async (spec: ReplicaSpec, seed: AwaitedSeed): Promise<void> => {
  const { keep, signal } = seed
  signal.throwIfAborted()
  const server = createServer({ ...raftTls(spec), requestCert: true, rejectUnauthorized: true })
  server.requestTimeout = 0
  let isKept = false
  const receive = async (request: IncomingMessage): Promise<void> => {
    // Discard a repeated upload. The file is already stored, but the sender missed the response.
    if (isKept) return void request.resume()
    await write(request, seed)
    await keep()
    isKept = true
  }
  let [current, done]: [IncomingMessage | undefined, Promise<void>] = [undefined, Promise.resolve()]
  try {
    await new Promise<void>((resolve, reject) => {
      server.on('request', (request, response) => {
        // Abort the previous upload, because a new request means that the sender has abandoned it.
        current?.destroy()
        current = request
        done = done
          .then(() => receive(request))
          .then(
            () => void response.end(resolve),
            (error: unknown) => {
              response.destroy()
              if (!isBrokenOff(error)) reject(error)
            },
          )
      })
      server.once('error', reject)
      signal.addEventListener('abort', () => reject(signal.reason), { once: true })
      server.listen(spec.raftPort, spec.raftListenHost ?? spec.raftHost)
    })
  } finally {
    server.close()
    server.closeAllConnections()
    await done
  }
}

/** Whether the connection broke. The sender then sends the file again. */
const isBrokenOff = (error: unknown): boolean =>
  ['ECONNRESET', 'ERR_STREAM_PREMATURE_CLOSE'].includes((error as NodeJS.ErrnoException).code ?? '')

const write = async (request: IncomingMessage, { file: to, pace, signal }: AwaitedSeed): Promise<void> => {
  signal.throwIfAborted()
  await rm(to, { force: true })
  if ((await freeBytes(dirname(to))) < COPIES * Number(request.headers['content-length'])) throw noRoom(dirname(to))
  const file = await open(to, 'w', 0o600)
  const written = new AbortController()
  const sync = async (): Promise<void> => {
    for await (const _ of ticks(SYNC_MS, undefined, { signal: written.signal })) await file.datasync()
  }
  // Keep a disk error to throw below, because a later sync would not report it again. Ignore other errors, such as "file closed".
  const syncing = sync().catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'EIO' || error.code === 'ENOSPC') return error
    return undefined
  })
  try {
    await pipeline(request, paced(pace), file.createWriteStream({ highWaterMark: PART_BYTES }), { signal })
  } finally {
    written.abort()
  }
  const failure = await syncing
  if (failure !== undefined) throw failure
}

const paced = (pace: SeedPace) =>
  async function* (pieces: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
    let passed = -UNPACED_BYTES
    for await (const piece of pieces) {
      passed += piece.length
      if (passed >= PART_BYTES) {
        passed = 0
        await pace.turn()
      }
      yield piece
    }
  }

/** Sends a file to a replica, and retries until that replica listens. Resolves when the replica has the whole file. */
export const sendSeed = async (spec: ReplicaSpec, seed: SentSeed): Promise<void> => {
  const { replica, signal } = seed
  const { size } = await stat(seed.file)
  const beganMs = performance.now()
  let mayHaveIt = false
  for (let refusals = 0; refusals < REFUSALS; ) {
    const outcome = await offer(requestTo(spec, replica, size), size, seed)
    if (outcome === 'sent') return
    mayHaveIt ||= outcome === 'unanswered'
    refusals = outcome === 'refused' || (outcome === 'absent' && mayHaveIt) ? refusals + 1 : 0
    const waitMs = refusals > 0 ? TRY_AGAIN.longestMs : lookAgainMs(performance.now() - beganMs, TRY_AGAIN)
    await pause(waitMs, undefined, { signal })
  }
}

/**
 * The sender stops after this many refusals in a row. They mean that the replica has the file, and has closed its server.
 * One refusal is not enough, because it can also come from a replica whose start was cancelled.
 */
const REFUSALS = 2

const offer = async (
  request: ClientRequest,
  size: number,
  { file, pace, onProgress, signal }: SentSeed,
): Promise<'sent' | 'absent' | 'refused' | 'failed' | 'unanswered'> => {
  request.on('error', () => undefined) // the request may fail again after it was given up
  let [isConnected, isAwaited] = [false, false]
  request.once('socket', (socket) =>
    socket.once('secureConnect', () => {
      isConnected = true
    }),
  )
  try {
    request.flushHeaders()
    await once(request, 'continue', { signal })
    isAwaited = true
    const answer = once(request, 'response', { signal })
    answer.catch(() => undefined) // if the loop fails first, nobody awaits this
    const parts = createReadStream(file, { highWaterMark: PART_BYTES })
    for await (const part of parts) {
      if (parts.bytesRead > UNPACED_BYTES) await pace.turn()
      // Race `drain` against `answer`. If the connection is lost, `drain` never fires, but `answer` rejects.
      if (!request.write(part)) await Promise.race([answer, once(request, 'drain', { signal })])
      onProgress(parts.bytesRead / size)
    }
    request.end()
    await answer
    return 'sent'
  } catch {
    signal.throwIfAborted()
    if (isAwaited) return request.writableEnded ? 'unanswered' : 'failed'
    return isConnected ? 'refused' : 'absent'
  } finally {
    request.destroy()
  }
}

const requestTo = (spec: ReplicaSpec, { host, raftPort: port }: ReplicaAssignment, bytes: number): ClientRequest =>
  httpsRequest({
    ...{ host, port, method: 'PUT', agent: false, ...raftClientTls(spec) },
    headers: { 'content-length': bytes, expect: '100-continue' },
  })
