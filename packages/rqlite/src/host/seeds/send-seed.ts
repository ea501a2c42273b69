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

/** How soon a replica is tried again that does not listen yet. */
const TRY_AGAIN = { shortestMs: 10, longestMs: 200 } as const
const PART_BYTES = 1024 * 1024
/** The first parts of a file pass without a pause. They are too few to delay others, and a small file would mostly wait. */
const UNPACED_BYTES = 4 * PART_BYTES
/** How often what has arrived is brought to the disk. All of it at once would hold up the writes of other databases. */
const SYNC_MS = 100
/** Times that a replica has the file in the end: as its snapshot, and as the database that rqlited makes of it. */
const COPIES = 2

/** Lets the parts of a file pass, so that a node serves others meanwhile. */
export interface SeedPace {
  /** Resolves when the next MiB may pass. */
  turn(): Promise<void>
}

/** A file on its way to one replica. */
export interface SentSeed {
  readonly file: string
  readonly replica: ReplicaAssignment
  readonly pace: SeedPace
  /** Called with the share of the file that was sent, from 0 to 1. */
  readonly onProgress: (share: number) => void
  readonly signal: AbortSignal
}

/** A file that a replica waits for. */
export interface AwaitedSeed {
  /** Where it is written. */
  readonly file: string
  /** Called when the whole file is written. The sender gets its answer after that. */
  readonly keep: () => Promise<void>
  /** Of this node: the sender does not know how busy it is. */
  readonly pace: SeedPace
  readonly signal: AbortSignal
}

/**
 * Waits for the file that a database begins with, on the Raft port of a replica: other nodes reach that, and no rqlited uses it
 * yet.
 * @throws DbClusterError `DISK_FULL`
 */
export const receiveSeed = async (spec: ReplicaSpec, seed: AwaitedSeed): Promise<void> => {
  const { keep, signal } = seed
  signal.throwIfAborted()
  const server = createServer({ ...raftTls(spec), requestCert: true, rejectUnauthorized: true })
  server.requestTimeout = 0
  let isKept = false
  const receive = async (request: IncomingMessage): Promise<void> => {
    // The sender has not heard that the file is here already.
    if (isKept) return void request.resume()
    await write(request, seed)
    await keep()
    isKept = true
  }
  let [current, done]: [IncomingMessage | undefined, Promise<void>] = [undefined, Promise.resolve()]
  try {
    await new Promise<void>((resolve, reject) => {
      server.on('request', (request, response) => {
        // A sender that comes again has given up what it sent before.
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
      server.listen(spec.raftPort, spec.raftHost)
    })
  } finally {
    server.close()
    server.closeAllConnections()
    await done
  }
}

/** The sender repeats a transfer that broke off. */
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
  // The last one may meet a file that is closed. What the disk says must be heard: it says it once.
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

/** Brings a file to a replica that waits for it, or will. Resolves when that has all of it. */
export const sendSeed = async (spec: ReplicaSpec, seed: SentSeed): Promise<void> => {
  const { replica, signal } = seed
  const { size } = await stat(seed.file)
  const beganMs = performance.now()
  for (let refusals = 0; refusals < REFUSALS; ) {
    const outcome = await offer(requestTo(spec, replica, size), size, seed)
    if (outcome === 'sent') return
    refusals = outcome === 'refused' ? refusals + 1 : 0
    const waitMs = refusals > 0 ? TRY_AGAIN.longestMs : lookAgainMs(performance.now() - beganMs, TRY_AGAIN)
    await pause(waitMs, undefined, { signal })
  }
}

/**
 * Only the replica's rqlited, which starts when the replica has the file, refuses an HTTP request again and again. Once, a replica may
 * do so whose start is called off.
 */
const REFUSALS = 2

const offer = async (
  request: ClientRequest,
  size: number,
  { file, pace, onProgress, signal }: SentSeed,
): Promise<'sent' | 'refused' | 'failed'> => {
  request.on('error', () => undefined) // it may fail once more after we have given up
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
      // The answer also fails when the connection is lost.
      if (!request.write(part)) await Promise.race([answer, once(request, 'drain', { signal })])
      onProgress(parts.bytesRead / size)
    }
    request.end()
    await answer
    return 'sent'
  } catch {
    signal.throwIfAborted()
    return isConnected && !isAwaited ? 'refused' : 'failed'
  } finally {
    request.destroy()
  }
}

const requestTo = (spec: ReplicaSpec, { host, raftPort: port }: ReplicaAssignment, bytes: number): ClientRequest =>
  httpsRequest({
    ...{ host, port, method: 'PUT', agent: false, ...raftClientTls(spec) },
    headers: { 'content-length': bytes, expect: '100-continue' },
  })
