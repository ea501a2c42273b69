import { mkdir, rename, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { DbClusterError, fromErrorBody } from '@dbcluster/protocol'
import { ChildProgram } from '@dbcluster/reader'
import type { LoadProgress } from '../copies.js'
import { type Job, type JobReply, type JobRequest, type JobResults, type JobType, makesFile } from './jobs.js'
import { memoryExceeded, memoryLimitOf } from './memory-limit.js'
import { watchRoom } from './watch-room.js'

/** Pieces of a dump pass through the heap of the process; the pages of SQLite are not part of it. */
const HEAP_MIB = 128

interface RunInit {
  readonly program: string
  /** Path that the result gets; the job has its temporary files beside it. */
  readonly to: string
  readonly signal: AbortSignal
  readonly onProgress?: ((progress: LoadProgress) => void) | undefined
}

/** Runs one job in a process of its own. Its file appears under its name when it is complete; else nothing stays. */
export const runJob = async <Type extends JobType>(
  job: Job & { readonly type: Type },
  init: RunInit,
): Promise<JobResults[Type]> => {
  const folder = `${init.to}.part`
  const result = join(folder, 'result')
  try {
    // A node that was killed may have left it.
    await rm(folder, { recursive: true, force: true })
    await mkdir(folder, { recursive: true, mode: 0o700 })
    const value = await answerOf({ job, folder, result, growthMaxBytes: await memoryLimitOf(job) }, init)
    if (makesFile(job.type)) await rename(result, init.to)
    return value as JobResults[Type]
  } finally {
    await rm(folder, { recursive: true, force: true })
  }
}

/** Nobody here ended it: the system did, or its heap was full. */
const endedEarly = (): DbClusterError =>
  new DbClusterError('OVERLOADED', 'the process that worked on the file was killed before it was done', {
    hint: 'see in the log of the system whether the memory of the node is full, and try again',
  })

/** Resolves or rejects when the process has ended. */
const answerOf = (request: JobRequest, { program, signal, onProgress }: RunInit): Promise<JobResults[JobType]> =>
  new Promise((resolve, reject) => {
    if (signal.aborted) return reject(signal.reason as Error)
    const { growthMaxBytes = 0 } = request
    let settle = (hasGrown = false): void => reject(hasGrown ? memoryExceeded(growthMaxBytes) : endedEarly())
    const finish = (outcome: () => void): void => {
      settle = outcome
      child.kill()
    }
    const onReply = (reply: JobReply): void => {
      if (reply.type === 'progress') onProgress?.(reply.progress)
      else if (reply.type === 'done') finish(() => resolve(reply.value))
      else finish(() => reject(fromErrorBody(reply.error)))
    }
    const onAbort = (): void => finish(() => reject(signal.reason as Error))
    const endWatch = watchRoom(request.folder, (error) => finish(() => reject(error)))
    const child = new ChildProgram<JobRequest, JobReply>(
      // SQLite sorts in temporary files: they belong on the disk that the result needs, too.
      { program, heapMiB: HEAP_MIB, env: { SQLITE_TMPDIR: request.folder } },
      {
        onReplies: (replies) => replies.forEach(onReply),
        onEnd: (hasGrown) => {
          signal.removeEventListener('abort', onAbort)
          endWatch()
          settle(hasGrown)
        },
      },
    )
    signal.addEventListener('abort', onAbort, { once: true })
    child.send([request])
  })
