import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import type { Logger } from '@dbcluster/protocol'
import { groupPathOf, memoryOf } from './measure-machine.js'
import { measureProcessTree } from './process-tree.js'
import { readText } from './read-text.js'

/** A process takes new memory at about 1 GiB a second, so about 50 MiB between two checks. */
const CHECK_MS = 50
/** A killed process needs a moment to release its memory. A search of all processes is also too costly for each check. */
const AFTER_SEARCH_MS = 250
/** The guard acts when less than this share of the memory is free, and less than these bytes. */
const RESERVE_SHARE = 0.1
const RESERVE_MAX_BYTES = 512 * 1024 * 1024

/**
 * Kills the largest child process shortly before memory runs out, if the kernel would then kill the whole container. Kubernetes asks for
 * that with `memory.oom.group`. All replicas of a database apply the same write, so one large write would end all their nodes.
 * @param root contains `proc` and `sys`
 * @returns when the signal has ended it; at once if the kernel kills single processes
 */
export const guardMemory = async (logger: Logger, signal?: AbortSignal, root = '/'): Promise<void> => {
  if (readText(join(groupPathOf(root, 'memory').own, 'memory.oom.group')).trim() !== '1') return
  while (signal?.aborted !== true) {
    const { totalBytes, freeBytes } = memoryOf(root, '')
    const reserveBytes = Math.min(RESERVE_SHARE * totalBytes, RESERVE_MAX_BYTES)
    const isShort = freeBytes !== null && freeBytes < reserveBytes
    if (isShort) await killLargest(reserveBytes, logger)
    await pause(isShort ? AFTER_SEARCH_MS : CHECK_MS, undefined, { ref: false })
  }
}

/** A process below `leastBytes` is not the cause, and its end would not help. */
const killLargest = async (leastBytes: number, logger: Logger): Promise<void> => {
  const [largest] = (await measureProcessTree([process.pid]))
    .filter(({ pid, memoryBytes }) => pid !== process.pid && memoryBytes >= leastBytes)
    .sort((one, other) => other.memoryBytes - one.memoryBytes)
  if (largest === undefined) return
  try {
    process.kill(largest.pid, 'SIGKILL')
  } catch {
    // It has ended by itself.
    return
  }
  logger.warn('Killed the largest process, because the container is nearly out of memory', {
    pid: largest.pid,
    bytes: largest.memoryBytes,
    advice: 'give the container more memory, or lower database.max_awake',
  })
}
