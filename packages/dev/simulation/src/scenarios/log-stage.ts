import type { FaultMix } from '../faults.js'
import type { Scenario, Stage } from '../scenario.js'
import { SharedWorld } from '../shared/shared-world.js'
import type { SimNode } from '../sim-node.js'
import { createAll } from './create-all.js'

/* What the scenarios about shared logs have in common. */

export const NAMES = ['app_one', 'app_two', 'app_three', 'other_one']

export const FAULTS: FaultMix = {
  ...{ crash: 3, crashInside: 3, pause: 3, partition: 2, oneWay: 1, storm: 1, slowDisk: 2 },
  ...{ killReplica: 1, freezeReplica: 1, fullDisk: 1, trap: 1 },
}

/** Databases with one of these numbers of replicas, on so many more nodes. They fall asleep within a second. */
export const worldOf =
  (factors: readonly number[], spareNodes: number, repairs = true): Scenario['world'] =>
  (pick) => {
    const replicationFactor = factors[pick(0, factors.length - 1)] ?? 3
    const quick = { healthCheckIntervalMs: repairs ? 1_000 : 60_000, hibernationTimeoutMs: pick(3, 10) * 100 }
    const config = { ...quick, replicationFactor, balance: false, createOnMajority: false }
    return { nodes: replicationFactor + spareNodes, config }
  }

/** Starts all nodes with shared logs, and creates sleeping databases. */
export const begin = (stage: Stage, names = NAMES, config: Partial<SharedWorld['config']> = {}): SharedWorld => {
  const shared = new SharedWorld(stage.world)
  Object.assign(shared.config, config)
  stage.world.boot(stage.world.nodes.length)
  stage.clients.wakes = false
  createAll(stage, names)
  return shared
}

/** Lets the log's requests be late or lost, some writes wake, and queries come in bursts, so that shifts end and databases sleep. */
export const stir = ({ world, registers }: Stage, shared: SharedWorld, durationMs: number, names = NAMES): void => {
  const { random, schedule } = world
  shared.unrest = random.pick([0.02, 0.1, 0.25])
  shared.wakeShare = random.pick([0, 0.02, 0.08])
  for (let atMs = 0; atMs < durationMs - 3_000; atMs += random.between(1_000, 5_000)) {
    const chosen = random.shuffle(names).slice(0, random.integer(1, names.length))
    schedule.after(atMs, () => registers.load(chosen, random.between(300, 3_000), random.between(20, 150)))
  }
}

/** The nodes lose what they have not synced, and start again within seconds. */
export const cutPower = ({ world }: Stage, nodes: readonly SimNode[]): void => {
  for (const node of nodes) {
    node.crash(1)
    world.schedule.after(world.random.between(100, 4_000), () => node.start())
  }
}

/** Acts at so many random moments. Each act is a fault that a smaller run can leave out. */
export const atRandom = (
  { world }: Stage,
  { times, withinMs }: { times: number; withinMs: number },
  act: () => void,
): void => {
  for (let left = times; left > 0; left -= 1)
    world.schedule.after(world.random.between(0, withinMs), () => world.plan.admits('fault') && act())
}
