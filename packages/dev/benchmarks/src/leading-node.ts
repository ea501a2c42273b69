import { eventually, type TestCluster, type TestNode } from '@dbcluster/testkit'

const LIMIT_MS = 30_000

/** The node that holds the leader of a database, once all its replicas serve. */
export const leadingNode = (cluster: TestCluster, database: string): Promise<TestNode> =>
  eventually(
    `all replicas of ${database} serve and one leads`,
    async () => {
      const { replicas } = await cluster.ask(0, { op: 'status', database })
      const leader = replicas.find((replica) => replica.leader)?.peer_id
      if (!replicas.every((replica) => replica.status === 'active')) return undefined
      return cluster.nodes.find((node) => node.peerId === leader)
    },
    { limitMs: LIMIT_MS },
  )
