import { readdir } from 'node:fs/promises'
import { numberOf, readText } from './read-text.js'

/** /proc counts processor time in hundredths of a second (USER_HZ). */
const TICK_MS = 10
/** Files that are read at the same time. More would delay the node's own file operations. */
const READS_AT_ONCE = 2

/** What one process uses. */
export interface ProcessUse {
  readonly pid: number
  /** Distinguishes it from a later process with the same pid. */
  readonly startTime: string
  /** Its own memory, also in swap. Program code and cached files are shared, and do not count. */
  readonly memoryBytes: number
  /** Processor time since its start, with that of its children that have ended. */
  readonly processorMs: number
}

type Stat = Omit<ProcessUse, 'memoryBytes'> & { readonly parent: number }

/** These processes and all their descendants, each once (proc_pid_stat(5), proc_pid_status(5)). Empty without /proc. */
export const measureProcessTree = async (roots: readonly number[]): Promise<readonly ProcessUse[]> => {
  const names = await readdir('/proc').catch((): string[] => [])
  const stats = await readEach(names.filter((name) => /^\d+$/.test(name)).map(Number), readStat)
  const children = new Map<number, number[]>(stats.map(({ parent }) => [parent, []]))
  for (const { pid, parent } of stats) children.get(parent)?.push(pid)
  const tree = new Set(roots)
  for (const pid of tree) for (const child of children.get(pid) ?? []) tree.add(child)
  return readEach(
    stats.filter(({ pid }) => tree.has(pid)),
    async ({ pid, startTime, processorMs }) => {
      const status = await readText(`/proc/${pid}/status`)
      const own = numberOf(status, 'RssAnon')
      if (own === undefined) return undefined
      return { pid, startTime, processorMs, memoryBytes: 1024 * (own + (numberOf(status, 'VmSwap') ?? 0)) }
    },
  )
}

const readStat = async (pid: number): Promise<Stat | undefined> => {
  const text = await readText(`/proc/${pid}/stat`)
  // The name, in parentheses, may hold spaces and parentheses itself.
  const fields = text.slice(text.lastIndexOf(')') + 2).split(' ')
  const startTime = fields[19]
  if (startTime === undefined) return undefined
  const ticks = fields.slice(11, 15).reduce((sum, field) => sum + Number(field), 0)
  return { pid, parent: Number(fields[1]), startTime, processorMs: ticks * TICK_MS }
}

const readEach = async <T, R>(items: readonly T[], read: (item: T) => Promise<R | undefined>): Promise<R[]> => {
  const results: R[] = []
  const queue = items.values()
  const work = async (): Promise<void> => {
    for (const item of queue) {
      const result = await read(item)
      if (result !== undefined) results.push(result)
    }
  }
  await Promise.all(Array.from({ length: READS_AT_ONCE }, work))
  return results
}
