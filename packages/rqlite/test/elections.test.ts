import { afterEach, beforeEach, describe, expect, jest, test } from '@jest/globals'
import { QUIET_TIMEOUT_MS } from '../src/elections/situation.js'
import { routineViewOf } from '../src/host/hosted.js'
import {
  crash,
  type Member,
  ModelNetwork,
  type ModelNode,
  PERIOD_MS,
  pass,
  restart,
  write,
} from './support/model-nodes.js'

beforeEach(() => void jest.useFakeTimers())
afterEach(() => {
  jest.clearAllTimers()
  jest.useRealTimers()
})

const settled = async (nodes = 3, databases = 1) => {
  const network = new ModelNetwork(nodes, databases)
  await pass(8)
  return { network, leader: network.leader(), followers: network.followers() }
}

/** Writes without a pause until the result is called. That gives each outcome once. */
const keepWriting = (to: () => Member) => {
  const outcomes = new Set<string>()
  const timer = setInterval(() => void write(to()).then((outcome) => outcomes.add(outcome)), 30)
  return () => {
    clearInterval(timer)
    return [...outcomes].sort()
  }
}

describe('an idle database', () => {
  test('gets one election, and then costs no polls and no bytes', async () => {
    const { network } = await settled(3, 12)
    expect(network.total('elections')).toBe(12)
    expect(network.databases.flat().filter(({ raft }) => raft.isPaused !== (raft.role === 'leader'))).toEqual([])
    const [polls, bytes] = [network.total('polls'), network.sentBytes]
    expect(await network.leader().watched.client.status()).toMatchObject({ isLeader: true })
    await pass(20)
    expect(network.total('polls')).toBe(polls)
    const heartbeats = 20 * 2 * 6
    expect((network.sentBytes - bytes) / heartbeats).toBeLessThan(80)
  })

  test('takes a write in the same term, and stays paused only if each follower has applied it', async () => {
    const { network, leader, followers } = await settled()
    followers[0].raft.isCut = true
    const written = write(leader)
    await pass(0.5)
    expect([await written, leader.raft.isPaused]).toEqual(['applied', true])
    await pass(4.5)
    expect(leader.raft.isPaused).toBe(false)
    followers[0].raft.isCut = false
    await pass(3)
    expect([leader.raft.isPaused, network.total('elections')]).toEqual([true, 1])
  })

  test('is paused 150 ms after each write, wherever the ticks of its node fall', async () => {
    const { leader } = await settled()
    // The model has no files, so an old status would cause a poll that resumes the leader.
    void leader.watched.poll()
    for (let count = 0; count < 5; count += 1) {
      void write(leader)
      while (!leader.watched.guard.isIdle) await pass(0.01)
      await pass(0.14)
      expect(leader.raft.isPaused).toBe(false)
      await pass(0.03)
      expect(leader.raft.isPaused).toBe(true)
    }
  })

  test("resumes for a request to a follower, and before Raft's timeouts expire", async () => {
    const { followers } = await settled()
    const ready = followers[0].watched.client.ready()
    await pass(0.1)
    expect(await ready).toBe(true)
    await pass((0.4 * QUIET_TIMEOUT_MS) / PERIOD_MS, 100)
    expect(Date.now() - (followers[0].raft.contactAtMs ?? 0)).toBeLessThan(0.1 * QUIET_TIMEOUT_MS)
  })

  test.each<[string, (member: Member) => unknown]>([
    ['a transaction is open', ({ node }) => Object.assign(node, { hasOperations: true })],
    ['a follower has short timeouts', ({ raft }) => raft.id === 'n2' && Object.assign(raft, { heartbeatMs: 1_000 })],
  ])('is not paused while %s', async (_what, arrange) => {
    const network = new ModelNetwork()
    network.databases[0]?.map(arrange)
    await pass(10)
    expect(network.leader().raft).toMatchObject({ id: 'n0', isPaused: false })
  })
})

describe('a busy leader', () => {
  const freezeMachine = ({ raft, node }: Member) => {
    raft.isFrozen = node.isSilent = true
  }

  test.each<[string, number, (member: Member) => unknown]>([
    ['its rqlited ends', 0.2, crash],
    ['its node is killed, and its rqlited lives', 1.5, ({ node }) => node.kill()],
    ['its machine is frozen', 2.5, freezeMachine],
    ['its rqlited is frozen', 3.5, ({ raft }) => Object.assign(raft, { isFrozen: true })],
    ['its Raft port is cut', 6, ({ raft }) => Object.assign(raft, { isCut: true })],
  ])('is replaced when %s, within %d periods and by one candidate', async (_what, periods, strike) => {
    const { network, leader, followers } = await settled()
    keepWriting(() => leader)
    await pass(1)
    strike(leader)
    await pass(periods)
    expect([undefined, leader.raft.id]).not.toContain(network.leader()?.raft.id)
    await pass(10)
    expect([leader.raft.elections, followers.filter(({ raft }) => raft.elections > 0).length]).toEqual([1, 1])
  })

  test('stays while only its node stalls, but not for ever', async () => {
    const { network, leader, followers } = await settled()
    const outcomes = keepWriting(() => leader)
    const replaced = jest.fn()
    followers[0].watched.onReplaced(leader.node.peerId, replaced)
    await pass(1)
    leader.node.isSilent = true
    await pass(5)
    expect(followers[0].watched.mayForwardTo(leader.node.peerId)).toBe(false)
    expect([outcomes(), network.total('elections'), replaced.mock.calls.length]).toEqual([['applied'], 1, 0])
    await pass(2)
    expect([network.total('elections'), replaced.mock.calls.length]).toEqual([2, 1])
  })

  test("stays when one follower's node cannot hear it", async () => {
    const { network, leader, followers } = await settled()
    network.isLost = (from, to) => ![from, to].includes(followers[1].node)
    await pass(20)
    const status = followers[0].watched.client.status()
    await pass(0.1)
    expect([network.total('elections'), (await status).leaderId]).toEqual([1, leader.raft.id])
  })

  test('stands again, once, for a follower that returns, and loses no outcome', async () => {
    const { network, leader, followers } = await settled()
    const outcomes = keepWriting(() => leader)
    followers[0].raft.ignoredInTerm = leader.raft.term
    restart(followers[0])
    await pass(4)
    expect([followers[0].raft.leaderId, network.total('elections')]).toEqual([leader.raft.id, 2])
    Object.assign(followers[0].raft, { isCut: true, term: 0 })
    restart(followers[0])
    await pass(15)
    expect([outcomes(), network.total('elections')]).toEqual([['applied'], 3])
  })

  test('hands over before its node stops, and loses no outcome', async () => {
    const { network, leader } = await settled()
    const outcomes = keepWriting(() => network.leader())
    await pass(1)
    void leader.node.elections.leave()
    await pass(0.5)
    expect(network.leader().raft.id).not.toBe(leader.raft.id)
    expect(outcomes()).toEqual(['NOT_LEADER', 'applied'])
  })
})

test('a slow node that stops hands all its leaders over, also one that was busy in its turn', async () => {
  const { network, leader } = await settled(3, 9)
  const { node } = leader
  Object.assign(node, { quietAfterMs: 4_000, hasOperations: true })
  void node.elections.leave()
  await pass(5)
  node.hasOperations = false
  await pass(14)
  expect(node.members.filter((_, at) => network.leader(at).node === node)).toHaveLength(0)
})

test('of the paused leaders on a silent node, those with a waiting request are replaced first', async () => {
  const { network, leader, followers } = await settled(3, 6)
  for (const { raft } of leader.node.members) raft.isFrozen = true
  leader.node.isSilent = true
  followers[0].watched.mayForwardTo(leader.node.peerId)
  await pass(3)
  expect([0, 3].map((at) => network.leader(at).node === leader.node)).toEqual([false, true])
  await pass(4)
  expect(network.leader(3).node.peerId).not.toBe(leader.node.peerId)
})

test.each([3, 9])('a node that is silent for %d periods makes few idle leaders run at a time', async (periods) => {
  const { network, leader } = await settled(3, 150)
  await pass(25, 50)
  // No leader moves for the balance.
  for (const node of network.nodes) node.hasJob = true
  const running = ({ members }: Member['node']) =>
    members.filter(({ raft }) => raft.role === 'leader' && !raft.isPaused)
  let most = 0
  for (let step = 0; step < 450; step += 1) {
    leader.node.isSilent = step < 10 * periods
    await pass(0.1, 50)
    most = Math.max(most, ...network.nodes.map((node) => running(node).length))
  }
  // Eight have a turn. The others have just been elected, or end a task.
  expect(most).toBeLessThan(35)
  expect(network.nodes.flatMap(running)).toHaveLength(0)
  expect(network.databases.flat().filter(({ watched }) => !watched.rests)).toHaveLength(0)
})

test('databases rest through the silence of a node', async () => {
  const { network, leader } = await settled(3, 12)
  const polls = network.total('polls')
  for (let step = 0; step < 80; step += 1) {
    leader.node.isSilent = step < 40
    await pass(0.1)
    expect(network.databases.flat().filter(({ watched }) => !watched.rests)).toHaveLength(0)
  }
  expect(network.total('polls')).toBe(polls)
})

test('followers that restart together cause no elections while their leaders wait for turns', async () => {
  const { network, leader } = await settled(3, 150)
  await pass(25, 50)
  const elections = network.total('elections')
  leader.node.members.filter(({ raft }) => raft.role !== 'leader').map(restart)
  await pass(20, 50)
  expect(network.total('elections')).toBe(elections)
})

test('leaders need no turn for followers with short timeouts, also while their node stops', async () => {
  const network = new ModelNetwork(3, 60)
  const [node, other] = network.nodes as [ModelNode, ModelNode]
  for (const { raft } of node.members) raft.heartbeatMs = PERIOD_MS
  await pass(20, 50)
  node.hasOperations = true
  void node.elections.leave()
  await pass(2, 50)
  const leaders = other.members.filter(({ raft }) => raft.role === 'leader')
  expect(leaders.map(({ raft }) => raft.isPaused)).toEqual(Array(20).fill(false))
})

test('the replicas of a node do their routine work three at a time', async () => {
  const { leader } = await settled(3, 12)
  const ends: ((value: unknown) => void)[] = []
  const refresh = () => new Promise((end) => ends.push(end))
  for (const { watched } of leader.node.members)
    void routineViewOf({ watched: { routine: watched.routine, refresh } } as never)
  await pass(1)
  expect(ends).toHaveLength(3)
  ends[0]?.(undefined)
  await pass(1)
  expect(ends).toHaveLength(4)
})

test('a seeker leaves an election to the one ahead, while that one waits for its turn', async () => {
  const { network, leader, followers } = await settled(3, 27)
  for (const { raft } of network.databases.flat()) raft.standMs = 700
  const stoodAt = () => followers.map(({ node }) => node.members.filter(({ raft }) => raft.elections > 0).length)
  expect(stoodAt()).toEqual([9, 9])
  leader.node.members.map(crash)
  await pass(2.8)
  expect(stoodAt()).toEqual([18, 9])
})

test('requests need no poll while they wait for an election, nor right after it', async () => {
  const { leader, followers } = await settled()
  const [{ watched, raft }] = followers
  const leaders = [watched.knownView]
  raft.standMs = 1_000
  leader.raft.isUp = false
  leader.node.kill()
  watched.mayForwardTo(leader.node.peerId)
  watched.onReplaced(leader.node.peerId, () => leaders.push(watched.knownView))
  await pass(0.8)
  leaders.push(watched.knownView)
  await pass(1.5)
  expect([...leaders, watched.knownView].map((view) => view?.isLeader)).toEqual([undefined, false, true, undefined])
})

test('the last status of a leader that has removed a voter does not count while the next poll is open', async () => {
  const { watched, raft } = (await settled()).leader
  Object.assign(raft.client, { remove: async () => undefined })
  void watched.poll()
  await pass(0.05)
  expect([watched.knownView?.isLeader, watched.mayBeDeposed]).toEqual([true, false])
  await watched.client.remove(raft.id)
  void watched.poll()
  expect([watched.knownView?.isLeader, watched.mayBeDeposed]).toEqual([undefined, true])
  await pass(0.05)
  expect(watched.mayBeDeposed).toBe(false)
})

test('an heir whose Raft port is cut declines, and the next handover goes to the other follower', async () => {
  const { network, leader, followers } = await settled()
  followers[0].raft.isCut = true
  for (const expected of [leader, followers[1]]) {
    void leader.node.elections.handOver(leader.watched)
    await pass(2)
    expect([network.leader().raft.id, followers[0].raft.elections]).toEqual([expected.raft.id, 0])
  }
})

test('a follower that is down does not keep its leader running', async () => {
  const { leader, followers } = await settled()
  crash(followers[0])
  await pass(8)
  expect(leader.raft.isPaused).toBe(true)
})

test.each([0, 1] as const)('follower %d does not stand with an old log', async (at) => {
  const { network, leader, followers } = await settled()
  followers[at].raft.ignoredInTerm = leader.raft.term
  void write(leader)
  await pass(0.2)
  crash(leader)
  await pass(3)
  expect([followers[at].raft.elections, network.leader().raft.id]).toEqual([0, followers[1 - at]?.raft.id])
})

test.each(['leader', 'follower'])('a %s that is left alone reports no leader, and does not stand', async (role) => {
  const { network, leader, followers } = await settled()
  const survivor = role === 'leader' ? leader : followers[0]
  for (const other of [leader, ...followers]) if (other !== survivor) crash(other)
  await pass(4)
  const status = survivor.watched.client.status()
  await pass(5)
  expect([(await status).leaderId, network.total('elections')]).toEqual([undefined, 1])
})

test('leaders spread again after a restart, and then stay', async () => {
  const { network, leader } = await settled(3, 18)
  leader.node.kill()
  await pass(5)
  leader.node.start()
  await pass(30)
  const counts = network.nodes.map(({ members }) => members.filter(({ raft }) => raft.role === 'leader').length)
  expect(Math.max(...counts) - Math.min(...counts)).toBeLessThan(4)
  const elections = network.total('elections')
  await pass(30)
  expect(network.total('elections')).toBe(elections)
})

const FIRST_SEED = Number(process.env.DBCLUSTER_TEST_SEED ?? 1)
const SEEDS = Array.from({ length: 8 * Number(process.env.DBCLUSTER_TEST_REPEAT ?? 1) }, (_, at) => FIRST_SEED + at)

test.each(SEEDS)('after random faults, one leader takes a write and is paused (seed %d)', async (seed) => {
  let state = seed * 7_919
  const below = (limit: number) => {
    state = (state * 48_271) % 2_147_483_647
    return state % limit
  }
  const network = new ModelNetwork(seed % 2 === 0 ? 3 : 5)
  const members = network.databases.flat()
  const faults: ((member: Member) => unknown)[] = [
    (member) => (below(3) === 0 ? crash(member) : restart(member)),
    ({ raft }) => Object.assign(raft, { isCut: below(3) === 0 }),
    ({ raft }) => Object.assign(raft, { isFrozen: below(3) === 0 }),
    ({ node }) => Object.assign(node, { isSilent: below(3) === 0 }),
    ({ node }) => (node.isUp ? node.kill() : node.start()),
    ({ node, watched }) => node.elections.handOver(watched),
    () => members.filter(({ node }) => node.isUp).map(write),
  ]
  network.isLost = () => below(5) === 0
  for (let step = 0; step < 30; step += 1) {
    faults[below(faults.length)]?.((below(2) === 0 && network.leader()) || (members[below(members.length)] as Member))
    await pass(below(300) / 100)
  }
  network.isLost = () => false
  for (const member of members) {
    member.raft.isCut = member.raft.isFrozen = member.node.isSilent = false
    if (!member.node.isUp) member.node.start()
    if (!member.raft.isUp) restart(member)
  }
  await pass(12)
  const written = write(network.leader())
  await pass(5)
  expect(await written).toBe('applied')
  const states = members.map(({ raft }) => `${raft.role} ${raft.isPaused}`).sort()
  expect(states).toEqual([...members.slice(1).map(() => 'follower false'), 'leader true'])
})
