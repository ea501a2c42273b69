import { sumOf } from './costs.js'
import type { MemoryUse, ProcessesUse } from './report.js'

/** Processor use is an average over at least this time, once the node has run for so long. */
const WINDOW_MS = 60_000
/** A shorter time shows mostly the start of the node. */
const WINDOW_MIN_MS = 30_000

const DISK_POINT_EVERY_MS = 5 * 60_000
/** One day. The oldest point goes. */
const DISK_POINTS_MAX = 288
/** Half an hour. */
const DISK_POINTS_MIN = 7

const HOUR_MS = 3_600_000
const PEAK_HOURS = 24

/** One process of a node at one moment. */
export interface ProcessSample {
  /** The same for all its lifetime, and never used again. */
  readonly id: string
  readonly isReplica: boolean
  readonly memoryBytes: number
  readonly peakBytes: number
  /** Since its start, with that of its children that have ended. */
  readonly processorMs: number
}

/** The memory of these processes. Null if there are none, because the system does not report them. */
export const memoryUseOf = (processes: readonly ProcessSample[]): MemoryUse | null => {
  if (processes.length === 0) return null
  const replicas = processes.filter(({ isReplica }) => isReplica)
  const bytesOf = (some: readonly ProcessSample[]): number => sumOf(some, ({ memoryBytes }) => memoryBytes)
  const belowPeak = sumOf(processes, (one) => (one.isReplica ? 0 : one.peakBytes - one.memoryBytes))
  return { total: bytesOf(processes), ofReplicas: bytesOf(replicas), replicas: replicas.length, belowPeak }
}

/** Turns the processor times of successive samples into cores. It keeps the samples of one window. */
export class ProcessorTrend {
  readonly #samples: { readonly atMs: number; readonly processes: readonly ProcessSample[] }[] = []

  /** @returns the use since the start of the window; null while that is too short */
  add(atMs: number, processes: readonly ProcessSample[]): ProcessesUse | null {
    if (processes.length === 0) return null
    this.#samples.push({ atMs, processes })
    while (atMs - (this.#samples[1]?.atMs ?? atMs) >= WINDOW_MS) this.#samples.shift()
    const [first] = this.#samples
    if (first === undefined || atMs - first.atMs < WINDOW_MIN_MS) return null
    const coresOf = (now: readonly ProcessSample[], before: readonly ProcessSample[]): number =>
      Math.max(0, timeOf(now) - timeOf(before)) / (atMs - first.atMs)
    // Only replicas that ran all the time show what being awake costs. A start costs as much as half a minute of that.
    const lasting = (some: readonly ProcessSample[], others: readonly ProcessSample[]): readonly ProcessSample[] => {
      const ids = new Set(others.map(({ id }) => id))
      return some.filter(({ id, isReplica }) => isReplica && ids.has(id))
    }
    const replicas = lasting(processes, first.processes)
    const ofReplicas = coresOf(replicas, lasting(first.processes, replicas))
    return { total: Math.max(ofReplicas, coresOf(processes, first.processes)), ofReplicas, replicas: replicas.length }
  }
}

const timeOf = (processes: readonly ProcessSample[]): number => sumOf(processes, ({ processorMs }) => processorMs)

/** How fast the use of a disk grows. */
export class DiskTrend {
  readonly #points: { readonly atMs: number; readonly usedBytes: number }[] = []

  /** @returns bytes per second, by a least-squares line through the last day; null in the first half hour */
  add(atMs: number, usedBytes: number): number | null {
    const points = this.#points
    const last = points.at(-1)
    if (last === undefined || atMs - last.atMs >= DISK_POINT_EVERY_MS) points.push({ atMs, usedBytes })
    if (points.length > DISK_POINTS_MAX) points.shift()
    if (points.length < DISK_POINTS_MIN) return null
    const meanMs = sumOf(points, (point) => point.atMs) / points.length
    const meanBytes = sumOf(points, (point) => point.usedBytes) / points.length
    const covariance = sumOf(points, (point) => (point.atMs - meanMs) * (point.usedBytes - meanBytes))
    return (1_000 * covariance) / sumOf(points, (point) => (point.atMs - meanMs) ** 2)
  }
}

/** The highest value of the last day. It keeps one for each hour. */
export class DailyPeak {
  readonly #byHour = new Map<number, number>()

  /** @returns the highest value, this one included */
  add(atMs: number, value: number): number {
    const hour = Math.floor(atMs / HOUR_MS)
    this.#byHour.set(hour, Math.max(value, this.#byHour.get(hour) ?? value))
    for (const earlier of this.#byHour.keys()) if (earlier < hour - PEAK_HOURS) this.#byHour.delete(earlier)
    return Math.max(...this.#byHour.values())
  }
}
