import { eventually, type TestCluster } from '@dbcluster/testkit'
import { replicasOf } from './rqlite-view.js'

/** Sends a database to sleep, once that works: one of its replicas may have been woken a moment ago. */
export const hibernate = async (cluster: TestCluster, node: number, database: string): Promise<void> => {
  const holders = await eventually(
    `${database} is sent to sleep`,
    async () => {
      const { status, replicas } = await cluster.ask(node, { op: 'hibernate', database })
      return status === 'hibernating' && replicas.map(({ peer_id }) => peer_id)
    },
    { everyMs: 100 },
  )
  // A node that has just returned may still run a replica that was replaced meanwhile.
  const running = replicasOf(cluster, database).filter((one) => holders.includes(cluster.nodes[one.node]?.peerId ?? ''))
  if (running.length > 0) throw new Error(`${database} sleeps, and has processes`)
}

/** Resolves when all replicas of a database serve. */
export const allActive = (cluster: TestCluster, node: number, database: string): Promise<unknown> =>
  eventually(`all replicas of ${database} are active`, async () => {
    const { replicas } = await cluster.ask(node, { op: 'status', database })
    return replicas.every(({ status }) => status === 'active')
  })
