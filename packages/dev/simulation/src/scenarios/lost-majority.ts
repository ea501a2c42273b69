import type { Scenario, Stage } from '../scenario.js'
import type { SimNode } from '../sim-node.js'
import { createAll } from './create-all.js'
import { askOperator } from './operators.js'
import { recover } from './recovery.js'

/** Short intervals, so that a dead node is known to be dead within seconds. */
const quick = { healthCheckIntervalMs: 1_000, repairLookMs: 1_000 }

const names = ['app_one', 'app_two'] as const

/** How long the network may take to go on without its majority. */
const RECOVERED_MS = 30_000

/** One of them gives the others up, and the rest follow it. */
const recoverNetwork = (stage: Stage, survivors: readonly SimNode[]): void => {
  const { world } = stage
  const isWorking = (): boolean => {
    const [roster] = survivors.map((node) => node.core?.roster).sort((a, b) => (b?.epoch ?? 0) - (a?.epoch ?? 0))
    const up = roster?.members.filter(({ peerId }) => world.nodes.some((node) => node.peerId === peerId && node.alive))
    return (up?.length ?? 0) > (roster?.members.length ?? 0) / 2 && survivors.every((node) => node.core?.admitted)
  }
  const asked = askOperator(stage, world.random.pick(survivors), { kind: 'recoverNetwork' })
  if (asked && !world.runUntil(isWorking, RECOVERED_MS))
    world.monitor.fail('liveness', `the network has no majority ${RECOVERED_MS} ms after it was to be recovered`)
}

/** The two sides do not reach each other for a while. */
const cutOff = ({ world }: Stage, side: readonly SimNode[], others: readonly SimNode[]): void => {
  const { network, schedule, random } = world
  for (const { peerId } of side)
    for (const other of others) {
      network.block(peerId, other.peerId)
      network.block(other.peerId, peerId)
    }
  schedule.after(random.between(16_000, 25_000), () => network.heal())
}

/** Most machines are destroyed, as everybody believes; some come back all the same. */
export const lostMajority: Scenario = {
  name: 'lost-majority',
  about: 'most nodes are gone, an operator lets the others go on, new databases are made, and the lost ones return',
  world: (pick) => ({ nodes: pick(3, 5), config: { ...quick, replicationFactor: pick(2, 3) } }),
  play: (stage) => {
    const { world, registers, faults, clients } = stage
    const { random, schedule } = world
    world.boot(world.nodes.length)
    createAll(stage, names)
    registers.load(names, 40_000, random.between(150, 900))
    world.run(random.between(500, 6_000))
    const lost = random.shuffle(world.nodes).slice(0, random.integer(Math.floor(world.nodes.length / 2) + 1, 10))
    const survivors = world.nodes.filter((node) => !lost.includes(node))
    const last = lost.length === world.nodes.length ? lost.pop() : undefined
    if (last !== undefined) survivors.push(last)
    for (const node of lost) {
      if (random.chance(0.5)) node.loseStore()
      else node.crash(1)
    }
    faults.keepAbsent(lost)
    // Until the survivors notice the loss, they refuse a recovery: they believe that the network has its majority.
    world.run(random.between(1_000, 6_000))
    recoverNetwork(stage, survivors)
    clients.ensure('app_new')
    const isApart = random.chance(0.4)
    if (isApart) cutOff(stage, survivors, lost)
    for (const node of lost) schedule.after(random.between(0, 15_000), () => faults.bringIn(node))
    // The old majority may make the same database before it hears that it was given up.
    if (isApart) schedule.after(15_500, () => clients.ensure('app_new', random.pick(lost)))
    for (const name of names) recover(stage, name, lost)
    world.run(20_000)
  },
}
