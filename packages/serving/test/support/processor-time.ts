import { existsSync, readFileSync } from 'node:fs'

/** What some work has cost this thread. The times are processor time, so a busy machine does not change them. */
export interface Cost {
  readonly totalMs: number
  /** The longest time for which the event loop ran no timer. */
  readonly heldMs: number
  /** The most by which the heap has grown, as far as a timer could see. */
  readonly heapBytes: number
}

const STAT = '/proc/thread-self/stat'
const TICK_MS = 10

/** The threads of the compiler and of the garbage collector do not hold the event loop. Only Linux can leave them out. */
const usedMs = (): number => {
  if (!existsSync(STAT)) return process.cpuUsage().user / 1_000
  const [user, system] = readFileSync(STAT, 'utf8').split(') ')[1]?.split(' ').slice(11) ?? []
  return TICK_MS * (Number(user) + Number(system))
}

export const measure = async <T>(work: () => Promise<T>): Promise<Cost & { readonly result: T }> => {
  const [firstMs, firstBytes] = [usedMs(), process.memoryUsage().heapUsed]
  let [lastMs, heldMs, heapBytes] = [firstMs, 0, 0]
  const note = (): void => {
    const nowMs = usedMs()
    heldMs = Math.max(heldMs, nowMs - lastMs)
    heapBytes = Math.max(heapBytes, process.memoryUsage().heapUsed - firstBytes)
    lastMs = nowMs
  }
  const timer = setInterval(note, 2 * TICK_MS)
  const result = await work().finally(() => clearInterval(timer))
  note()
  return { result, heldMs, heapBytes, totalMs: lastMs - firstMs }
}
