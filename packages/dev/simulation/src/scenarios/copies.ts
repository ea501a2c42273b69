import { effectiveReplicas } from '@dbcluster/metadata'
import type { NodeMessage } from '@dbcluster/protocol'
import { isolate } from '../network-faults.js'
import type { Scenario, Stage } from '../scenario.js'
import type { SimNode } from '../sim-node.js'
import type { World } from '../world.js'
import { createAll } from './create-all.js'
import { askOperator } from './operators.js'

/** Three or five replicas, and two more nodes. */
export const copyWorld: Scenario['world'] = (pick) => {
  const replicationFactor = pick(0, 2) === 0 ? 5 : 3
  const config = { healthCheckIntervalMs: 1_000, hibernationTimeoutMs: 1_500, balance: false, createOnMajority: false }
  return { nodes: replicationFactor + 2, config: { ...config, replicationFactor } }
}

/** The nodes with a replica of a database, by peer id. */
export const holdersOf = (world: World, name: string): readonly SimNode[] => {
  const record = world.working()[0]?.core?.usable(name)
  return world.nodes.filter((node) => record && effectiveReplicas(record).some(({ peerId }) => peerId === node.peerId))
}

/** An operator moves a replica to a random node without one. */
export const moveAway = (stage: Stage, name: string, from: SimNode): void => {
  const { world } = stage
  const holders = holdersOf(world, name)
  const [to] = world.random.shuffle(world.nodes.filter((node) => !holders.includes(node)))
  if (to !== undefined) askOperator(stage, from, { kind: 'move', name, from: from.peerId, to: to.peerId })
}

export const copies: Scenario = {
  name: 'copies',
  about:
    'a node dies, one is drained and one loses its disk while all databases sleep; no rqlited starts for the repairs',
  world: copyWorld,
  play: (stage) => {
    const { world, clients, registers, faults } = stage
    const names = ['app_one', 'app_two', 'app_three', 'app_four', 'app_five']
    const launches = (): number => world.nodes.reduce((sum, { machine }) => sum + machine.launches, 0)
    world.boot(world.nodes.length)
    clients.wakes = false
    createAll(stage, names)
    registers.query('app_one', 'write')
    world.run(15_000)
    const before = launches()
    const [dead, drained, emptied] = world.random.shuffle(world.nodes)
    if (dead === undefined || drained === undefined || emptied === undefined) return
    dead.crash(1)
    world.run(8_000)
    if (!askOperator(stage, drained, { kind: 'drain', on: true })) return
    world.run(8_000)
    faults.loseStore(emptied)
    world.run(20_000)
    for (const name of names) {
      const intact = holdersOf(world, name).filter(
        (node) => ![dead, drained].includes(node) && node.machine.directory(name),
      )
      if (intact.length < dead.config.replicationFactor)
        world.monitor.fail('liveness whole', `${name} is only on ${intact.map(({ peerId }) => peerId)}`)
      registers.query(name, 'read')
    }
    world.run(1_000)
    if (launches() > before) world.monitor.fail('repair sleeps', `${launches() - before} rqlited started`)
    askOperator(stage, drained, { kind: 'drain', on: false })
    for (const name of names) registers.query(name, 'write')
    world.run(13_000)
    registers.expectNoFailure('all databases were repaired')
  },
}

export const copyStorm: Scenario = {
  name: 'copy-storm',
  about: 'crashes, power cuts, wakes, restores and deletions strike at each step of a copy, and replaced nodes return',
  world: copyWorld,
  play: (stage) => {
    const { world, clients, registers, faults } = stage
    const { random, schedule } = world
    const names = ['app_one', 'app_two']
    world.boot(world.nodes.length)
    clients.wakes = false
    createAll(stage, names)
    let countdown = 0
    world.monitor.onPerformed = (node, effect) => {
      const name = effect.type === 'send' ? copiedName(effect.message) : effect.type === 'fetchCopy' && effect.name
      if (!name || countdown-- > 0) return
      countdown = random.integer(0, 14 * node.config.replicationFactor)
      if (!world.plan.admits('fault')) return
      schedule.after(random.between(0, 2), () => strike(stage, name, random.pick([node, random.pick(world.nodes)])))
    }
    faults.rage(50_000, 8_000, { storm: 2, slowDisk: 1, oneWay: 1, disconnect: 1 })
    for (let round = 0; round < 6; round += 1) {
      const victim = random.pick(world.nodes)
      countdown = random.integer(0, 7 * victim.config.replicationFactor)
      if (random.chance(0.6)) for (const name of names) moveAway(stage, name, victim)
      else {
        victim.crash(1)
        schedule.after(random.between(2_000, 8_000), () => victim.start())
      }
      world.run(random.between(2_000, 6_000))
      registers.query('app_one')
      world.run(random.between(2_000, 6_000))
    }
    world.monitor.onPerformed = () => {}
  },
}

const copiedName = (message: NodeMessage): string | undefined => ('newcomer' in message ? message.name : undefined)

const strike = ({ world, clients, registers }: Stage, name: string, node: SimNode): void => {
  const { random, schedule } = world
  const blow = random.pick(['crash', 'crash', 'power cut', 'pause', 'isolate', 'query', 'query', 'end'] as const)
  world.monitor.trace(() => `${node.peerId} *** ${blow} during a copy of ${name}`)
  if (blow === 'crash') node.fuse = random.integer(1, 4)
  if (blow === 'power cut') for (const each of world.nodes) each.crash(1)
  if (blow === 'pause') node.pause()
  if (blow === 'isolate') isolate(world, node)
  if (name === 'app_one' && (blow === 'query' || random.chance(0.3))) registers.query(name)
  if (blow === 'end' && name === 'app_one') clients.seed(name, () => registers.contentFor(name))
  if (blow === 'end' && name === 'app_two') clients.delete(name)
  for (const struck of blow === 'power cut' ? world.nodes : [node])
    schedule.after(random.between(200, 4_000), () => {
      struck.resume()
      struck.start()
    })
}
