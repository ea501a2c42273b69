import { eventually, type TestCluster, type TestNode } from '@dbcluster/testkit'

/** The node that has the log of pages of a database. */
export const sourceOf = (cluster: TestCluster, database: string): Promise<TestNode> =>
  eventually(`one node has the log of pages of ${database}`, async () => {
    const via = cluster.nodes.findIndex(({ running }) => running)
    const { replicas } = await cluster.ask(via, { op: 'status', database })
    const [source, second] = replicas.filter(({ page_log }) => page_log !== undefined)
    return second === undefined && cluster.nodes.find(({ peerId }) => peerId === source?.peer_id)
  })
