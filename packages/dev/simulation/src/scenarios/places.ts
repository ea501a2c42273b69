import type { Scenario, Stage } from '../scenario.js'

const namesOf = (app: string, count: number): readonly string[] =>
  Array.from({ length: count }, (_, index) => `${app}_db${index}`)

/** Creates all at once. They are more than the places, so it takes several rounds. */
const createCrowd = ({ world, clients }: Stage, names: readonly string[]): void => {
  for (const name of names) clients.ensure(name)
  if (!world.runUntil(() => clients.allDone, 30_000))
    world.monitor.fail('I10 places', `${names.length} creations took over 30 s`)
}

/** Nothing goes wrong, but the places are few. */
export const crowd: Scenario = {
  name: 'crowd',
  about:
    'more databases are created and written to at once than nodes have places; no query fails, and a busy database of another app stays awake',
  world: (pick) => ({
    nodes: pick(3, 5),
    ports: 40,
    config: { replicationFactor: pick(1, 3), maxAwake: pick(3, 6), hibernationTimeoutMs: 60_000 * pick(0, 1) },
  }),
  play: (stage) => {
    const { world, registers } = stage
    const { random, monitor } = world
    world.boot(world.nodes.length)
    const names = namesOf('many', 12)
    createCrowd(stage, names)
    createCrowd(stage, ['other_busy'])
    registers.load(['other_busy'], 25_000, 100)
    world.run(2_000)
    // An eviction ends the run, and a move by the balancer does not.
    const runs = (): number =>
      Math.max(...world.nodes.map(({ core }) => core?.parts.replicas.get('other_busy')?.saved.run ?? 0))
    const before = runs()
    for (let round = 0; round < 2; round += 1) {
      for (const name of random.shuffle(names).slice(0, 6))
        world.schedule.after(random.between(0, 20), () => registers.query(name, 'write'))
      world.run(11_000)
    }
    if (runs() !== before) monitor.fail('I10 places', 'the busy database of another app lost its place')
    world.run(5_000)
    registers.expectNoFailure('nothing went wrong')
  },
}

/** No database is ever idle, so they have to take turns. */
export const busyCrowd: Scenario = {
  name: 'busy-crowd',
  about:
    'one app keeps all places busy, down to a single one; its databases and that of another app take turns, and no query fails',
  world: (pick) => ({ nodes: 3, config: { replicationFactor: 3, maxAwake: pick(1, 4) } }),
  play: (stage) => {
    const { world, registers } = stage
    world.boot(world.nodes.length)
    const names = namesOf('many', world.node(0).core?.config.maxAwake ?? 1)
    createCrowd(stage, [...names, 'other_one'])
    for (const name of names) registers.load([name], 14_000, 100)
    for (const atMs of [3_000, 9_000]) world.schedule.after(atMs, () => registers.query('other_one', 'write'))
    world.run(27_000)
    registers.expectNoFailure('nothing went wrong')
  },
}

/** Half-woken databases are left behind by every kind of fault. */
export const crowdStorm: Scenario = {
  name: 'crowd-storm',
  about:
    'databases compete for few places, and one of them stays awake, while nodes die, hang and lose sight of each other',
  world: (pick) => ({
    nodes: pick(3, 5),
    config: { replicationFactor: 3, maxAwake: pick(3, 5), hibernationTimeoutMs: pick(500, 20_000) },
  }),
  play: (stage) => {
    const { world, registers, faults } = stage
    const { random, monitor } = world
    world.boot(world.nodes.length)
    const names = [...namesOf('one', 3), ...namesOf('two', 2)]
    createCrowd(stage, [...names, 'two_awake'])
    world.run(1_000)
    const { core } = world.node(0)
    const changed = core?.table.putSettings('two_awake', { hibernation_timeout: 0 })
    for (const node of world.nodes)
      if (changed !== undefined)
        node.dispatch({
          type: 'messageReceived',
          from: node.peerId,
          message: { type: 'METADATA_UPDATE', records: [changed] },
        })
    registers.load(names, 20_000, random.between(150, 800))
    faults.rage(20_000, random.between(500, 2_000), {
      ...{ crash: 2, crashInside: 2, pause: 2, partition: 1, oneWay: 2, disconnect: 1, storm: 1, trap: 3 },
      ...{ killReplica: 1, freezeReplica: 1 },
    })
    world.run(20_000)
    faults.mend()
    const awake = (): number => world.nodes.filter(({ machine }) => machine.running().includes('two_awake')).length
    if (!world.runUntil(() => awake() >= 3, 60_000))
      monitor.fail('I7 stays awake', `two_awake has hibernation_timeout 0, and ${awake()} replicas run`)
  },
}
