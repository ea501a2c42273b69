import { setTimeout as pause } from 'node:timers/promises'
import { exitedChildrenMs, processorTimeMs } from '../processor-time.js'
import { Samples } from '../samples.js'
import type { ApplicationConfig, SystemName } from './options.js'
import { any } from './reads.js'
import type { System } from './systems.js'
import type { Database, Kind, Workload } from './workload.js'

/** Before the turns of a kind. */
const SETTLE_SECONDS = 1
/** Nodes finish the work of their last turn within the first time. The idle cost is measured in the second. */
const IDLE = { afterMs: 3_000, forMs: 5_000 } as const

/** A system with filled databases, and its load. */
export interface Side {
  readonly name: SystemName
  readonly system: System
  readonly workload: Workload
  /** The requests at a time. */
  readonly clients: number
}

/** What one kind of request has cost one system. */
export interface Measured {
  /** Requests a second in each round. */
  readonly rates: readonly number[]
  readonly p99Ms: number
  /** Of all its servers, for each request. It includes the time between its turns, less the idle cost of that time. */
  readonly processorMs: number
}

/** Sends random ones of these kinds to random databases. @returns the requests a second. @throws Error if one fails */
export const load = async (
  { system: { databases }, workload, clients }: Side,
  kinds: readonly Kind[],
  { seconds, times = new Samples() }: { readonly seconds: number; readonly times?: Samples },
): Promise<number> => {
  const [startedMs, before] = [performance.now(), times.count]
  const client = async (): Promise<void> => {
    for (let atMs = startedMs; atMs < startedMs + 1_000 * seconds; atMs = performance.now()) {
      await workload.send(kinds[any(kinds.length) - 1] as Kind, databases[any(databases.length) - 1] as Database)
      times.add(performance.now() - atMs)
    }
  }
  await Promise.all(Array.from({ length: clients }, client))
  return (1_000 * (times.count - before)) / (performance.now() - startedMs)
}

/** The share of a core that each system takes without requests. */
export const measureIdle = async (sides: readonly Side[]): Promise<readonly number[]> => {
  await pause(IDLE.afterMs)
  const before = sides.map(usedMs)
  await pause(IDLE.forMs)
  return sides.map((side, at) => (usedMs(side) - (before[at] as number)) / IDLE.forMs)
}

/** Lets the systems take turns with one kind of request. */
export const takeTurns = async (
  sides: readonly Side[],
  kind: Kind,
  { rounds, seconds, idle }: Pick<ApplicationConfig, 'rounds' | 'seconds'> & { readonly idle: readonly number[] },
): Promise<readonly Measured[]> => {
  for (const side of sides) await load(side, [kind], { seconds: SETTLE_SECONDS })
  const all = sides.map((side) => ({ side, beforeMs: usedMs(side), times: new Samples(), rates: [] as number[] }))
  const startedMs = performance.now()
  for (let round = 0; round < rounds; round += 1)
    for (const { side, times, rates } of all) rates.push(await load(side, [kind], { seconds, times }))
  const betweenMs = performance.now() - startedMs - 1_000 * rounds * seconds
  return all.map(({ side, beforeMs, times, rates }, at) => ({
    rates,
    p99Ms: times.percentile(0.99),
    processorMs: (usedMs(side) - beforeMs - (idle[at] ?? 0) * betweenMs) / times.count,
  }))
}

const usedMs = ({ system }: Side): number =>
  system.pids().reduce((sum, pid) => sum + processorTimeMs(pid) + exitedChildrenMs(pid), 0)
