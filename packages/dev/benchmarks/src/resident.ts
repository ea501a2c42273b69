import { readFileSync } from 'node:fs'
import type { TestNode } from '@dbcluster/testkit'
import { processTree } from './processor-time.js'

const LOOK_EVERY_MS = 200

/**
 * Memory of a process in bytes, without the pages of files: the system takes those back when it needs them. To ask for more than this
 * (`smaps_rollup`) takes a fifth of a processor, and holds the process up.
 */
export const memoryOf = (pid: number): number => {
  try {
    return 1_024 * Number(/^RssAnon:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1] ?? 0)
  } catch {
    return 0 // it has ended
  }
}

/**
 * Memory of a process in bytes, with its share of the memory that it has in common with others, such as PostgreSQL's buffers.
 * The pages of files do not count. This is too slow for sampling.
 */
export const proportionalMemoryOf = (pid: number): number => {
  try {
    const lines = readFileSync(`/proc/${pid}/smaps_rollup`, 'utf8').matchAll(/^Pss_(?:Anon|Shmem):\s+(\d+)/gm)
    return [...lines].reduce((sum, [, kibibytes]) => sum + 1_024 * Number(kibibytes), 0)
  } catch {
    return 0 // it has ended
  }
}

/** What a node and all processes that it has started take now. */
export const memoryOfNode = (node: TestNode): number =>
  node.running ? processTree(node.pid).reduce((sum, pid) => sum + memoryOf(pid), 0) : 0

/**
 * Watches the memory of nodes while something is done.
 * @returns the most that each of them took in that time, in bytes
 */
export const peakMemory = async (
  nodes: readonly TestNode[],
  work: () => Promise<unknown>,
): Promise<readonly number[]> => {
  const peaks = nodes.map(memoryOfNode)
  const timer = setInterval(() => {
    for (const [at, node] of nodes.entries()) peaks[at] = Math.max(peaks[at] ?? 0, memoryOfNode(node))
  }, LOOK_EVERY_MS)
  try {
    await work()
    return peaks
  } finally {
    clearInterval(timer)
  }
}
