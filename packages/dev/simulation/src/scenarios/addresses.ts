import type { Scenario } from '../scenario.js'
import { createAll } from './create-all.js'

const names = ['app_one', 'app_two'] as const

/** Machines that get other addresses: a new subnet, or containers that are restarted. */
export const newAddresses: Scenario = {
  name: 'new-addresses',
  about:
    'machines come back with other hosts, one or all, while databases are awake or asleep; all that was written is there',
  world: (pick) => ({
    nodes: pick(3, 5),
    config: { replicationFactor: 3, hibernationTimeoutMs: pick(0, 2) * 700 },
  }),
  play: (stage) => {
    const { world, registers } = stage
    const { random, schedule } = world
    world.boot(world.nodes.length)
    createAll(stage, names)
    for (let round = 1; round <= 3; round += 1) {
      registers.load(names, random.between(1_000, 6_000), random.between(50, 500))
      world.run(random.between(1_000, 9_000))
      const moved = random.chance(0.6) ? world.nodes : random.shuffle(world.nodes).slice(0, random.integer(1, 2))
      const formerHosts = moved.map(({ host }) => host)
      // Some get what another one had.
      const isSwapped = random.chance(0.4)
      for (const [index, node] of moved.entries()) {
        node.crash(1)
        node.host = (isSwapped ? formerHosts[(index + 1) % moved.length] : undefined) ?? `${node.peerId}.net${round}`
        schedule.after(random.between(50, 4_000), () => node.start())
      }
      if (!world.runUntil(() => world.nodes.every((node) => node.working), 5_000)) return
      const fromMs = world.nowMs
      for (const name of names) registers.query(name, 'write')
      world.runUntil(() => registers.open === 0, 13_000)
      registers.expectNoFailure(`${moved.length} machines only got other addresses, and are up`, fromMs)
    }
  },
}
