import { eventually, startTestCluster, type TestCluster } from '@dbcluster/testkit'
import { QUIET } from '../quiet.js'
import { Samples, timed } from '../samples.js'
import { hibernate, inLanes, make } from '../sleepers.js'
import type { Figure, ScaleConfig } from './options.js'

const WAKES = 10
/** Far more than the repair of one database should take. */
const LIMIT_EACH_MS = 15_000

/** Three nodes hold sleeping databases, and one of them is lost. A fourth takes all its replicas. */
export const repairTime = async ({ parts, repairs }: ScaleConfig): Promise<readonly Figure[]> => {
  if (!parts.has('repair')) return []
  const sets = [...QUIET.sets, 'database.balance=false']
  await using cluster = await startTestCluster({ ...QUIET, nodes: 4, databasesMax: repairs + 1, sets })
  const [, , lost, spare] = cluster.nodes
  if (lost === undefined || spare === undefined) throw new Error('the cluster lacks nodes')
  await spare.kill('SIGKILL')
  const names = Array.from({ length: repairs }, (_, index) => `db${index}`)
  await inLanes(names, (name) => make(cluster, name).then(() => hibernate(cluster, name)))
  await spare.start()
  await cluster.settled()
  const wakes = new Samples()
  for (const database of names.slice(0, WAKES)) {
    await timed(wakes, () => cluster.ask(0, { op: 'execute', database, statement: { sql: 'UPDATE rows SET n = n' } }))
    await hibernate(cluster, database)
  }
  const beganMs = performance.now()
  await lost.kill('SIGKILL')
  await eventually('all databases are whole and asleep', () => isRepaired(cluster, spare.peerId, repairs), {
    limitMs: repairs * LIMIT_EACH_MS,
    everyMs: 250,
  })
  const value = (performance.now() - beganMs) / repairs
  return [
    { title: `repair of each of ${repairs} databases, to one wake, ms`, base: wakes.percentile(0.5), value, target: 4 },
  ]
}

const isRepaired = async (cluster: TestCluster, peerId: string, count: number): Promise<boolean> => {
  const { nodes, repairs } = await cluster.ask(0, { op: 'networkStatus' })
  const isFull = nodes.find(({ peer_id }) => peer_id === peerId)?.databases === count
  const open = repairs === undefined ? 0 : repairs.waiting + repairs.running + repairs.stuck
  return isFull && open === 0 && cluster.rqliteds().length === 0
}
