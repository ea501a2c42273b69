import { RaftLog } from '../model/raft/raft-log.js'
import type { Scenario, Stage } from '../scenario.js'
import { comeToRest } from '../shared/shared-rest.js'
import { holdersOf, moveAway } from './copies.js'
import { atRandom, begin, cutPower, FAULTS, NAMES, stir, worldOf } from './log-stage.js'
import { logTraps } from './log-traps.js'
import { askOperator } from './operators.js'
import { killMajority, recover } from './recovery.js'

const launchesOf = ({ world }: Stage): number => world.nodes.reduce((sum, { machine }) => sum + machine.launches, 0)

const logCalm: Scenario = {
  name: 'log-calm',
  heals: false,
  about: 'sleepers take writes: no process starts, and no store is written; then they move, are compared, and wake',
  world: worldOf([1, 3, 5], 1),
  play: (stage) => {
    const { world, registers } = stage
    const shared = begin(stage)
    const writeAll = (): void => {
      for (const name of NAMES) registers.query(name, 'write')
      world.run(world.random.between(500, 2_000))
    }
    world.run(5_000)
    world.monitor.onPerformed = ({ peerId }, effect) => {
      if (effect.type === 'publish' && effect.message.type === 'METADATA_UPDATE')
        world.monitor.fail('I9 calm', `${peerId} changes a record for a write to a sleeper`)
    }
    for (let round = 0; round < 8; round += 1) writeAll()
    world.monitor.onPerformed = () => {}
    const [name = ''] = NAMES
    const [holder = world.node(0)] = holdersOf(world, name)
    for (const node of holdersOf(world, name)) askOperator(stage, node, { kind: 'verify', name, scrub: 'now' })
    writeAll()
    if (holder.config.replicationFactor > 1) moveAway(stage, name, holder)
    world.run(5_000)
    for (let round = 0; round < 3; round += 1) writeAll()
    if (launchesOf(stage) > 0) world.monitor.fail('I7 sleeps on', `${launchesOf(stage)} rqlited started`)
    shared.wakeShare = 0.5
    for (let round = 0; round < 3; round += 1) writeAll()
    world.run(5_000)
    registers.expectNoFailure('nothing went wrong')
    comeToRest(stage, shared)
  },
}

const logStorm: Scenario = {
  name: 'log-storm',
  heals: false,
  about:
    'sleepers are written, read and woken while writers freeze, entries come late, replicas lag and the power fails',
  world: worldOf([1, 3, 3, 5], 0),
  play: (stage) => {
    const { world, faults } = stage
    const shared = begin(stage)
    stir(stage, shared, 40_000)
    faults.rage(40_000, world.random.between(1_000, 5_000), FAULTS)
    atRandom(stage, { times: world.random.integer(0, 2), withinMs: 40_000 }, () => cutPower(stage, world.nodes))
    world.run(40_000)
    comeToRest(stage, shared)
  },
}

const logAbsence: Scenario = {
  name: 'log-absence',
  heals: false,
  about: 'a node or the backup store is away beyond the bound of the log; the node returns while another one fails',
  world: worldOf([3, 3, 5], 0, false),
  play: (stage) => {
    const { world, registers, faults } = stage
    const { random } = world
    const shared = begin(stage)
    for (let round = 0; round < 3; round += 1) {
      const [absent, ...others] = random.shuffle(world.nodes)
      Object.assign(shared, { unrest: 0, wakeShare: 0, isStoreDown: random.chance(0.3) })
      absent?.crash(1)
      for (let atMs = 0; atMs < 9_000; atMs += 100) {
        registers.query(random.pick(NAMES), 'write')
        world.run(100)
      }
      world.run(4_000)
      const large = shared.logs.find((log) => log.bytesAt(log.entries.length) > 1.2 * shared.config.keptBytes)
      if (round === 0 && large !== undefined) world.monitor.fail('I10 log', `the log ${large.id} stays above its bound`)
      if (random.chance(0.3)) break
      stir(stage, shared, 6_000)
      registers.load(NAMES, 1_000, 30)
      world.run(random.between(0, 500))
      absent?.start()
      world.run(random.between(0, 1_000))
      cutPower(stage, others.slice(0, random.integer(1, others.length)))
      faults.rage(4_000, 1_500, FAULTS)
      world.run(8_000)
    }
    comeToRest(stage, shared)
  },
}

const logCopies: Scenario = {
  name: 'log-copies',
  about: 'written sleepers are moved, compared and replaced under faults, so that they change their logs',
  world: worldOf([1, 3, 3, 3, 5], 2),
  play: (stage) => {
    const { world, registers, faults } = stage
    const { random } = world
    const shared = begin(stage)
    stir(stage, shared, 40_000)
    shared.unrest /= 3
    faults.rage(40_000, random.between(3_000, 10_000), { ...FAULTS, ...(random.chance(0.3) && { loseStore: 1 }) })
    // A write arrives at each step of a copy.
    world.monitor.onPerformed = (node, effect) => {
      const name = effect.type === 'send' && 'newcomer' in effect.message ? effect.message.name : undefined
      if (name !== undefined && NAMES.includes(name) && random.chance(0.15 / node.config.replicationFactor))
        world.schedule.after(random.between(0, 5), () => registers.query(name, 'write'))
    }
    atRandom(stage, { times: 20, withinMs: 38_000 }, () => {
      const name = random.pick(NAMES)
      const [holder] = random.shuffle(holdersOf(world, name))
      if (holder === undefined) return
      if (random.chance(0.2)) askOperator(stage, holder, { kind: 'verify', name, scrub: 'now' })
      else moveAway(stage, name, holder)
    })
    world.run(40_000)
    world.monitor.onPerformed = () => {}
    comeToRest(stage, shared)
  },
}

const logNames: Scenario = {
  name: 'log-names',
  about: 'written sleepers are deleted, created again and replaced by files while their deltas are on the way',
  world: worldOf([1, 3, 3, 5], 0),
  play: (stage) => {
    const { world, clients, registers, faults } = stage
    const [kept, deleted] = [['app_one', 'app_two'], 'app_deleted']
    const shared = begin(stage, [...kept, deleted])
    registers.followDeletions(deleted)
    stir(stage, shared, 40_000, [...kept, deleted])
    faults.rage(40_000, world.random.between(2_000, 8_000), FAULTS)
    atRandom(stage, { times: 4, withinMs: 35_000 }, () =>
      clients.seed('app_one', () => registers.contentFor('app_one')),
    )
    atRandom(stage, { times: 4, withinMs: 35_000 }, () => {
      clients.delete(deleted)
      world.schedule.after(world.random.between(50, 1_000), () => clients.ensure(deleted))
    })
    world.run(40_000)
    comeToRest(stage, shared)
  },
}

const logRecovery: Scenario = {
  name: 'log-recovery',
  about: 'a log loses its majority; an operator recovers one of its databases, and the others keep all their writes',
  world: worldOf([3, 5], 1),
  play: (stage) => {
    const { world, registers, faults } = stage
    const { random } = world
    const shared = begin(stage)
    const name = random.pick(NAMES)
    const isCalm = random.chance(0.5)
    if (!isCalm) stir(stage, shared, 40_000)
    for (let left = random.integer(5, 30); left > 0; left -= 1) {
      world.run(random.between(20, 200))
      registers.query(name, 'write')
    }
    world.run(random.between(5, 40))
    const victims = killMajority(stage, name)
    const [last] = shared.ledger.standing.filter(({ delta }) => delta.name === name)
    const survivors = holdersOf(world, name).filter((node) => node.alive)
    const isStored = last && survivors.every((node) => (last.log.memberOf(node)?.stored ?? 0) >= last.number)
    if (!isCalm) faults.rage(15_000, 3_000, FAULTS)
    if (!isCalm)
      for (const victim of victims) world.schedule.after(random.between(3_000, 20_000), () => faults.bringIn(victim))
    world.run(random.between(0, 6_000))
    const isOrdered = survivors.length > 0 && recover(stage, name, victims)
    const recovered = world.fabric.record(world.clusterIdOf(name) ?? '')
    if (isCalm && isOrdered && recovered?.recovery === 0)
      world.monitor.fail('liveness recovery', `${name} is not recovered`)
    if (isCalm && isOrdered && isStored && !recovered?.log.includes(last.entry))
      world.monitor.fail('I4 lost write', `the recovery of ${name} has lost a delta that each survivor had stored`)
    world.run(random.between(0, 10_000))
    for (const victim of victims) faults.bringIn(victim)
    stir(stage, shared, 15_000)
    world.run(25_000)
    comeToRest(stage, shared)
  },
}

const logLoss: Scenario = {
  name: 'log-loss',
  heals: false,
  about:
    'a log is lost for good in a power cut; its databases keep each delta that any node has synced, and get a new log',
  world: worldOf([1, 3, 3, 5], 0),
  play: (stage) => {
    const { world, registers, faults } = stage
    const shared = begin(stage)
    stir(stage, shared, 8_000)
    world.run(11_000)
    for (const name of NAMES) registers.query(name, 'write')
    world.runUntil(() => registers.open === 0, 15_000)
    world.run(world.random.between(0, 1_000))
    cutPower(stage, world.nodes)
    for (const { cluster, delta } of shared.ledger.standing) {
      const files = world.nodes.map((node) => {
        const directory = node.machine.directory(delta.name)
        const own = directory === undefined ? [] : shared.diskOf(node).entriesOf(directory)
        return own.filter((entry) => entry === cluster.log[entry.index - 1])
      })
      const kept = new RaftLog()
      for (const entry of files.reduce((a, b) => (b.length > a.length ? b : a))) kept.fold(entry)
      cluster.giveUp(kept.lastIndex)
      world.monitor.onRecovered(cluster, kept)
    }
    for (const log of shared.logs) shared.lose(log)
    stir(stage, shared, 20_000)
    faults.rage(20_000, 4_000, FAULTS)
    world.run(20_000)
    comeToRest(stage, shared)
  },
}

/** All scenarios about shared logs. */
export const LOG_SCENARIOS = [logCalm, logStorm, logTraps, logAbsence, logCopies, logNames, logRecovery, logLoss]
