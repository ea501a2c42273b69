import { LIMITS } from '@dbcluster/protocol/client'
import type { JobStatus } from '../../generated/operations.js'
import type { OperationOf } from '../transport.js'
import type { AskNodes } from './ask-nodes.js'
import { beginJob, type NodeJobStatus } from './run-job.js'

/** How many parts the client requests in advance, so that network latency does not slow the download. */
const PARTS_AHEAD = 4

/** The file that an export has produced. */
export interface ExportedFile {
  readonly bytes: number
  /** The content of the file. Cancelling the stream ends the export. */
  readonly stream: ReadableStream<Uint8Array<ArrayBuffer>>
}

/** Options to watch or cancel an export. */
export interface OpenExportOptions<Status = JobStatus> {
  /** Called at each phase, and about once a second. The last call reports the phase `ready` and the size of the file. */
  readonly onProgress?: ((status: Status) => void) | undefined
  /** Cancels the export, even while its file is being downloaded. */
  readonly signal?: AbortSignal | undefined
}

/**
 * Asks the nodes to write a database into a file, and opens the complete file.
 * @throws DbClusterError when the export fails
 */
export const openExport = async (
  ask: AskNodes,
  operation: OperationOf<'export'>,
  { onProgress, signal }: OpenExportOptions<NodeJobStatus>,
): Promise<ExportedFile> => {
  let { status } = await beginJob(ask, operation, { signal })
  const { transfer } = status
  const read = async (at: number): Promise<Uint8Array> =>
    (await ask<'readPart'>({ op: 'readPart', transfer, at }, signal)).bytes
  // Ignore a failure of this request, because the node deletes the file a minute later anyway.
  const end = (): void => void ask<'endTransfer'>({ op: 'endTransfer', transfer }).catch(() => undefined)
  try {
    while (status.bytes === null) {
      onProgress?.(status)
      status = await ask<'transfer'>({ op: 'transfer', transfer }, signal)
    }
    onProgress?.(status)
  } catch (error) {
    end()
    throw error
  }
  return { bytes: status.bytes, stream: streamParts(status.bytes, read, end) }
}

/** The parts of a file as a stream. It reads ahead a little, and pauses when the consumer stops reading. */
const streamParts = (
  bytes: number,
  read: (at: number) => Promise<Uint8Array>,
  end: () => void,
): ReadableStream<Uint8Array<ArrayBuffer>> => {
  const ahead: Promise<Uint8Array>[] = []
  let next = 0
  return new ReadableStream(
    {
      pull: async (controller) => {
        for (; ahead.length < PARTS_AHEAD && next < bytes; next += LIMITS.partBytes) {
          const part = read(next)
          part.catch(() => undefined) // the consumer gets the error when it reaches this part
          ahead.push(part)
        }
        try {
          const part = await ahead.shift()
          if (part !== undefined) return controller.enqueue(part as Uint8Array<ArrayBuffer>)
          controller.close()
        } catch (error) {
          controller.error(error)
        }
        end()
      },
      cancel: end,
    },
    { highWaterMark: 0 },
  )
}
