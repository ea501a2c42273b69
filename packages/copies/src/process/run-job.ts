import { mkdir, rename, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { Child } from '@dbcluster/base'
import { DbClusterError } from '@dbcluster/protocol'
import type { LoadProgress } from '../jobs.js'
import { type Job, type JobRequest, type JobResults, type JobType, makesFile } from '../jobs.js'
import { memoryExceeded, memoryLimitOf } from './memory-limit.js'
import type { JobProcess, SpareProcess } from './spare-process.js'
import { watchFreeSpace } from './watch-free-space.js'

/** Pieces of a dump pass through the heap of the process; the pages of SQLite are not part of it. */
const HEAP_MIB = 128

interface RunInit {
  readonly program: string
  /** Path that the result gets; the job has its temporary files beside it. */
  readonly to: string
  readonly signal: AbortSignal
  readonly onProgress?: ((progress: LoadProgress) => void) | undefined
  /** Only for jobs without progress and without a memory limit. @default the job starts and ends its own process */
  readonly spare?: SpareProcess
}

/** Runs one job in another process. The file gets its name when it is complete. After a failure no file remains. */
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
    const value = await runInChild({ job, folder, result, growthMaxBytes: await memoryLimitOf(job) }, init)
    if (makesFile(job.type)) await rename(result, init.to)
    return value as JobResults[Type]
  } finally {
    await rm(folder, { recursive: true, force: true })
  }
}

/** The system killed the process, or its heap was full. */
const endedEarly = (): DbClusterError =>
  new DbClusterError('OVERLOADED', 'the process that worked on the file was killed before it was done', {
    hint: 'see in the log of the system whether the memory of the node is full, and try again',
  })

/** Settles only after the process has closed its files, so that the caller can remove them. */
const runInChild = async (request: JobRequest, init: RunInit): Promise<JobResults[JobType]> => {
  const { signal, spare } = init
  signal.throwIfAborted()
  const child = spare?.take(request.folder) ?? startProcess(request.folder, init)
  const stop = new AbortController()
  const onAbort = (): void => stop.abort(signal.reason)
  signal.addEventListener('abort', onAbort)
  const stopWatching = watchFreeSpace(request.folder, (error) => stop.abort(error))
  let response: { readonly value: JobResults[JobType] } | undefined
  try {
    response = await child.channel.request('run', request, stop.signal)
    stop.signal.throwIfAborted()
    if (response !== undefined) return response.value
    const { isOutOfMemory } = await child.exited
    throw isOutOfMemory ? memoryExceeded(request.growthMaxBytes ?? 0) : endedEarly()
  } finally {
    signal.removeEventListener('abort', onAbort)
    stopWatching()
    if (response !== undefined && spare !== undefined) spare.keep(child, request.folder)
    else {
      child.kill()
      await child.exited
    }
  }
}

const startProcess = (folder: string, { program, onProgress }: RunInit): JobProcess =>
  new Child(
    {
      kind: 'worker',
      program,
      nodeOptions: [`--max-old-space-size=${HEAP_MIB}`],
      // SQLite sorts in temporary files. They belong on the same disk as the result.
      env: { SQLITE_TMPDIR: folder },
    },
    { progress: (progress) => onProgress?.(progress) },
  )
