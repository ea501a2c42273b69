import { setTimeout as pause } from 'node:timers/promises'
import { afterAll, afterEach, expect, test } from '@jest/globals'
import { NAME } from '../support/host-bench.js'
import { createPowerBench, type PowerBench, randomOf, restart, snapshotOf } from '../support/power-bench.js'
import { mountPowerDisk } from '../support/power-disk.js'
import { type Cut, cutDuring, type Machine } from '../support/power-switch.js'
import { binaryUnderTest } from '../support/rqlited.js'

const binary = await binaryUnderTest()
const disks = (await Promise.all([1, 2, 3].map(mountPowerDisk))).filter((disk) => disk !== undefined)
/** Where the machine allows no mounts they are reported as skipped. */
const { skip } = test
const onDisks = disks.length < 3 ? skip : test

const {
  DBCLUSTER_TEST_REPEAT: repeat = 1,
  DBCLUSTER_TEST_SEED: firstSeed = 1,
  DBCLUSTER_TEST_VARIANTS: variants,
} = process.env
/** Five seeds in a row cut each step with each share. `npm run test:release` plays that many. */
const SEEDS = Array.from({ length: Number(repeat) * (variants === 'all' ? 5 : 1) }, (_, at) => Number(firstSeed) + at)
/** The share of the unsynced pages that reach the disk. */
const SHARES = [0, 0.5, 1, 0.9, 0.1]
/** So small that each snapshot may cut the log. */
const POLICY = { logBytes: 1 }
/** A snapshot has about this many steps. */
const STEPS = 25

let bench: PowerBench
afterEach(() => bench.dispose())
afterAll(() => Promise.all(disks.map((disk) => disk.dispose())))

/** Not each snapshot makes a copy. So that is step 0, and the other steps have the same number each time. */
const cutAt = (step: number, seed: number): Cut => {
  const [random, share = 0] = [
    randomOf(1_000 * seed + step),
    SHARES[(seed + step + Math.floor(step / 5)) % SHARES.length],
  ]
  let count = 0
  const isAt = (name: string): boolean => (name.startsWith('sync way-back') ? 0 : ++count) === step
  return { isAt, isWritten: () => random() < share }
}

const sleep = ({ test: { host } }: Machine): Promise<unknown> => host.sleep(NAME, { run: 1 })

const expectAllRowsAfter = (steps: unknown): Promise<void> =>
  bench.expectAllRows().catch((cause: unknown) => {
    throw new Error(`after a cut at ${JSON.stringify(steps)}: ${String(cause)}`, { cause })
  })

onDisks.each(SEEDS)('a single replica survives a cut at each step of falling asleep, seed %i', async (seed) => {
  bench = await createPowerBench(binary, disks.slice(0, 1), POLICY)
  const [one] = bench.machines
  await bench.found()
  await bench.write(40)
  const steps: (string | undefined)[] = []
  do {
    await snapshotOf(one)
    await bench.write(8)
    steps.push(await cutDuring(one, cutAt(steps.length, seed), () => sleep(one)))
    await expectAllRowsAfter(steps)
  } while (steps.at(-1) !== undefined)
  for (const step of [/sync way-back/, /name .*db-wal/, /sync rqlite.*db/, /sync snapshot.synced/, /sync stopped/])
    expect(steps).toContainEqual(expect.stringMatching(step))
})

onDisks.each(SEEDS)('it also survives a second cut at each step of going back, seed %i', async (seed) => {
  bench = await createPowerBench(binary, disks.slice(0, 1), POLICY)
  const [one] = bench.machines
  await bench.found()
  await bench.write(20)
  await snapshotOf(one)
  const steps: (string | undefined)[] = []
  while (!steps.at(-1)?.startsWith('sync launch')) {
    await bench.write(8)
    await cutDuring(one, { isAt: (step) => step.startsWith('sync rqlite') }, () => snapshotOf(one))
    steps.push(await cutDuring(one, cutAt(steps.length + 1, seed), () => restart(one.test)))
    expect(steps.at(-1)).toBeDefined()
    await expectAllRowsAfter(steps)
  }
  expect(steps).toContainEqual(expect.stringMatching(/sync rqlite.*meta/))
})

const CASES = SEEDS.flatMap((seed) => [1, 2, 3].map((count) => [count, seed] as const))

onDisks.each(CASES)('no write is lost when %i of 3 lose power in a snapshot, seed %i', async (count, seed) => {
  bench = await createPowerBench(binary, disks, POLICY)
  await bench.found()
  // Over five seeds, each step has its turn.
  for (let step = (seed + count) % 5; step < STEPS; step += 5) {
    await bench.write(20)
    const chosen = [...bench.machines, ...bench.machines].slice(step % 3).slice(0, count)
    let isWriting = true
    const writes = (async (): Promise<void> => {
      while (isWriting) if (!(await bench.tryWrite())) await pause(10)
    })()
    const steps = await Promise.all(chosen.map((one) => cutDuring(one, cutAt(step, seed), () => snapshotOf(one))))
    isWriting = false
    await Promise.all([writes, ...chosen.map(({ test: host }) => restart(host))])
    await expectAllRowsAfter(steps)
    await Promise.all(bench.machines.map(snapshotOf))
  }
})
