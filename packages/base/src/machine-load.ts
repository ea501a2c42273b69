import { cpus } from 'node:os'

/** The shortest measuring period. Processor times have a resolution of only 10 ms. */
const PERIOD_MS = 200
/** A sample that is this many periods old is ignored, because it says nothing about the current load. */
const PERIODS_MAX = 5

/** Sums over all processors, in milliseconds since the machine started. */
interface ProcessorTimes {
  readonly idle: number
  readonly all: number
}

/** A machine has spare time if its processors are idle for at least this fraction of the time. */
const IDLE_SHARE = 0.2

/** Measures how busy the machine is. It has no timer: it compares the processors' counters with those of an earlier call. */
export class MachineLoad {
  readonly #periodMs: number
  readonly #readTimes: () => ProcessorTimes
  #sample = { atMs: Number.NEGATIVE_INFINITY, idle: 0, all: 0 }
  #state: 'unknown' | 'spare' | 'busy' = 'unknown'

  constructor(periodMs = PERIOD_MS, readTimes = processorTimes) {
    this.#periodMs = periodMs
    this.#readTimes = readTimes
  }

  /** `unknown` in the first period, and after a long time without a call. */
  get state(): 'unknown' | 'spare' | 'busy' {
    const [before, atMs] = [this.#sample, performance.now()]
    if (atMs - before.atMs < this.#periodMs) return this.#state
    const { idle, all } = this.#readTimes()
    this.#sample = { atMs, idle, all }
    if (atMs - before.atMs > PERIODS_MAX * this.#periodMs) this.#state = 'unknown'
    else this.#state = idle - before.idle >= IDLE_SHARE * (all - before.all) ? 'spare' : 'busy'
    return this.#state
  }
}

const processorTimes = (): ProcessorTimes => {
  const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0)
  const times = cpus().map((cpu) => cpu.times)
  // Work of low priority, such as a copy job, gives way to all other work.
  return { idle: sum(times.map(({ idle, nice }) => idle + nice)), all: sum(times.flatMap((one) => Object.values(one))) }
}
