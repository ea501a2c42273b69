import { eventually, signalProcess, type TestCluster, type TestNode } from '@dbcluster/testkit'
import { retried, writeSoon } from './rows.js'
import { membersOf, replicasOf } from './rqlite-view.js'

/** A database `users` with the row 0, on a machine that may be busy. */
export const makeUsers = async (cluster: TestCluster): Promise<void> => {
  const sql = 'CREATE TABLE IF NOT EXISTS rows (n INTEGER PRIMARY KEY)'
  await retried('a database is made', () => cluster.ask(0, { op: 'execute', database: 'users', statement: { sql } }))
  await writeSoon(cluster, 0, 'users', 0)
}

/** Nodes that the metadata of one of them places a database on. */
export const placedOn = async (cluster: TestCluster, node: number, database: string): Promise<readonly number[]> => {
  const { replicas } = await cluster.ask(node, { op: 'status', database })
  return replicas.map(({ peer_id }) => indexOf(cluster, peer_id)).sort()
}

/** The node whose replica leads. */
export const leaderOf = async (cluster: TestCluster, node: number, database: string): Promise<number> => {
  const found = await eventually(`${database} has a leader`, async () => {
    const { replicas } = await cluster.ask(node, { op: 'status', database })
    const leader = replicas.find((replica) => replica.leader)?.peer_id
    const at = cluster.nodes.findIndex((one) => one.peerId === leader)
    return at < 0 ? undefined : { at }
  })
  return found.at
}

/** One node of a cluster. */
export const nodeAt = (cluster: TestCluster, index: number): TestNode => {
  const node = cluster.nodes[index]
  if (node === undefined) throw new RangeError(`there is no node ${index}`)
  return node
}

/** Kills a node, and what it runs. */
export const killAll = async (node: TestNode): Promise<void> => {
  const processes = node.rqliteds()
  await node.kill('SIGKILL')
  for (const one of processes) signalProcess(one, 'SIGKILL')
}

/**
 * Resolves when Raft and the metadata of a node agree on these nodes, each with a replica that runs.
 *
 * A database that woke for a repair sleeps again at once, often between two polls. So this wakes a database that sleeps on the wanted
 * nodes, to read its members. It wakes no other, because a repair must begin without help.
 * @throws Error with the last status, placement, processes and members
 */
export const settledOn = (
  cluster: TestCluster,
  database: string,
  about: { readonly nodes: readonly number[]; readonly ask: number },
): Promise<unknown> =>
  eventually(`${database} is on nodes ${about.nodes.join(', ')}`, async () => {
    const { status, replicas } = await cluster.ask(about.ask, { op: 'status', database })
    const placed = replicas.map(({ peer_id }) => indexOf(cluster, peer_id)).sort()
    const isPlaced = String(placed) === String(about.nodes)
    if (isPlaced && status === 'hibernating') await cluster.ask(about.ask, { op: 'wake', database })
    const all = replicasOf(cluster, database)
    const running = all.filter(({ node }) => about.nodes.includes(node))
    const seen = `its status is ${status}, placed on [${placed}], and runs on [${all.map(({ node }) => node)}]`
    const [one] = running
    if (one === undefined) throw new Error(seen)
    const members = await membersOf(one).catch((cause: unknown) => {
      throw new Error(`${seen}; the rqlited on node ${one.node} does not answer: ${cause}`)
    })
    const isWhole = [running, members].every(({ length }) => length === about.nodes.length)
    if (isPlaced && isWhole && members.every(({ voter }) => voter)) return true
    const roles = members.map(
      ({ id, voter, leader }) => `${indexOf(cluster, id)} ${leader ? 'leader' : voter ? 'voter' : 'non-voter'}`,
    )
    throw new Error(`${seen}; Raft has [${roles.join(', ')}]`)
  })

/** The node with this peer id or Raft id; -1 if there is none. */
const indexOf = (cluster: TestCluster, id: string): number =>
  cluster.nodes.findIndex(({ peerId }) => id.startsWith(peerId))
