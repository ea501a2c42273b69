import { PERIOD_MS } from './node.js'
import { World } from './world.js'

/** A world in which these nodes have been reading, and `a` leads. */
const reading = async (world: World, readers: string): Promise<World> => {
  await world.run(1.1 * PERIOD_MS)
  for (let round = 0; round < 3; round += 1) {
    for (const reader of readers) world.on(reader, (node) => node.read())
    await world.run(100 + 100 * world.time.random())
  }
  return world
}

/** Orders of events that random faults seldom give. The seed chooses the clocks and the small delays. */
export const TRAPS = {
  /** Other traffic lets the leader's node notice the expiry at once. */
  'a cut-off follower with a slow clock': async (seed) => {
    const world = await reading(new World(seed, 3), 'ab')
    world.partition(['b'])
    world.writeAt('a')
    for (let ms = 0; ms < PERIOD_MS; ms += 4) {
      world.node('a').leases.dispatch({ type: 'ticked' })
      await world.run(4)
    }
  },
  'a follower that reads between writes': async (seed) => {
    const world = await reading(new World(seed, seed % 2 === 0 ? 3 : 5), 'ab')
    for (let count = 0; count < 3; count += 1) {
      world.delaysMs.push(20)
      world.writeAt('a')
      await world.run(PERIOD_MS / 4)
      world.on('b', (node) => node.read())
      await world.run(100)
      world.node('b').disk.file = world.committed
      world.on('b', (node) => node.read())
      if (!world.node('b').mayRead) throw new Error('stall: the follower has no lease after a write')
    }
  },
  'two of five nodes that support each other': async (seed) => {
    const world = await reading(new World(seed, 5), 'ab')
    world.partition(['a', 'b'])
    world.writeAt('c')
    await world.run(2 * PERIOD_MS)
  },
  'support that arrives after a restart': async (seed) => {
    const world = await reading(new World(seed, 3), 'a')
    await world.run(8 * PERIOD_MS)
    world.lagMs = 300
    await world.run(PERIOD_MS)
    world.lagMs = 0
    world.restart('a')
    await reading(world, 'a')
    if (!world.node('a').mayRead) throw new Error('stall: the new run has no lease')
  },
  'two voters that stop one after the other': async (seed) => {
    const world = await reading(new World(seed, 3), 'a')
    world.restart('b')
    await world.run(2 * PERIOD_MS)
    world.node('c').isDead = true
    await world.run(2 * PERIOD_MS)
    world.writeAt('a')
    if (!(await world.run(50, () => world.acknowledged > 0))) throw new Error('stall: a waits for an ended epoch')
  },
  'recalls that are lost while heartbeats return': async (seed) => {
    const world = await reading(new World(seed, 3), 'ab')
    world.lostType = 'recall'
    world.partition(['b'])
    world.writeAt('a')
    await world.run(2 * PERIOD_MS)
    world.cuts.clear()
    await world.run(PERIOD_MS)
  },
  'a follower that reaches all but the leader': async (seed) => {
    const world = await reading(new World(seed, 5), 'ab')
    world.cuts.add('ab')
    world.writeAt('a')
    await world.run(2 * PERIOD_MS)
  },
  'promises that arrive during a slow proof of sleep': async (seed) => {
    const world = await reading(new World(seed, 5), '')
    world.elect(undefined)
    world.node('c').learn()
    world.cuts.add('ac')
    world.lagMs = 300
    world.on('c', (node) => node.read())
    await world.run(10)
    world.lagMs = 0
    world.delaysMs.push(0, PERIOD_MS)
    world.on('c', (node) => node.read())
    await world.run(10)
    world.writeAt('a')
    await world.run(2 * PERIOD_MS)
  },
  'an old leader that meets a voter for the first time': async (seed) => {
    const world = new World(seed, 3)
    world.cuts.add('ac')
    await reading(world, 'a')
    world.partition(['a'])
    world.writeAt('b')
    await world.run(2 * PERIOD_MS)
    world.cuts.delete('ac')
    world.cuts.delete('ca')
    world.on('a', (node) => node.read())
    await world.run(PERIOD_MS)
  },
  'a write that waits through two elections': async (seed) => {
    const world = await reading(new World(seed, 3), 'a')
    world.writeAt('a')
    world.node('a').frozenUntilMs = world.time.nowMs + 3 * PERIOD_MS
    world.writeAt('b')
    await world.run(2 * PERIOD_MS)
    world.elect('a')
    await world.run(2 * PERIOD_MS)
  },
  'a machine that is suspended while support is on its way': async (seed) => {
    const world = await reading(new World(seed, 3), 'ab')
    const sleeper = seed % 2 === 0 ? 'a' : 'b'
    world.lagMs = 200
    await world.run(PERIOD_MS / 2)
    world.node(sleeper).suspend(3 * PERIOD_MS)
    world.lagMs = 0
    world.writeAt('c')
    await world.run(4 * PERIOD_MS)
    if (world.acknowledged === 0) throw new Error('stall: no write during the suspend')
    world.writeAt(sleeper)
    if (!(await world.run(4 * PERIOD_MS, () => world.acknowledged > 1))) throw new Error('stall: no lease after it')
  },
  'a leader that remembers old voters': async (seed) => {
    const world = new World(seed, 3)
    world.raft = { ...world.raft, voters: ['a', 'd', 'e'] }
    world.partition(['a', 'b', 'c'])
    await reading(world, 'a')
    world.writeAt('d')
    await world.run(PERIOD_MS)
  },
} as const satisfies Record<string, (seed: number) => Promise<void>>
