import { effectiveReplicas } from '@dbcluster/metadata'
import type { Sabotage } from '../sabotage.js'
import type { Scenario, Stage } from '../scenario.js'
import type { SimNode } from '../sim-node.js'
import { equalNodes, Volumes } from '../volumes.js'
import type { World } from '../world.js'
import { createAll } from './create-all.js'

const FIRST_START = {
  crash: 3,
  crashInside: 4,
  pause: 1,
  partition: 2,
  oneWay: 2,
  disconnect: 1,
  storm: 2,
  slowDisk: 1,
}
/** Well below the time after which a node gives up waiting for a database. */
const READY_WITHIN_MS = 200_000
const NAMES = ['app_one', 'app_two', 'app_three', 'app_four'] as const

/** Starts the nodes in any order and under faults. Stale DNS keeps some pairs from finding each other. */
const firstStart = ({ world, faults }: Stage, volumes: Volumes): void => {
  const { random, schedule, network } = world
  faults.keepAbsent(volumes.current)
  const spanMs = random.pick([50, 1_000, 6_000])
  for (const node of volumes.current)
    schedule.after(random.between(0, spanMs), () => volumes.current.includes(node) && faults.bringIn(node))
  for (let stale = random.integer(0, 4); stale > 0; stale -= 1) {
    const [from, to] = [random.pick(world.nodes).peerId, random.pick(world.nodes).peerId]
    network.block(from, to)
    schedule.after(random.between(100, 8_000), () => network.unblock(from, to))
  }
  schedule.after(spanMs, () => faults.rage(12_000, random.pick([300, 1_000, 4_000]), FIRST_START))
}

/** Empties volumes right after their nodes have sent a report of the founding, and at last at a random time. */
const emptyDuringFounding = ({ world }: Stage, volumes: Volumes, times: number, keeper?: SimNode): void => {
  const { random, schedule, monitor, plan } = world
  let left = times
  const empty = (node: SimNode): void => {
    if (left === 0 || node === keeper || !plan.admits('fault')) return
    const overlapMs = random.chance(0.3) ? random.between(1, 3_000) : 0
    if (volumes.empty(node, { pauseMs: random.pick([0, 50, 2_000]), overlapMs })) left -= 1
  }
  const { onSent } = monitor
  monitor.onSent = (node, message) => {
    onSent(node, message)
    if (message.type === 'NODE_FOUNDING' && random.chance(message.draft === undefined ? 0.03 : 0.3))
      schedule.after(random.between(0, 3), () => empty(node))
  }
  schedule.after(random.between(0, 15_000), () => empty(random.pick(volumes.current)))
}

/** The first start of a network of equal nodes. */
export const founding: Scenario = {
  name: 'founding',
  about: 'equal nodes start in any order under faults and stale DNS, and one volume is emptied; one network opens',
  world: (pick) => {
    const founders = pick(0, 3) === 0 ? pick(4, 5) : 3
    return equalNodes({ founders, names: founders + pick(0, 1), volumes: 2 })
  },
  play: (stage) => {
    const { world, faults } = stage
    const volumes = new Volumes(stage)
    firstStart(stage, volumes)
    emptyDuringFounding(stage, volumes, 1)
    world.run(20_000)
    faults.mend()
    // If the network has not opened yet, the one volume may still be emptied.
    volumes.awaitReady(volumes.current, 60_000)
    world.run(5_000)
    volumes.awaitReady(volumes.current, 60_000)
    createAll(stage, NAMES.slice(0, 1))
  },
}

/** What no operator should do to a first start. */
export const foundingStorm: Scenario = {
  name: 'founding-storm',
  about:
    'all volumes but that of one founder are emptied again and again during the first start; at most one network opens',
  world: (pick) => {
    const founders = pick(2, 4)
    return equalNodes({ founders, names: founders + pick(0, 1), volumes: 5 })
  },
  heals: false,
  play: (stage) => {
    const { world, faults } = stage
    const volumes = new Volumes(stage)
    const keeper = world.random.pick(volumes.current.slice(0, world.node(0).config.founders?.length))
    firstStart(stage, volumes)
    emptyDuringFounding(stage, volumes, world.random.integer(0, 6), keeper)
    world.run(15_000)
    faults.mend()
    for (let wave = 0; wave < 2; wave += 1) {
      // The empty nodes may meet each other long before they find the one that remembers.
      if (world.random.chance(0.6)) for (const { peerId } of world.nodes) world.network.block(keeper.peerId, peerId)
      for (const node of [...volumes.current]) if (node !== keeper) volumes.empty(node)
      world.run(3_000)
      world.network.heal()
      world.run(1_500)
    }
  },
}

/** A planted fault: the nodes wait only for the first majority of their founders. */
export const FEWER_FOUNDERS: Sabotage = {
  events: ({ core }, event) => {
    const founders = core?.config.founders ?? []
    if (event.type === 'started' && core !== undefined)
      Object.assign(core.config, { founders: founders.slice(0, Math.floor(founders.length / 2) + 1) })
    return [event]
  },
}

/** An orchestrator that knows nothing but the probes. */
export const emptiedInTurn: Scenario = {
  name: 'emptied-in-turn',
  about:
    'all nodes start cold, restart, and lose their volumes in turn, each when the probes allow it; no database loses a write or its majority',
  fewestPlaces: 4,
  world: (pick) =>
    equalNodes({ founders: 3, names: pick(3, 5), volumes: 2, config: { hibernationTimeoutMs: pick(0, 1) * 1_500 } }),
  play: (stage) => {
    const { world, faults, registers } = stage
    const { random, monitor } = world
    const volumes = new Volumes(stage)
    for (const node of volumes.current) node.start()
    volumes.awaitReady(volumes.current, 60_000)
    createAll(stage, NAMES)
    registers.load(NAMES.slice(1), 40_000, random.between(100, 900))
    world.run(random.between(500, 4_000))
    for (const node of volumes.current) node.crash(1)
    for (const node of volumes.current) world.schedule.after(random.between(0, 5_000), () => node.start())
    volumes.awaitReady(volumes.current, READY_WITHIN_MS)
    const isStormy = random.chance(0.5)
    if (isStormy) faults.rage(40_000, 3_000, { crash: 1, crashInside: 1, pause: 1, oneWay: 1, storm: 1 })
    for (const old of random.shuffle(volumes.current)) {
      if (random.chance(0.3)) {
        old.crash(1)
        world.schedule.after(random.between(0, 4_000), () => old.start())
      } else volumes.empty(old, { pauseMs: random.between(0, 4_000) })
      volumes.awaitReady(volumes.current, READY_WITHIN_MS)
      const lacking = (): readonly string[] => NAMES.filter((name) => !isWhole(world, volumes, name))
      // A node that stalls counts as dead, and its repair can begin at any time. Only `dbcluster status` shows that.
      if (isStormy) world.runUntil(() => lacking().length === 0, READY_WITHIN_MS)
      if (lacking().length > 0) monitor.fail('I4 ready', `all nodes are ready, and ${lacking()} lack a replica`)
    }
  },
}

/** Whether three voters of a database are on volumes that are in use. */
const isWhole = (world: World, volumes: Volumes, name: string): boolean => {
  const kept = volumes.current.filter((node) => {
    const record = node.core?.table.database(name)
    return record !== undefined && effectiveReplicas(record).some(({ peerId }) => peerId === node.peerId)
  })
  const { voters = [] } = world.fabric.record(world.clusterIdOf(name) ?? '') ?? {}
  return kept.length >= 3 && voters.length >= 3
}
