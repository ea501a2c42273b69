import { LIMITS } from '@dbcluster/protocol/client'
import type { JobStatus } from '../../generated/operations.js'
import type { OptionNames } from '../check-options.js'
import type { OperationOf } from '../transport.js'
import type { AskNodes } from './ask-nodes.js'
import { type FileSource, partsOf, sizeOf } from './parts-of.js'
import { JOB_OPTIONS, type JobOptions, type NodeJobStatus, runJob } from './run-job.js'

/** How many parts of a file the client uploads at once. The number is small, because the node buffers these parts in memory. */
const PARTS_AT_ONCE = 2
/** The interval between keep-alive requests while the client reads a slow source. Without requests, the node cancels the job after a minute. */
const KEEP_ALIVE_MS = 20_000

/** Options to send, watch or cancel an import. */
export interface SendImportOptions<Status = JobStatus> extends JobOptions<Status> {
  /** The file's size, for sources of unknown length such as streams. With it, the node can check its disk space before the upload begins. */
  readonly bytes?: number | undefined
  /** Called at each phase of the import, and about once a second. During the upload, `status.bytes` is the number of bytes received so far. */
  readonly onProgress?: ((status: Status) => void) | undefined
}

/** The keys of {@link SendImportOptions}, used to reject unknown options. */
export const SEND_IMPORT_OPTIONS: OptionNames<SendImportOptions> = { ...JOB_OPTIONS, bytes: '' }

/** The result of an import. */
export interface ImportResult extends Pick<JobStatus, 'leftOut' | 'orphans' | 'notes' | 'isBehind'> {
  readonly tables: number
  readonly rows: number
}

/** Uploads a file and creates a database from it. @throws DbClusterError if the import fails */
export const sendImport = async (
  ask: AskNodes,
  operation: OperationOf<'import'>,
  { source, ...options }: SendImportOptions<NodeJobStatus> & { readonly source: FileSource },
): Promise<Pick<NodeJobStatus, 'tables' | 'rows' | 'left_out' | 'orphans' | 'notes' | 'is_behind'>> => {
  const { bytes = sizeOf(source), job, onProgress, signal } = options
  const send = (transfer: string, onLastPart: () => void): Promise<void> =>
    sendParts(partsOf(source, keepAlive(ask, transfer)), async (at, part) => {
      if (part.length < LIMITS.partBytes) onLastPart()
      await ask<'writePart'>({ op: 'writePart', transfer, at, bytes: part }, signal)
      const sent = at + part.length
      onProgress?.({ transfer, phase: 'receiving', bytes: sent, ...(bytes ? { progress: sent / bytes } : {}) })
    })
  const done = await runJob(
    ask,
    { ...operation, ...(bytes === undefined ? {} : { bytes }) },
    { job, onProgress, signal, send },
  )
  const { tables = 0, rows = 0, left_out, orphans, notes, is_behind } = done
  return {
    tables,
    rows,
    ...(left_out && { left_out }),
    ...(orphans && { orphans }),
    ...(is_behind && { is_behind }),
    ...(notes && { notes }),
  }
}

const keepAlive = (ask: AskNodes, transfer: string): (() => void) => {
  let askedAtMs = performance.now()
  return () => {
    if (performance.now() - askedAtMs < KEEP_ALIVE_MS) return
    askedAtMs = performance.now()
    // Ignore a failed keep-alive request. If the job has failed, the upload of the next part reports the error.
    ask<'transfer'>({ op: 'transfer', transfer }).catch(() => undefined)
  }
}

const sendParts = async (
  parts: AsyncIterable<Uint8Array<ArrayBuffer>>,
  send: (at: number, bytes: Uint8Array<ArrayBuffer>) => Promise<void>,
): Promise<void> => {
  const sending = new Set<Promise<void>>()
  let at = 0
  for await (const bytes of parts) {
    // Send the last part only after the node has accepted all others, because the last part completes the file.
    if (bytes.length < LIMITS.partBytes) await Promise.all(sending)
    else if (sending.size >= PARTS_AT_ONCE) await Promise.race(sending)
    const sent = send(at, bytes)
    sending.add(sent)
    sent.then(
      () => sending.delete(sent),
      () => undefined, // a failed part stays in the set, so the next wait throws its error
    )
    at += bytes.length
  }
  await Promise.all(sending)
}
