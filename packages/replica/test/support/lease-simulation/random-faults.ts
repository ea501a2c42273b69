import { PERIOD_MS } from './node.js'
import { LATE_MS, World } from './world.js'

const FAULTY_MS = 20 * PERIOD_MS
/** A request that began during the faults has ended after this time. */
const SETTLE_MS = 11 * PERIOD_MS
/** After that, each goal must be reached within this time. */
const STALL_MS = 4 * PERIOD_MS

const anyVoter = (world: World): string => world.time.pick(world.raft.voters)

const FAULTS: Readonly<Record<string, (world: World, replicas: number) => unknown>> = {
  sleep: (world) => {
    world.elect(undefined)
    for (const voter of world.raft.voters) world.on(voter, (node) => node.learn())
  },
  unnoticedElection: (world) => world.elect(anyVoter(world)),
  recovery: (world) => Object.assign(world, { raft: { ...world.raft, lineage: `${world.raft.lineage}+` } }),
  partition: (world) =>
    world.partition(
      world.peerIds.filter(() => world.time.happens(0.4)),
      { isOneWay: world.time.happens(0.4) },
    ),
  cut: (world) => world.cuts.add(anyVoter(world) + anyVoter(world)),
  heal: (world) => world.cuts.clear(),
  freeze: (world) =>
    Object.assign(world.node(anyVoter(world)), { frozenUntilMs: world.time.nowMs + world.time.random() * LATE_MS }),
  restart: (world) => world.restart(anyVoter(world)),
  restartReplica: (world) => world.on(anyVoter(world), (node) => node.restartReplica()),
  replaceVoters: (world, replicas) =>
    world.on(world.raft.leader, async (node) => {
      for (let step = 0; step < 4 && world.time.nowMs < FAULTY_MS; step += 1) {
        const { voters, leader } = world.raft
        const removes = voters.length > replicas || (voters.length === replicas && world.time.happens(0.5))
        const others = world.peerIds.filter((one) => one !== leader && voters.includes(one) === removes)
        await node.changeVoter(world.node(world.time.pick(others)).disk)
      }
    }),
}

/** Three or five replicas under reads, writes and elections. Each seed has its own mix of faults. */
export const randomFaults = async (seed: number): Promise<void> => {
  const replicas = seed % 2 === 0 ? 3 : 5
  const world = new World(seed, replicas)
  const { time } = world
  const repeat = (meansMs: readonly number[], act: () => unknown, meanMs = time.pick(meansMs)): unknown =>
    time.callAfter(2 * meanMs * time.random(), () => time.nowMs < FAULTY_MS && [act(), repeat([meanMs], act)])
  world.shares = { late: time.pick([0, 0.05, 0.3]), lost: time.pick([0, 0, 0.2]), slow: time.pick([0, 0.2]) }
  repeat([30], () => read(world, time.pick(world.peerIds), time.happens(0.7)))
  repeat([100, 3_000], () => world.on(anyVoter(world), (node) => node.learn()))
  repeat([200, 1_500], () => world.on(world.raft.leader, (node) => node.write()))
  repeat([500, 3_000], () => world.writeAt(anyVoter(world)))
  for (const fault of Object.values(FAULTS)) if (time.happens(0.4)) repeat([700, 3_000], () => fault(world, replicas))
  await world.run(FAULTY_MS)
  await checkProgress(world)
}

/** A file that may be read never catches up by itself, so a stale lease always shows. */
const read = (world: World, peerId: string, catchesUp: boolean): void =>
  world.on(peerId, (node) => {
    if (catchesUp && !node.mayRead) node.disk.file = world.committed
    return node.read()
  })

/** Without faults, all replicas get leases and writes end, also when the leader's node has died. */
const checkProgress = async (world: World): Promise<void> => {
  const learn = (): void => {
    for (const peerId of world.peerIds) world.on(peerId, (node) => node.learn())
  }
  world.shares = { late: 0, lost: 0, slow: 0 }
  world.cuts.clear()
  world.elect(undefined)
  await world.run(SETTLE_MS)
  learn()
  const { voters } = world.raft
  const allRead = (): boolean => voters.every((one) => world.node(one).isDead || world.node(one).role !== undefined)
  await reach(world, 'all sleeping replicas have a lease', allRead)
  for (const leader of voters.slice(0, voters.length > 2 ? 2 : 1)) {
    const { committed, raft } = world
    if (raft.leader !== undefined) world.node(raft.leader).isDead = true
    world.writeAt(leader)
    learn()
    await reach(world, `${leader} acknowledges a write`, () => world.acknowledged > committed)
    await reach(world, `all followers of ${leader} have a lease`, allRead)
  }
}

const reach = async (world: World, goal: string, isReached: () => boolean): Promise<void> => {
  for (let waitedMs = 0; !(await world.run(100, isReached)); waitedMs += 100) {
    if (waitedMs > STALL_MS) throw new Error(`stall: ${goal}`)
    for (const voter of world.raft.voters) read(world, voter, true)
  }
}
