import { setTimeout as pause } from 'node:timers/promises'
import { eventually } from '@dbcluster/testkit'
import { progress } from '../many/progress.js'
import { treeUsage } from '../processor-time.js'
import { Samples } from '../samples.js'
import type { ApplicationConfig, SystemName } from './options.js'
import { any, CHOICES } from './reads.js'
import type { System } from './systems.js'
import type { Database, Kind, Workload } from './workload.js'

/** Before the turns of a kind. */
const FIRST_SECONDS = 1
/** Leases are renewed, and files are synced, for 10 s after a turn. The idle cost is measured after that. */
const IDLE = { afterMs: 11_000, forMs: 5_000 } as const
/** A system has worked off its backlog when it takes at most this share of a core beyond its idle cost. */
const CALM = { share: 0.15, forMs: 250, limitMs: 30_000 } as const

/** A system with filled databases, and its load. */
export interface Side {
  readonly name: SystemName
  readonly system: System
  readonly workload: Workload
}

/** What one kind of request has cost one system. */
export interface Measured {
  /** Successful requests a second in each round. */
  readonly rates: readonly number[]
  /** Of the successful requests. */
  readonly times: Samples
  /** How many requests have ended with each error code. */
  readonly errors: ReadonlyMap<string, number>
  /** Of all its servers, for each success. It includes the time between its turns, less the idle cost of that time. */
  readonly processorMs: number
  /** In all rounds. Undefined for a system in which nothing sleeps. */
  readonly wakes: number | undefined
  /** The share of a core that the other systems took during its turns. */
  readonly othersShare: number
}

type Load = Pick<ApplicationConfig, 'kinds' | 'seconds' | 'clients' | 'rate' | 'choice'>

/** One turn: sends random ones of the kinds to random databases, and waits for all responses. @returns the successes a second */
export const load = async (
  { system: { databases }, workload }: Side,
  { kinds, seconds, clients, rate, choice }: Load,
  { times, errors } = { times: new Samples(), errors: new Map<string, number>() },
): Promise<number> => {
  const [startedMs, before] = [performance.now(), times.count]
  const endMs = startedMs + 1_000 * seconds
  const send = async (atMs: number): Promise<void> => {
    const database = databases[CHOICES[choice](databases.length) - 1] as Database
    const code = await workload.send(kinds[any(kinds.length) - 1] as Kind, database)
    if (code === undefined) times.add(performance.now() - atMs)
    else errors.set(code, (errors.get(code) ?? 0) + 1)
  }
  const client = async (): Promise<void> => {
    for (let atMs = startedMs; atMs < endMs; atMs = performance.now()) await send(atMs)
  }
  // A request at a fixed rate counts from the time at which it was due.
  const sendAt = async (atMs: number, everyMs: number): Promise<unknown> =>
    atMs < endMs && Promise.all([send(atMs), until(atMs + everyMs).then(() => sendAt(atMs + everyMs, everyMs))])
  await (rate === undefined ? Promise.all(Array.from({ length: clients }, client)) : sendAt(startedMs, 1_000 / rate))
  return (1_000 * (times.count - before)) / (performance.now() - startedMs)
}

/** The share of a core that each system takes without requests. */
export const measureIdle = async (sides: readonly Side[]): Promise<readonly number[]> => {
  await pause(IDLE.afterMs)
  return Promise.all(sides.map((side) => shareOf(side, IDLE.forMs)))
}

/** Lets the systems take turns with one kind of request. A turn begins when the last system has worked off its backlog. */
export const takeTurns = async (
  sides: readonly Side[],
  kind: Kind,
  { idle, ...config }: ApplicationConfig & { readonly idle: readonly number[] },
): Promise<readonly Measured[]> => {
  const all = []
  for (const [at, side] of sides.entries()) {
    const idleShare = idle[at] ?? 0
    await load(side, { ...config, kinds: [kind], seconds: FIRST_SECONDS })
    await untilCalm(side, idleShare)
    const outcomes = { times: new Samples(), errors: new Map<string, number>(), rates: [] as number[] }
    all.push({ side, idleShare, outcomes, wakes: await side.system.countWakes?.(), turnsMs: 0, othersMs: 0 })
  }
  const [beforeMs, startedMs] = [await Promise.all(sides.map((side) => usedMs([side]))), performance.now()]
  for (let round = 1; round <= config.rounds; round += 1) {
    for (const one of all) {
      const { side, outcomes } = one
      const others = sides.filter((other) => other !== side)
      const [othersMs, sinceMs] = [await usedMs(others), performance.now()]
      const rate = await load(side, { ...config, kinds: [kind] }, outcomes)
      outcomes.rates.push(rate)
      one.turnsMs += performance.now() - sinceMs
      one.othersMs += (await usedMs(others)) - othersMs
      const backlog = ((await untilCalm(side, one.idleShare)) / 1_000).toFixed(1)
      progress(`  ${kind}, round ${round}, ${side.name}: ${rate.toFixed(0)} a second, then a backlog of ${backlog} s`)
    }
  }
  const [afterMs, allMs] = [await Promise.all(sides.map((side) => usedMs([side]))), performance.now() - startedMs]
  return Promise.all(
    all.map(async ({ side, idleShare, outcomes, wakes = 0, turnsMs, othersMs }, at) => ({
      ...outcomes,
      processorMs: (Number(afterMs[at]) - Number(beforeMs[at]) - idleShare * (allMs - turnsMs)) / outcomes.times.count,
      wakes: await side.system.countWakes?.().then((count) => count - wakes),
      othersShare: othersMs / turnsMs,
    })),
  )
}

/** @returns how long the system went on working. At the limit it gives up, and the next system's `othersShare` shows that */
const untilCalm = async (side: Side, idleShare: number): Promise<number> => {
  const startedMs = performance.now()
  for (let busyMs = 0; ; busyMs = performance.now() - startedMs)
    if (busyMs > CALM.limitMs || (await shareOf(side, CALM.forMs)) <= idleShare + CALM.share) return busyMs
}

const shareOf = async (side: Side, forMs: number): Promise<number> => {
  const [beforeMs, startedMs] = [await usedMs([side]), performance.now()]
  await pause(forMs)
  return ((await usedMs([side])) - beforeMs) / (performance.now() - startedMs)
}

/** A reading fails when a process starts or exits meanwhile. */
const usedMs = async (sides: readonly Side[]): Promise<number> => {
  let sum = 0
  for (const pid of sides.flatMap(({ system }) => system.pids))
    sum += (await eventually(`the processor time of ${pid}`, () => treeUsage(pid))).processorMs
  return sum
}

const until = async (atMs: number): Promise<void> => {
  if (atMs > performance.now()) await pause(atMs - performance.now())
}
