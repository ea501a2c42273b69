import type { NodeMessage } from '@dbcluster/protocol'
import { notWhole } from '../checks/quiet.js'
import { SleepLeases } from '../checks/sleep-leases.js'
import type { Scenario, Stage } from '../scenario.js'
import type { SimNode } from '../sim-node.js'
import type { World } from '../world.js'
import { copyWorld, holdersOf, moveAway } from './copies.js'
import { createAll } from './create-all.js'

const NAME = 'app_one'

/** Why a voter is replaced. A stale leader is a dead node whose rqlited still leads. A laggard survives without the last write. */
const CAUSES = ['move', 'dead', 'stale leader', 'laggard'] as const
type Cause = (typeof CAUSES)[number]

export const copySplits: Scenario = {
  name: 'copy-splits',
  about: 'after each copy, the replaced voter is cut off with a majority of the old voters, and both sides get queries',
  world: copyWorld,
  play: (stage) => {
    const { world, faults } = stage
    const leases = new SleepLeases(world)
    world.boot(world.nodes.length)
    createAll(stage, [NAME])
    for (const cause of world.random.shuffle(CAUSES)) {
      if (!fallsAsleep(world)) world.monitor.fail('liveness whole', `${NAME} does not sleep with all its replicas`)
      playRound(stage, cause, leases)
      world.network.drops = () => false
      faults.mend()
      world.run(3_000)
    }
  },
}

const playRound = (stage: Stage, cause: Cause, leases: SleepLeases): void => {
  const { world, registers } = stage
  const { random, network } = world
  const leaver = prepare(stage, cause)
  const survivors = holdersOf(world, NAME).filter((node) => node !== leaver)
  // The first survivor owns the repair, so it stays with the newcomer.
  const oldSide = [leaver, ...survivors.slice(survivors.length / 2)]
  const newSide = world.nodes.filter((node) => !oldSide.includes(node))
  const before = termOf(leaver)
  const unaware = cause === 'move' || (cause === 'dead' && random.chance(0.5)) ? oldSide : [leaver]
  network.drops = (to, message) => unaware.some(({ peerId }) => peerId === to) && termIn(message) > before

  if (cause === 'move') moveAway(stage, NAME, leaver)
  else split(world, [leaver])
  if (!world.runUntil(() => newSide.some((node) => termOf(node) > before), 8_000)) return
  world.run(50)
  network.heal()
  split(world, oldSide)
  if (cause === 'move' && random.chance(0.5)) for (const node of oldSide) restart(node)

  const queryAt = (nodes: readonly SimNode[], kind: 'read' | 'write', waitMs: number): void => {
    for (let count = 0; count < (kind === 'read' ? 6 : 1); count += 1) registers.query(NAME, kind, nodes)
    world.run(waitMs)
  }
  queryAt(newSide, 'write', 1_200)
  leases.check()
  if (cause !== 'stale leader') queryAt([leaver], 'read', 300)
  queryAt(oldSide, 'write', 1_000)
  // A request has waited in the socket of the stale leader.
  const stale = cause === 'stale leader' ? leaver.machine.server(NAME) : undefined
  leaver.machine.freeze(NAME, false)
  if (stale !== undefined) world.fabric.groupOf(stale).propose(stale, { kind: 'noop' }, () => {})
  world.run(5_000)
}

/** Writes to the database, and lets it fall asleep in the state that the cause needs. @returns the node that is to be replaced */
const prepare = ({ world, registers }: Stage, cause: Cause): SimNode => {
  const holders = holdersOf(world, NAME)
  const serverOf = (node: SimNode | undefined) => node?.machine.server(NAME)
  registers.query(NAME, 'write')
  world.run(1_200)
  const leader = holders.find((node) => serverOf(node)?.role === 'leader')
  if (cause === 'stale leader' && leader !== undefined) {
    world.runUntil(() => holders.some((node) => serverOf(node) === undefined), 10_000)
    leader.pause()
    leader.machine.freeze(NAME, true)
    return leader
  }
  for (const node of cause === 'laggard' ? holders.slice(0, Math.floor(holders.length / 2)) : []) {
    const server = serverOf(node)
    if (server?.role === 'follower') server.full = true
  }
  registers.query(NAME, 'write')
  fallsAsleep(world)
  const leaver = world.random.pick(cause === 'laggard' ? holders.slice(-2) : holders)
  for (let count = 0; count < 3; count += 1) registers.query(NAME, 'read', [leaver])
  world.run(100)
  return leaver
}

const fallsAsleep = (world: World): boolean => {
  for (let waitedMs = 0; waitedMs < 120_000; waitedMs += 500) {
    world.run(500)
    const record = world.node(0).core?.usable(NAME)
    const isQuiet = world.nodes.every(({ machine }) => machine.running().length === 0)
    if (isQuiet && record !== undefined && notWhole(world, record) === undefined) return true
  }
  return false
}

/** Cuts these nodes off from the others. */
const split = ({ nodes, network }: World, side: readonly SimNode[]): void => {
  for (const { peerId: inside } of side)
    for (const { peerId: outside } of nodes.filter((node) => !side.includes(node))) {
      network.block(inside, outside)
      network.block(outside, inside)
      network.disconnect(inside, outside)
    }
}

const restart = (node: SimNode): void => {
  node.crash(1)
  node.start()
}

const termOf = ({ core }: SimNode): number => core?.usable(NAME)?.placement?.copyTerm ?? 0

/** The term of the last copy that a message would make known. */
const termIn = (message: NodeMessage): number => {
  const records = 'records' in message ? message.records : 'record' in message ? [message.record] : []
  return Math.max(
    0,
    ...(records ?? []).map((record) => (record?.kind === 'database' && record.placement?.copyTerm) || 0),
  )
}
