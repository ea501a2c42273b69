import { readFileSync } from 'node:fs'
import { setTimeout as pause } from 'node:timers/promises'
import {
  eventually,
  type ProcessRef,
  processesBelow,
  REPEAT,
  signalProcess,
  startTestCluster,
  startTimeOf,
  type TestCluster,
  type TestNode,
} from '@dbcluster/testkit'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { type Chance, chanceFrom } from '../support/chance.js'
import { COUNTER_SCHEMA } from '../support/counter.js'
import { CounterRounds, Tally } from '../support/counter-rounds.js'
import { type Links, startLinks } from '../support/links.js'
import { replicasOf } from '../support/rqlite-view.js'

const DATABASES = Math.min(8 * REPEAT, 20)
/** More would keep two cores too busy. */
const BUSY_DATABASES = 6
/** Rounds in which a lease is held before the write. */
const ROUNDS = Number(process.env.DBCLUSTER_TEST_ROUNDS ?? 80 * REPEAT)
const SEED = Number(process.env.DBCLUSTER_TEST_SEED ?? 1)
const ROUNDS_LIMIT_MS = 120_000 + 400 * ROUNDS
/** Idle replicas use half of two cores. In a long run, a database plays so many times in a row, and then sleeps until its next turn. */
const PLAYS_AWAKE = 25
const IS_LONG = ROUNDS > 1_000
const PERIOD_MS = 1_000
/** Shorter and longer than the support of a node. */
const FAULT_MS = [20, 1.3 * PERIOD_MS] as const
const PEACE_MS = [200, 800] as const
/** Nodes dial more and more slowly when their connections are short-lived, and have no leases meanwhile. */
const LOSS_EVERY_MS = 15_000
const LOSS = 'messages to it lost'

let links: Links
let cluster: TestCluster
let counters: readonly CounterRounds[]
const tally = new Tally()
/** The databases whose rounds run now. */
const busy: CounterRounds[] = []

beforeAll(async () => {
  links = await startLinks(3)
  cluster = await startTestCluster({
    gateway: false,
    launcher: links.launcher,
    sets: [
      ...['http.listen=127.0.0.1:0', 'http.processes=2', 'limits.requests_per_second=0'],
      ...['rqlite.timing=lan', 'database.hibernation_timeout=0', 'log.level=info'],
    ],
  })
  counters = Array.from({ length: DATABASES }, (_, at) => new CounterRounds(cluster, `counter${at}`, tally))
  const create = async ({ database }: CounterRounds): Promise<void> => {
    const statements = COUNTER_SCHEMA.map((sql) => ({ sql }))
    await eventually(`${database} exists`, () => cluster.ask(0, { op: 'transaction', database, statements }))
  }
  for (let at = 0; at < DATABASES; at += 5) await Promise.all(counters.slice(at, at + 5).map(create))
  await Promise.all(counters.slice(BUSY_DATABASES).map((counter) => inLongRun('hibernate', counter)))
})

const inLongRun = async (op: 'hibernate' | 'wake', { database }: CounterRounds): Promise<void> => {
  if (IS_LONG) await eventually(`${op} ${database}`, () => cluster.ask(0, { op, database }))
}

afterAll(async () => {
  await cluster?.stop()
  links?.close()
})

const nodeProcess = ({ pid }: TestNode): readonly ProcessRef[] => [{ pid, startTime: startTimeOf(pid) ?? '' }]

const servingProcesses = (node: TestNode): readonly ProcessRef[] =>
  processesBelow(node.pid).filter(({ pid }) => {
    try {
      return /\/serve\.\w+\0/.test(readFileSync(`/proc/${pid}/cmdline`, 'utf8'))
    } catch {
      return false // a reader that has just ended
    }
  })

/** Stops processes until `meanwhile` has ended. */
const whileStopped = async <T>(processes: readonly ProcessRef[], meanwhile: () => Promise<T>): Promise<T> => {
  if (processes.filter((one) => signalProcess(one, 'SIGSTOP')).length === 0) throw new Error('no process to stop')
  try {
    return await meanwhile()
  } finally {
    for (const one of processes) signalProcess(one, 'SIGCONT')
  }
}

/** Each strikes the current follower of one busy database. That node may lead other databases. */
const FAULTS: Readonly<Record<string, (counter: CounterRounds, ms: number) => Promise<void>>> = {
  'node stopped': ({ follower }, ms) => whileStopped(nodeProcess(follower), () => pause(ms)),
  'serving processes stopped': ({ follower }, ms) => whileStopped(servingProcesses(follower), () => pause(ms)),
  'rqlited stopped': ({ follower, database }, ms) =>
    whileStopped(
      replicasOf(cluster, database).filter(({ node }) => node === follower.index),
      () => pause(ms),
    ),
  'messages to it delayed': ({ leader, follower }, ms) => links.delay(leader.index, follower.index, ms),
  'messages from it delayed': ({ leader, follower }, ms) => links.delay(follower.index, leader.index, ms),
  [LOSS]: ({ leader, follower }, ms) => links.lose(leader.index, follower.index, ms),
}

/** Strikes with one fault after the other. @param log gets each fault when it begins */
const torment = async (chance: Chance, isOver: () => boolean, log: string[]): Promise<void> => {
  let nextLossMs = 0
  while (!isOver()) {
    for (const [name, strike] of Object.entries(FAULTS)) {
      if (name === LOSS && performance.now() < nextLossMs) continue
      await pause(chance.integer(...PEACE_MS))
      const ms = chance.integer(...FAULT_MS)
      // Two nodes may still be dialling after they lost their connection, and the database may just have gone to sleep.
      await eventually(name, async () => {
        if (isOver()) return true
        const counter = busy[chance.integer(0, BUSY_DATABASES - 1)] as CounterRounds
        log.push(`node ${counter.follower.index} (${counter.database}): ${name} for ${ms} ms`)
        return strike(counter, ms).then(() => true)
      })
      if (name === LOSS) nextLossMs = performance.now() + LOSS_EVERY_MS
    }
  }
}

test(
  `a read at a follower's node sees each acknowledged write, and no value goes back (seed ${SEED})`,
  async () => {
    const limitMs = performance.now() + ROUNDS_LIMIT_MS
    const progress = setInterval(() => process.stdout.write(`${tally.leased} of ${ROUNDS} rounds\n`), 60_000)
    const isOver = (): boolean => tally.leased >= ROUNDS || tally.stale.length > 0 || performance.now() > limitMs
    const faults: string[] = []
    const waiting = [...counters]
    const work = async (place: number): Promise<void> => {
      const chance = chanceFrom(SEED + place + 1)
      while (!isOver()) {
        const counter = waiting.shift() as CounterRounds
        busy[place] ??= counter
        await inLongRun('wake', counter)
        busy[place] = counter
        for (let play = 0; play < (IS_LONG ? PLAYS_AWAKE : 1) && !isOver(); play += 1)
          await counter.play(chance, isOver, () => faults.slice(-6).join(', '))
        await inLongRun('hibernate', counter)
        waiting.push(counter)
      }
    }
    await Promise.all([
      torment(chanceFrom(SEED), isOver, faults),
      ...Array.from({ length: BUSY_DATABASES }, (_, place) => work(place)),
    ]).finally(() => clearInterval(progress))
    process.stdout.write(`${JSON.stringify({ seed: SEED, faults: faults.length, ...tally })}\n`)
    expect(tally.stale).toEqual([])
    expect(Object.keys(tally.errors)).not.toContain('SQL_ERROR')
    // On a busy machine the time may end first.
    expect(tally.leased).toBeGreaterThanOrEqual(ROUNDS / 10)
  },
  ROUNDS_LIMIT_MS + 120_000,
)

test("a follower's node that does not answer neither blocks a write, nor delays each later one", async () => {
  const counter = counters[0] as CounterRounds
  await inLongRun('wake', counter)
  await counter.findLeader()
  const { leader, follower } = counter
  await eventually("the follower's node has a lease", () => counter.isLeased('query'))
  const last = await whileStopped(nodeProcess(follower), async () => {
    expect(await counter.write('single', leader)).toBeDefined()
    // A busy machine slows some writes down. A wait for the follower would slow all of them down.
    const writeQuickly = async (): Promise<number | undefined> => {
      const startedMs = performance.now()
      const n = await counter.write('single', leader)
      return performance.now() - startedMs < PERIOD_MS / 4 ? n : undefined
    }
    return eventually('a write takes less time than a period', writeQuickly, { everyMs: PERIOD_MS })
  })
  const { n } = await eventually("the follower's node answers", () => counter.read('query', follower, 'at the end'))
  expect(n).toBe(last)
})
