import { existsSync, readFileSync } from 'node:fs'

/** What some work has cost this thread. The times are processor time, so waiting for a busy machine does not count. */
export interface Cost {
  readonly totalMs: number
  /** The longest time for which the event loop ran no timer. */
  readonly heldMs: number
}

const STAT = '/proc/thread-self/stat'
const TICK_MS = 10

/** The threads of the compiler and of the garbage collector do not hold the event loop. Only Linux can leave them out. */
const usedMs = (): number => {
  if (!existsSync(STAT)) return process.cpuUsage().user / 1_000
  const [user, system] = readFileSync(STAT, 'utf8').split(') ')[1]?.split(' ').slice(11) ?? []
  return TICK_MS * (Number(user) + Number(system))
}

/** What the work of {@link slowness} takes on the machines of configs/tooling/tests/times.json. */
const USUAL_MS = 180

/** How many times as long as usual a fixed piece of work takes now; at least 1. On a shared host, neighbours can double processor time. */
export const slowness = (): number => {
  const text = JSON.stringify(Array.from({ length: 50_000 }, (_, at) => ({ value: `${at}`.repeat(4) })))
  const firstMs = usedMs()
  for (let round = 0; round < 10; round++) JSON.parse(text)
  return Math.max(1, (usedMs() - firstMs) / USUAL_MS)
}

/** Begins to measure this thread. @returns a function that ends it */
export const startMeasuring = (): (() => Cost) => {
  const firstMs = usedMs()
  let [lastMs, heldMs] = [firstMs, 0]
  const note = (): void => {
    const nowMs = usedMs()
    heldMs = Math.max(heldMs, nowMs - lastMs)
    lastMs = nowMs
  }
  const timer = setInterval(note, TICK_MS)
  return () => {
    clearInterval(timer)
    note()
    return { heldMs, totalMs: lastMs - firstMs }
  }
}
