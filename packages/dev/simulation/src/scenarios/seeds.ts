import type { Scenario } from '../scenario.js'
import { createAll } from './create-all.js'

/** Files take the place of databases that are in use. */
export const seeds: Scenario = {
  name: 'seeds',
  about: 'databases are replaced by the content of files while registers are written, and nodes and processes die',
  world: (pick) => ({
    nodes: pick(3, 5),
    config: { replicationFactor: pick(1, 3), hibernationTimeoutMs: pick(0, 1) * 1_500 },
  }),
  play: (stage) => {
    const { world, clients, faults, registers } = stage
    const { random, schedule } = world
    world.boot(world.nodes.length)
    const names = ['app_one', 'app_two']
    createAll(stage, names)
    registers.load(names, 20_000, random.between(50, 500))
    for (let count = random.integer(1, 5); count > 0; count -= 1) {
      const name = random.pick(names)
      schedule.after(random.between(0, 15_000), () => clients.seed(name, () => registers.contentFor(name)))
    }
    if (random.chance(0.8))
      faults.rage(18_000, random.between(500, 3_000), {
        ...{ crash: 2, crashInside: 2, pause: 1, partition: 1, oneWay: 1, storm: 1, disconnect: 1, trap: 4 },
        ...{ killReplica: 1, freezeReplica: 1 },
      })
    world.run(21_000)
  },
}

/** Several want the same name, in every way there is. */
export const seedStorm: Scenario = {
  name: 'seed-storm',
  about: 'the same names are created, deleted and made from files, several at once, while nodes and disks fail',
  world: (pick) => ({ nodes: pick(3, 5), config: { replicationFactor: pick(1, 3) } }),
  play: ({ world, clients, faults }) => {
    const { random, schedule } = world
    world.boot(world.nodes.length)
    for (let index = 0; index < 14; index += 1) {
      schedule.after(random.between(0, 10_000), () => {
        const name = `app_db${random.integer(0, 1)}`
        const kind = random.pick(['ensure', 'delete', 'seed', 'seed'] as const)
        if (kind === 'seed') clients.seed(name, () => [])
        else clients[kind](name)
      })
    }
    const all = { crash: 2, crashInside: 3, pause: 2, partition: 2, oneWay: 2, disconnect: 1, storm: 1, slowDisk: 1 }
    if (random.chance(0.8)) faults.rage(11_000, random.between(400, 2_000), { ...all, loseStore: 1, trap: 4 })
    for (const node of world.nodes) node.machine.temper.failure = random.pick([0, 0, 0, 0.3])
    world.run(12_000)
  },
}
