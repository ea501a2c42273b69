import type { Scenario } from '../scenario.js'
import type { World } from '../world.js'

/** Databases that begin asleep. */
export const bornAsleep: Scenario = {
  name: 'born-asleep',
  about:
    'databases of 3 or 5 replicas are written as files, read and woken, while nodes die at any step and the power fails',
  world: (pick) => {
    const replicationFactor = 3 + 2 * pick(0, 1)
    return {
      nodes: pick(replicationFactor, 5),
      config: { replicationFactor, hibernationTimeoutMs: 1_000 },
    }
  },
  play: ({ world, clients, registers }) => {
    const { random, schedule } = world
    world.boot(world.nodes.length)
    clients.wakes = false
    const names = ['app_one', 'app_two', 'app_three']
    registers.load(names, 16_000, random.between(200, 1_500))
    for (const name of [...names, ...names]) {
      if (random.chance(0.4)) clients.ensure(name)
      else clients.seed(name, () => registers.contentFor(name))
      // A creation has about 50 effects on a node, and takes about as many milliseconds.
      if (world.plan.admits('fault')) {
        if (random.chance(0.3)) schedule.after(random.between(0, 80), () => cutPower(world))
        else random.pick(world.nodes).fuse = random.integer(1, 80)
      }
      world.run(random.between(100, 3_000))
      for (const node of world.nodes) node.start()
      world.run(1_000)
    }
  },
}

const cutPower = ({ nodes }: World): void => {
  for (const node of nodes) node.crash(1)
}

/** Creations need neither ports nor places. */
export const burst: Scenario = {
  name: 'burst',
  about:
    'more sleeping databases are created at once than nodes have ports or places: none fails, and no process starts',
  world: () => ({ nodes: 3, ports: 2, config: { maxAwake: 2 } }),
  play: ({ world, clients }) => {
    world.boot(world.nodes.length)
    world.run(500)
    clients.wakes = false
    for (let index = 0; index < 8; index += 1) clients.ensure(`app_db${index}`, world.node(1))
    world.runUntil(() => clients.allDone, 5_000)
    const failed = clients.requests.find(({ asks, result }) => asks > 1 || result?.ok !== true)
    if (failed !== undefined) world.monitor.fail('liveness', `${failed.name} was not created at the first request`)
    if (world.nodes.some(({ machine }) => machine.launches > 0)) world.monitor.fail('born asleep', 'a process started')
  },
}
