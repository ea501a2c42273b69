import type { Scenario } from '../scenario.js'
import { createAll } from './create-all.js'

/** Short intervals, so that a dead node is known to be dead within seconds. */
const quick = { healthCheckIntervalMs: 1_000, repairLookMs: 1_000, hibernationTimeoutMs: 0 }

const names = ['app_one', 'app_two'] as const

/** A node that dies for good, or for long. */
export const replacement: Scenario = {
  name: 'replacement',
  about: 'a node dies for long while registers are written; others take its place; it returns and nothing is lost',
  world: (pick) => ({ nodes: pick(4, 5), config: { ...quick, replicationFactor: 3 } }),
  play: (stage) => {
    const { world, registers, faults } = stage
    const { random, schedule } = world
    world.boot(world.nodes.length)
    createAll(stage, names)
    registers.load(names, 40_000, random.between(100, 600))
    const victim = random.pick(world.nodes)
    world.run(random.between(200, 3_000))
    victim.crash(1)
    faults.keepAbsent([victim])
    schedule.after(random.between(15_000, 35_000), () => faults.bringIn(victim))
    // The newcomer hangs or dies at some step of the replacement.
    if (random.chance(0.7))
      faults.rage(30_000, random.between(1_500, 5_000), {
        pause: 1,
        crash: 1,
        crashInside: 1,
        storm: 1,
        freezeReplica: 1,
        trap: 4,
      })
    world.run(41_000)
  },
}

/** How long a replica may fail to start before it counts as lost, for any other reason than a full disk. */
const HOPELESS_MS = 180_000

/** Somebody fills a disk, and comes back after the weekend. */
export const fullDisk: Scenario = {
  name: 'full-disk',
  about: 'a disk is full for minutes while registers are written; its replicas wait, and no other takes their place',
  world: (pick) => ({ nodes: pick(3, 5), config: { ...quick, replicationFactor: 3, balance: false } }),
  play: (stage) => {
    const { world, registers } = stage
    const { random } = world
    world.boot(world.nodes.length)
    createAll(stage, names)
    const votersOf = (name: string): string =>
      String(
        world.fabric
          .record(world.clusterIdOf(name) ?? '')
          ?.voters.map(({ id }) => id)
          .sort(),
      )
    const before = names.map(votersOf)
    const victim = random.pick(world.nodes)
    victim.crash(1)
    victim.machine.full = true
    victim.start()
    registers.load(names, HOPELESS_MS, random.between(2_000, 8_000))
    world.run(HOPELESS_MS + random.between(20_000, 60_000))
    victim.machine.full = false
    world.run(20_000)
    const [lost] = names.filter((name, index) => votersOf(name) !== before[index])
    if (lost !== undefined) world.monitor.fail('I3 full disk', `${lost} has other replicas since a disk was full`)
  },
}

/** Directories and stores that are not what they were. */
export const lostDirectories: Scenario = {
  name: 'lost-directories',
  about:
    'a replica directory is emptied or set back to an older copy while its node is down; it is removed and added anew',
  world: (pick) => ({ nodes: pick(3, 5), config: { ...quick, replicationFactor: 3 } }),
  play: (stage) => {
    const { world, registers } = stage
    const { random } = world
    world.boot(world.nodes.length)
    createAll(stage, names)
    registers.load(names, 30_000, random.between(100, 600))
    for (let round = 0; round < 3; round += 1) {
      const node = random.pick(world.nodes)
      const name = random.pick(names)
      const copy = node.machine.snapshot()
      world.run(random.between(500, 3_000))
      // The replica starts once more after the copy was taken. The count of launches then shows that the copy is old.
      node.crash(1)
      world.run(200)
      node.start()
      world.run(random.between(2_000, 4_000))
      node.crash(1)
      if (random.chance(0.5)) node.machine.empty(name)
      else node.machine.restore(name, copy)
      world.run(random.between(100, 2_000))
      node.start()
      world.run(random.between(3_000, 6_000))
    }
  },
}

/** Somebody restores the snapshot of a virtual machine. */
export const setBack: Scenario = {
  name: 'set-back',
  about: 'a whole machine is set back to an older copy of its disk; it joins as a new node, and no write is lost',
  world: (pick) => ({ nodes: pick(3, 5), config: { ...quick, replicationFactor: 3 } }),
  play: (stage) => {
    const { world, registers, clients } = stage
    const { random, schedule } = world
    world.boot(world.nodes.length)
    createAll(stage, names)
    registers.load(names, 60_000, random.between(100, 600))
    for (let round = 0; round < 2; round += 1) {
      const victim = random.pick(world.nodes)
      const copy = victim.snapshot()
      if (random.chance(0.5)) clients.ensure(`app_later${round}`)
      // Longer than from one count of its changes to the next.
      world.run(random.between(2_500, 8_000))
      victim.setBack(copy)
      // Now and then all others come back at the same time.
      if (random.chance(0.3))
        for (const node of world.nodes) {
          node.crash(1)
          schedule.after(random.between(50, 1_000), () => node.start())
        }
      schedule.after(random.between(50, 2_000), () => victim.start())
      world.run(random.between(15_000, 25_000))
    }
  },
}
