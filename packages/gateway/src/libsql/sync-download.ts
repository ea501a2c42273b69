import { setTimeout as pause } from 'node:timers/promises'
import type { OperationOf } from '@dbcluster/client'
import {
  type OperationResults,
  SYNC_FRAME_BYTES,
  SYNC_PAGE_BYTES,
  SYNC_PART_PAGES,
  toDbClusterError,
} from '@dbcluster/protocol'
import type { HttpResponse } from '../request/request.js'

type SyncRequest = Omit<OperationOf<'sync'>, 'op' | 'database'>
type SyncResult = OperationResults['sync']

/** Sends one step of a sync to the nodes. */
export type AskSync = (request: SyncRequest) => Promise<SyncResult>

/** Parts that are requested in advance, so that latency does not slow a download. */
const PARTS_AHEAD = 3
/** A client cannot resume a download, so a part waits for the credential's limits. */
const LIMITED = { pauseMs: 200, triesMax: 300 } as const
/** Beyond the end of any database. */
const UNUSED_PAGE = 2 ** 30

/** Responds with pages or frames. Later parts are fetched as fast as the client reads. */
export const download = (ask: AskSync, request: SyncRequest, first: SyncResult): HttpResponse => {
  const { step, generation, from } = request
  const unitBytes = step === 'export' ? SYNC_PAGE_BYTES : SYNC_FRAME_BYTES
  const last = step === 'frames' && generation === first.generation ? endMark() : new Uint8Array()
  const headers = { 'content-type': 'application/octet-stream', 'cache-control': 'no-store' }
  let next = from + SYNC_PART_PAGES
  if (next >= first.end) return { status: 200, headers, body: Buffer.concat([first.bytes, last]) }

  // The generation may have grown since the first part.
  const read = async (at: number): Promise<Uint8Array> =>
    (await askPatiently(ask, { step, generation, from: at, source: first.source })).bytes.subarray(
      0,
      (first.end - at) * unitBytes,
    )
  const ahead = [Promise.resolve(first.bytes)]
  const pull = async (controller: ReadableStreamDefaultController<Uint8Array>): Promise<void> => {
    for (; ahead.length < PARTS_AHEAD && next < first.end; next += SYNC_PART_PAGES) {
      const part = read(next)
      part.catch(() => undefined) // the stream fails when it reaches this part
      ahead.push(part)
    }
    const part = await ahead.shift()
    controller.enqueue(part ?? last)
    if (part === undefined) controller.close()
  }
  return {
    status: 200,
    headers: { 'content-length': String((first.end - from) * unitBytes + last.length), ...headers },
    body: new ReadableStream({ pull }, { highWaterMark: 0 }),
  }
}

const askPatiently = (ask: AskSync, request: SyncRequest, tries = 1): Promise<SyncResult> =>
  ask(request).catch(async (error: unknown) => {
    if (toDbClusterError(error).status !== 429 || tries === LIMITED.triesMax) throw error
    await pause(LIMITED.pauseMs)
    return askPatiently(ask, request, tries + 1)
  })

/**
 * A frame that is never committed. It makes the client's next request recognizable, so that this one can end the sync.
 * Otherwise a client would go on for as long as others write.
 */
const endMark = (): Uint8Array => {
  const frame = Buffer.alloc(SYNC_FRAME_BYTES)
  frame.writeUInt32BE(UNUSED_PAGE)
  return frame
}
