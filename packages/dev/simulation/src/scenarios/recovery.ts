import type { Scenario, Stage } from '../scenario.js'
import type { SimNode } from '../sim-node.js'
import { createAll } from './create-all.js'
import { askOperator } from './operators.js'

/** Short intervals, so that a dead node is known to be dead within seconds. */
const quick = { healthCheckIntervalMs: 1_000, repairLookMs: 1_000 }

const names = ['app_one', 'app_two'] as const

/** How long an operator waits for what came of it. */
const ANSWER_MS = 35_000
/** How long it may take from the start of the recovered replica until all nodes know of it. */
const KNOWN_MS = 10_000
/** Long enough for 2 s of queries and the timeout of the last one. */
const QUERIES_MS = 15_000

/** A majority of a database's replicas, on nodes that die at once. */
const majorityOf = ({ world }: Stage, name: string): readonly SimNode[] => {
  const { random } = world
  const clusterId = world.clusterIdOf(name)
  const voters = (clusterId === undefined ? undefined : world.fabric.record(clusterId)?.voters) ?? []
  const holding = world.nodes.filter((node) => voters.some(({ id }) => node.machine.directory(name)?.raftId === id))
  return random.shuffle(holding).slice(0, Math.floor(voters.length / 2) + 1)
}

/** How often the database was recovered, according to the model of Raft. */
const recoveriesOf = ({ world }: Stage, name: string): number =>
  world.fabric.record(world.clusterIdOf(name) ?? '')?.recovery ?? 0

/**
 * The operator orders a recovery at any working node, up to three times. The operator stops when a replica continues alone, or when a lost node is back.
 * @returns whether every order reached a node: none may be working, and a run that is made smaller leaves orders out
 */
export const recover = (stage: Stage, name: string, lost: readonly SimNode[]): boolean => {
  const { world } = stage
  const { random } = world
  const before = recoveriesOf(stage, name)
  const isRecovered = (): boolean => recoveriesOf(stage, name) > before
  // A large replica on a busy machine: the command asks the operator to try again while the replica still starts.
  const isSlow = random.chance(0.3)
  if (isSlow) for (const { machine } of world.nodes) machine.temper.startMs = { low: 15_000, high: 45_000 }
  const isNeeded = (): boolean => !isRecovered() && lost.every(({ alive }) => !alive)
  const order = { kind: 'recover', name, confirmed: true } as const
  let isOrdered = true
  for (let tries = 0; tries === 0 || (tries < 3 && isNeeded()); tries += 1) {
    const working = world.working()
    if (working.length === 0 || !askOperator(stage, random.pick(working), order)) isOrdered = false
    world.runUntil(isRecovered, ANSWER_MS)
  }
  for (const { machine } of world.nodes) machine.temper.startMs = { low: 30, high: 150 }
  return isOrdered
}

/** Kills a majority of the replicas of a database, with their nodes. They stay down until the scenario starts them. */
export const killMajority = (stage: Stage, name: string): readonly SimNode[] => {
  const victims = majorityOf(stage, name)
  for (const victim of victims) victim.crash(1)
  stage.faults.keepAbsent(victims)
  return victims
}

/** Nothing else goes wrong, and the victims stay down. So the recovery must succeed, and the survivors must serve the database. */
const recoverWithoutFaults = (stage: Stage): void => {
  const { world, registers, faults } = stage
  const { random, monitor } = world
  const name = random.pick(names)
  // An idle database gets no queries until it is recovered. It falls asleep first, if the world has a hibernation timeout.
  const isIdle = random.chance(0.6)
  const isAsleep = (): boolean => world.nodes.every(({ machine }) => !machine.running().includes(name))
  registers.load([name], isIdle ? 2_000 : 20_000, random.between(150, 900))
  world.run(random.between(2_000, 6_000))
  if (isIdle) world.runUntil(isAsleep, 15_000)
  const state = isAsleep() ? 'asleep' : 'awake'
  const victims = killMajority(stage, name)
  world.run(random.between(0, 8_000))
  // A run that is made smaller may lack the database, or have too few nodes to leave a survivor.
  const hasSurvivor = world.working().some(({ machine }) => machine.directory(name) !== undefined)
  if (hasSurvivor && recover(stage, name, victims)) {
    const isKnown = (node: SimNode): boolean => node.core?.table.database(name)?.placement?.recovery === 1
    if (!world.runUntil(() => world.working().every(isKnown), KNOWN_MS))
      monitor.fail('liveness recovery', `${name} was ${state}, and is not recovered although its survivors are up`)
    const recoveredMs = world.nowMs
    // Between the two rounds, the recovered database may fall asleep.
    for (let round = 0; round < 2; round += 1) {
      registers.query(name, 'write')
      registers.load([name], 2_000, 200)
      world.run(QUERIES_MS)
    }
    registers.expectNoFailure(`${name} was recovered at ${recoveredMs.toFixed(0)} ms`, recoveredMs)
  }
  for (const victim of victims) faults.bringIn(victim)
}

/** Other faults strike, and the victims return early or late. The recovery may fail, but it must break no invariant. */
const recoverUnderFaults = (stage: Stage): void => {
  const { world, registers, faults } = stage
  const { random, schedule } = world
  registers.load(names, 60_000, random.between(150, 900))
  for (let times = random.integer(1, 2); times > 0; times -= 1) {
    world.run(random.between(500, 6_000))
    const name = random.pick(names)
    const victims = killMajority(stage, name)
    if (random.chance(0.5))
      faults.rage(20_000, random.between(2_000, 6_000), {
        ...{ crash: 2, crashInside: 1, pause: 2, storm: 1, partition: 1, slowDisk: 1 },
        ...{ killReplica: 2, freezeReplica: 1, fullDisk: 1 },
      })
    const returnsMs = random.between(3_000, 25_000)
    for (const victim of victims) schedule.after(returnsMs + random.between(0, 3_000), () => faults.bringIn(victim))
    world.run(random.between(0, 8_000))
    recover(stage, name, victims)
    // A majority of another database, or of the same again, is lost later.
    world.runUntil(() => victims.every((victim) => victim.alive), 30_000)
  }
}

/** One replica of a database continues alone; the others return, with what they have. */
export const recovery: Scenario = {
  name: 'recovery',
  about: 'a majority is gone and an operator recovers the database, which must succeed unless other faults strike',
  world: (pick) => ({
    nodes: 5,
    config: { ...quick, replicationFactor: 2 * pick(1, 2) + 1, hibernationTimeoutMs: pick(0, 1) * 5_000 },
  }),
  play: (stage) => {
    const { world } = stage
    world.boot(world.nodes.length)
    createAll(stage, names)
    if (world.random.chance(0.5)) recoverWithoutFaults(stage)
    else recoverUnderFaults(stage)
    world.run(25_000)
  },
}
