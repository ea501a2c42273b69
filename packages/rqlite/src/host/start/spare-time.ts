import { cpus } from 'node:os'

/** A machine has spare time if its processors are idle for at least this fraction of the time. */
const IDLE_SHARE = 0.2
/** The shortest measuring period. Processor times have a resolution of only 10 ms. */
const PERIOD_MS = 200
/** A sample older than this is ignored, because it says nothing about the current load. */
const PERIOD_MAX_MS = 1_000

/** Creates a check for spare CPU time. The check compares CPU counters with an earlier sample, so its first call always returns false. */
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

const processorTimes = (): { readonly idle: number; readonly all: number } => {
  const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0)
  const times = cpus().map((cpu) => cpu.times)
  return { idle: sum(times.map(({ idle }) => idle)), all: sum(times.flatMap((one) => Object.values(one))) }
}
