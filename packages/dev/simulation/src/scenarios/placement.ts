import { effectiveReplicas } from '@dbcluster/metadata'
import { hostedBy } from '../checks/quiet.js'
import type { Scenario, Stage } from '../scenario.js'
import type { World } from '../world.js'
import { askOperator } from './operators.js'

const quick = { healthCheckIntervalMs: 1_000, replicationFactor: 3, balanceIntervalMs: 500 }

const namesOf = (count: number): readonly string[] => Array.from({ length: count }, (_, index) => `app_db${index}`)

/** One after the other, so that each creation knows the load of the nodes. */
const createEach = ({ world, clients }: Stage, names: readonly string[]): void => {
  for (const name of names) {
    clients.ensure(name)
    if (!world.runUntil(() => clients.allDone, 8_000)) world.monitor.fail('liveness', `${name} took over 8 s`)
  }
}

const holdersOf = (world: World, name: string): readonly string[] => {
  const record = world.working()[0]?.core?.table.database(name)
  return record === undefined ? [] : effectiveReplicas(record).map(({ peerId }) => peerId)
}

const firstHoldersOf = (world: World, name: string): readonly string[] =>
  world
    .working()[0]
    ?.core?.table.database(name)
    ?.decree.replicas.map(({ peerId }) => peerId) ?? []

/** Lets time pass until nothing is wrong any more. */
const expectSoon = (world: World, finding: string, limitMs: number, wrong: () => string | undefined): void => {
  const untilMs = world.nowMs + limitMs
  while (wrong() !== undefined && world.nowMs < untilMs) world.run(500)
  const why = wrong()
  if (why !== undefined) world.monitor.fail(finding, `after ${limitMs} ms, ${why}`)
}

/** A new node, and an operator with an opinion. */
export const balancing: Scenario = {
  name: 'balancing',
  about:
    'new nodes take their share under load, and no query fails; then nothing moves, not even what an operator has moved',
  world: (pick) => ({ nodes: pick(4, 5), config: { ...quick, hibernationTimeoutMs: 5_000 } }),
  play: (stage) => {
    const { world, registers } = stage
    const { random, monitor } = world
    const names = namesOf(8)
    const left = new Set<string>()
    let moves = 0
    monitor.onLog = (node, { message, fields }) => {
      if (message !== 'Moving a replica' || fields.by !== 'balancer') return
      moves += 1
      left.add(`${fields.database} ${node.core?.labelOf(node.peerId)}`)
      if (left.has(`${fields.database} ${fields.to}`))
        monitor.fail('balance back', `${fields.database} moves back to ${fields.to}`)
    }
    world.boot(3)
    createEach(stage, names)
    registers.load(names.slice(0, random.integer(2, names.length)), 45_000, random.between(100, 400))
    world.boot(world.nodes.length)
    expectSoon(world, 'balance', 90_000, () => {
      const counts = world.nodes.map((node) => hostedBy(node).length)
      const isEven = Math.max(...counts) - Math.min(...counts) <= 1
      return isEven && names.every((name) => holdersOf(world, name).length === 3)
        ? undefined
        : `the nodes have ${counts}`
    })
    world.run(3_000)
    const before = moves
    world.run(15_000)
    if (moves > before) monitor.fail('balance rests', 'a replica moved although the nodes were even')
    const name = random.pick(names)
    const from = random.pick(holdersOf(world, name))
    const to = random.pick(world.nodes.filter(({ peerId }) => !holdersOf(world, name).includes(peerId))).peerId
    registers.load([name], 10_000, 100)
    if (!askOperator(stage, random.pick(world.nodes), { kind: 'move', name, from, to })) return
    world.run(30_000)
    const holders = holdersOf(world, name)
    if (holders.includes(from) || !holders.includes(to))
      monitor.fail('balance operator', `${name} is on ${holders} after a move from ${from} to ${to}`)
    registers.expectNoFailure('only replicas moved')
  },
}

/** A data centre goes dark, and comes back. */
export const zones: Scenario = {
  name: 'zones',
  about: 'six nodes in three zones lose a zone: every database serves, and is spread again when the zone returns',
  // The zone returns before its grace is over, or after repairs have crowded the other zones.
  world: (pick) => ({
    nodes: 6,
    zones: 3,
    config: { ...quick, hibernationTimeoutMs: 5_000, zoneGraceMs: 1_000 * pick(0, 30) },
  }),
  play: (stage) => {
    const { world, registers, faults } = stage
    const names = namesOf(5)
    const crowded = (nodesOf = holdersOf): string | undefined => {
      const zonesOf = (name: string) =>
        nodesOf(world, name).map((id) => world.nodes.find(({ peerId }) => peerId === id)?.zone)
      const name = names.find((one) => zonesOf(one).length !== 3 || new Set(zonesOf(one)).size !== 3)
      return name && `${name} is in the zones ${zonesOf(name)}`
    }
    world.boot(6)
    world.run(1_000)
    // Its offer comes after those that would be enough.
    for (const node of world.nodes.filter(({ zone }) => zone === 'z2'))
      Object.assign(node.disk, { low: 100, high: 200 })
    createEach(stage, names)
    for (const node of world.nodes) Object.assign(node.disk, { low: 0.1, high: 1.5 })
    // The balancer may be moving a replica already.
    expectSoon(world, 'spread', 0, () => crowded(firstHoldersOf))
    for (const name of names) registers.query(name, 'write')
    world.run(world.random.between(1_000, 12_000))
    const { zone } = world.random.pick(world.nodes)
    const lost = world.nodes.filter((node) => node.zone === zone)
    for (const node of lost) node.crash(1)
    faults.keepAbsent(lost)
    world.run(100)
    const sinceMs = world.nowMs
    for (const name of names) registers.query(name, 'write')
    world.run(20_000)
    registers.expectNoFailure('two of three zones are up', sinceMs)
    for (const node of lost) faults.bringIn(node)
    expectSoon(world, 'spread', 90_000, crowded)
  },
}

/** Two things at once, while everything sleeps. */
export const repairQueue: Scenario = {
  name: 'repair-queue',
  about:
    'a node dies and another is drained while all databases sleep: the endangered ones go first, and all sleep again at once',
  world: (pick) => ({
    nodes: 6,
    config: { ...quick, hibernationTimeoutMs: 30_000, replacementsAtOnce: pick(1, 3), balance: false },
  }),
  play: (stage) => {
    const { world, faults } = stage
    const { random, monitor } = world
    const names = namesOf(10)
    const awake = (): string | undefined => {
      const [running] = world.working().flatMap(({ machine }) => machine.running())
      return running && `${running} is awake`
    }
    world.boot(6)
    createEach(stage, names)
    expectSoon(world, 'I7 sleeps', 60_000, awake)
    const [dead, drained] = random.shuffle(world.nodes)
    if (dead === undefined || drained === undefined) return
    const lacking = names.filter((name) => holdersOf(world, name).includes(dead.peerId))
    const begun = new Set<unknown>()
    const hasDrained = new Set<string>()
    monitor.onLog = (node, { message, fields }) => {
      if (message !== 'Waking a database to repair it' && message !== 'Copying a sleeping replica') return
      if (begun.has(fields.database)) return
      begun.add(fields.database)
      if (!lacking.includes(String(fields.database))) hasDrained.add(node.peerId)
      else if (hasDrained.has(node.peerId))
        monitor.fail(
          'repair order',
          `${node.peerId} took up a whole database before ${fields.database}, which lacks a replica`,
        )
    }
    dead.crash(1)
    faults.keepAbsent([dead])
    world.runUntil(() => world.working().every((node) => node.core?.parts.health.isDead(dead.peerId)), 10_000)
    const gone = askOperator(stage, drained, { kind: 'drain', on: true }) ? [dead, drained] : [dead]
    expectSoon(world, 'liveness whole', 60_000, () => {
      const name = names.find((one) => gone.some(({ peerId }) => holdersOf(world, one).includes(peerId)))
      return name && `${name} is on ${holdersOf(world, name)}`
    })
    expectSoon(world, 'repair sleeps', 15_000, awake)
    askOperator(stage, drained, { kind: 'drain', on: false })
  },
}
