import { readdir } from 'node:fs/promises'
import { setImmediate } from 'node:timers/promises'
import { numberOf, readText, statFieldsOf } from './read-text.js'

/** /proc counts processor time in hundredths of a second (USER_HZ). */
const TICK_MS = 10
/** Files that are read before other work can run. */
const READS_AT_ONCE = 64

/** What one process uses. */
export interface ProcessUse {
  readonly pid: number
  /** Distinguishes it from a later process with the same pid. */
  readonly startTime: string
  /** Its own memory, also in swap. Program code and cached files are shared, and do not count. */
  readonly memoryBytes: number
  /** About the most that `memoryBytes` has been. */
  readonly peakBytes: number
  /** Processor time since its start, with that of its children that have ended. */
  readonly processorMs: number
}

/** These processes and all their descendants, each once (proc_pid_stat(5), proc_pid_status(5)). Empty without /proc. */
export const measureProcessTree = async (roots: readonly number[]): Promise<readonly ProcessUse[]> => {
  const names = await readdir('/proc').catch((): string[] => [])
  const stats = await readEach(names.filter((name) => /^\d+$/.test(name)).map(Number), 'stat')
  const fields = new Map([...stats].map(([pid, text]) => [pid, statFieldsOf(text)]))
  const children = new Map<number, number[]>([...fields.keys()].map((pid) => [pid, []]))
  for (const [pid, [, parent]] of fields) children.get(Number(parent))?.push(pid)
  const tree = new Set(roots)
  for (const pid of tree) for (const child of children.get(pid) ?? []) tree.add(child)
  return [...(await readEach([...tree], 'status'))].flatMap(([pid, status]) => {
    const stat = fields.get(pid) ?? []
    const startTime = stat[19]
    // A zombie has no memory.
    if (startTime === undefined || !status.includes('RssAnon:')) return []
    const bytesOf = (key: string): number => 1024 * (numberOf(status, key) ?? 0)
    const memoryBytes = bytesOf('RssAnon') + bytesOf('VmSwap')
    const peakBytes = Math.max(memoryBytes, bytesOf('VmHWM') - bytesOf('RssFile'))
    const processorMs = TICK_MS * stat.slice(11, 15).reduce((sum, ticks) => sum + Number(ticks), 0)
    return [{ pid, startTime, memoryBytes, peakBytes, processorMs }]
  })
}

/** One file of each process, by pid. */
const readEach = async (pids: readonly number[], name: string): Promise<ReadonlyMap<number, string>> => {
  const texts = new Map<number, string>()
  for (const pid of pids) {
    if (texts.size % READS_AT_ONCE === 0) await setImmediate()
    texts.set(pid, readText(`/proc/${pid}/${name}`))
  }
  return texts
}
