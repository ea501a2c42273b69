import { cpus } from 'node:os'

/** A machine has time for more when its processors are idle for this share of it. */
const IDLE_SHARE = 0.2
/** Long enough for the clock of the processors, which counts in hundredths of a second. */
const PERIOD_MS = 200
/** What they did longer ago says nothing of now. */
const PERIOD_MAX_MS = 1_000

/** Makes the question whether the processors of this machine have time to spare. It takes two questions to tell. */
export const createSpareTime = (): (() => boolean) => {
  let before = { atMs: Number.NEGATIVE_INFINITY, idle: 0, all: 0 }
  let hasTime = false
  return () => {
    const atMs = performance.now()
    const periodMs = atMs - before.atMs
    if (periodMs < PERIOD_MS) return hasTime
    const now = processorTimes()
    hasTime = periodMs <= PERIOD_MAX_MS && now.idle - before.idle >= IDLE_SHARE * (now.all - before.all)
    before = { atMs, ...now }
    return hasTime
  }
}

/** Since the machine started, of all processors together. */
const processorTimes = (): { readonly idle: number; readonly all: number } => {
  const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0)
  const times = cpus().map((cpu) => cpu.times)
  return { idle: sum(times.map(({ idle }) => idle)), all: sum(times.flatMap((one) => Object.values(one))) }
}
