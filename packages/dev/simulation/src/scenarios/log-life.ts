import { effectiveReplicas } from '@dbcluster/metadata'
import { sharedLogName } from '@dbcluster/protocol'
import type { Scenario, Stage } from '../scenario.js'
import type { SimNode } from '../sim-node.js'
import { createAll } from './create-all.js'

const quick = {
  maxDatabases: 10,
  healthCheckIntervalMs: 1_000,
  repairLookMs: 1_000,
  hibernationTimeoutMs: 2_000,
  logIdleMs: 4_000,
}

const names = ['app_one', 'app_two', 'app_three'] as const

const MIX = { crash: 2, crashInside: 1, pause: 1, storm: 1, partition: 1, killReplica: 1, trap: 3 } as const

/** Each working voter requests the log. Nobody waits for the answers. */
const request = ({ world }: Stage, nodes: readonly SimNode[]): void => {
  const voters = nodes.map(({ peerId }) => peerId)
  for (const node of nodes.filter(({ working }) => working))
    node.dispatch({
      type: 'asked',
      askId: `operator-log-${world.random.hex(4)}`,
      request: { kind: 'createLog', voters },
    })
}

/** Creates the databases and the log of the first one. @returns its name and its nodes */
const begin = (stage: Stage): { readonly log: string; readonly nodes: readonly SimNode[] } => {
  const { world } = stage
  world.boot(world.nodes.length)
  createAll(stage, names)
  const record = world.node(0).core?.usable(names[0])
  const voters = (record ? effectiveReplicas(record) : []).map(({ peerId }) => peerId)
  const [log, nodes] = [sharedLogName(voters), world.nodes.filter(({ peerId }) => voters.includes(peerId))]
  request(stage, nodes)
  if (!world.runUntil(() => world.nodes.every(({ core }) => core?.usable(log) !== undefined), 10_000))
    world.monitor.fail('liveness', 'the creation of a shared log took over 10 s')
  return { log, nodes }
}

/** A shared log is an ordinary database, except that it stays where it is. */
export const logStays: Scenario = {
  name: 'log-stays',
  about:
    'a voter of a shared log is away for long, and may lose its store; the log serves, and is whole on its own nodes',
  world: (pick) => ({ nodes: pick(3, 5), config: { ...quick, replicationFactor: 3 } }),
  play: (stage) => {
    const { world, registers, faults } = stage
    const { random, schedule } = world
    const { log, nodes } = begin(stage)
    registers.load([...names, log], 40_000, random.between(200, 1_500))
    const victim = random.pick(nodes)
    world.run(random.between(200, 3_000))
    victim.crash(1)
    faults.keepAbsent([victim])
    const isEmptied = random.chance(0.5)
    if (isEmptied) victim.loseStore()
    schedule.after(random.between(10_000, 30_000), () => faults.bringIn(victim))
    // If the databases have moved and faults kept the emptied node out of the roster, the log would rightly be deleted.
    if (random.chance(0.7) && (!isEmptied || world.nodes.length === 3))
      faults.rage(30_000, random.between(2_000, 6_000), MIX)
    world.run(41_000)
  },
}

/** Logs come and go. */
export const logEnds: Scenario = {
  name: 'log-ends',
  about: 'shared logs without databases are deleted and created again during faults; the one with databases stays',
  world: (pick) => ({ nodes: 3, config: { ...quick, replicationFactor: 3, logUnusedMs: pick(1, 4_000) } }),
  play: (stage) => {
    const { world, registers, faults, clients } = stage
    const { random, schedule, monitor } = world
    const { log } = begin(stage)
    const first = world.clusterIdOf(log)
    registers.load(names, 40_000, 1_500)
    for (const node of world.nodes) monitor.outcomes.deleteAsked(sharedLogName([node.peerId]))
    for (let act = 0; act < 15; act += 1)
      schedule.after(random.between(0, 40_000), () => request(stage, [random.pick(world.nodes)]))
    faults.rage(40_000, random.between(1_500, 5_000), MIX)
    world.run(41_000)
    faults.mend()
    world.runUntil(() => clients.allDone, 25_000)
    world.run(60_000)
    const left = world
      .working()
      .flatMap(({ core }) => core?.table.sharedLogs.map(({ decree }) => decree.clusterId) ?? [])
    if (left.length === 0 || left.some((clusterId) => clusterId !== first))
      monitor.fail('log goes with its databases', `the logs [${left}] are left, instead of ${first}`)
  },
}
