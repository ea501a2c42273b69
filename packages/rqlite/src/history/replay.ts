import { copyFile, rename, rm, stat } from 'node:fs/promises'
import { freeBytes, syncPath } from '@dbcluster/base'
import { DbClusterError, isDbClusterError } from '@dbcluster/protocol'
import { beginFirstSnapshot } from '../internals/first-snapshot.js'
import { replicaFiles } from '../internals/replica-files.js'
import { ReplayProcess, type ReplayProcessInit } from './replay-process.js'
import type { ReplayEntry, ReplayRequest } from './replica-logs.js'

/** One request to rqlited. A larger command goes alone. */
const BATCH_MAX = { entries: 1_000, bytes: 8 * 1024 * 1024 } as const

const DISK_POLL_MS = 100

/** Another program can take a free port before rqlited does. */
const STARTS_MAX = 3

/** Where and how a replay runs. */
export interface ReplaySetting extends Omit<ReplayProcessInit, 'foreignKeys' | 'checkDisk'> {
  /** With less free space the replay fails. */
  readonly freeBytesMin: number
}

/** The entries of one request. */
export type Batch = readonly ReplayEntry[]

/**
 * Groups entries for requests to rqlited.
 * @throws DbClusterError `INVALID_VALUE` when an index does not grow: a command would be applied twice, or too late
 */
export async function* batchesOf(entries: ReplayRequest['entries']): AsyncGenerator<Batch, void> {
  let batch: ReplayEntry[] = []
  let [bytes, lastIndex] = [0, 0]
  for await (const entry of entries) {
    const { index, command } = entry
    if (index <= lastIndex)
      throw new DbClusterError('INVALID_VALUE', `entry ${index} follows entry ${lastIndex} in a replay`, {
        hint: 'pass each entry once, in the order of the indexes',
      })
    if (batch.length === BATCH_MAX.entries || (batch.length > 0 && bytes + command.length > BATCH_MAX.bytes)) {
      yield batch
      batch = []
      bytes = 0
    }
    batch.push(entry)
    bytes += command.length
    lastIndex = index
  }
  if (batch.length > 0) yield batch
}

/**
 * Applies batches to an image, in a directory that the caller removes afterwards. rqlited skips a write silently on a full disk, so
 * the replay fails well before that.
 */
export const replay = async (
  { file, foreignKeys, onProgress }: ReplayRequest,
  batches: { readonly first: Batch; readonly rest: AsyncIterable<Batch> },
  setting: ReplaySetting,
): Promise<void> => {
  const { directory, freeBytesMin } = setting
  const image = beginFirstSnapshot(directory)
  const full = new AbortController()
  const checkDisk = async (moreBytes = 0): Promise<void> => {
    const free = await freeBytes(directory).catch(() => Number.POSITIVE_INFINITY)
    if (free < freeBytesMin + moreBytes) full.abort(diskFull(directory, free, freeBytesMin + moreBytes))
    full.signal.throwIfAborted()
  }
  const work = async (process: ReplayProcess): Promise<void> => {
    let applied = 0
    const apply = async (batch: Batch): Promise<void> => {
      await process.apply(batch)
      applied += batch.length
      onProgress?.(applied)
    }
    await apply(batches.first)
    for await (const batch of batches.rest) await apply(batch)
    await process.finish()
  }
  await move(file, image)
  // rqlited copies its snapshot when it starts.
  await checkDisk((await stat(image)).size)
  const init = { ...setting, foreignKeys, checkDisk, signal: AbortSignal.any([setting.signal, full.signal]) }
  const timer = setInterval(() => void checkDisk().catch(() => undefined), DISK_POLL_MS)
  try {
    await runOnFreePorts(init, work)
  } finally {
    clearInterval(timer)
  }
  await checkDisk()
  await move(replicaFiles(directory).database, file)
  await syncPath(file)
}

const runOnFreePorts = async (
  init: ReplayProcessInit,
  work: (process: ReplayProcess) => Promise<void>,
): Promise<void> => {
  let hasBegun = false
  for (let start = 1; ; start += 1) {
    try {
      return await ReplayProcess.run(init, (process) => {
        hasBegun = true
        return work(process)
      })
    } catch (error) {
      if (hasBegun || start === STARTS_MAX || !isDbClusterError(error) || error.details?.portsTaken !== true)
        throw error
    }
  }
}

const move = (from: string, to: string): Promise<void> =>
  rename(from, to).catch(async (error: NodeJS.ErrnoException) => {
    if (error.code !== 'EXDEV') throw error
    await copyFile(from, to)
    await rm(from)
  })

const diskFull = (directory: string, free: number, needed: number): DbClusterError =>
  new DbClusterError('DISK_FULL', `a replay needs ${needed} free bytes in ${directory}, and there are ${free}`, {
    hint: 'make room on that disk, or use another node: a replay holds the database twice',
  })
