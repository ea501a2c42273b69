import { eventually, startTestCluster, type TestCluster } from '@dbcluster/testkit'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { describeFiveReplicas } from '../suites/five-replicas.js'
import { hibernate } from '../support/asleep.js'
import { killAll, placedOn } from '../support/placement.js'
import { rowsAt, writeSoon } from '../support/rows.js'

const NAMES = ['awake0', 'awake1', 'asleep0', 'asleep1']
/** The first zone has one node, and each other zone has two. */
const zoneOf = (index: number): string => `zone-${Math.ceil(index / 2)}`

let cluster: TestCluster
beforeAll(async () => {
  // A database gets the replication factor of the node that is asked to create it.
  const launcher = (index: number): readonly string[] => [
    'env',
    `DBCLUSTER_NODE__ZONE=${zoneOf(index)}`,
    `DBCLUSTER_DATABASE__REPLICATION_FACTOR=${index === 0 ? 5 : 3}`,
  ]
  const sets = ['log.level=info', 'database.hibernation_timeout=0', 'database.zone_grace=5s']
  cluster = await startTestCluster({ nodes: 5, gateway: false, launcher, sets })
}, 300_000)
afterAll(() => cluster?.stop())

describeFiveReplicas(() => cluster)

test('five nodes in three zones: the loss of a whole zone stops no database, and all get three replicas again', async () => {
  for (const { index } of cluster.nodes)
    await eventually('each node knows the zones', async () => {
      const { nodes } = await cluster.ask(index, { op: 'networkStatus' })
      return nodes.every(({ zone }) => zone !== undefined)
    })
  for (const database of NAMES) {
    const statement = { sql: 'CREATE TABLE rows (n INTEGER PRIMARY KEY)' }
    await cluster.ask(1, { op: 'execute', database, statement })
    await writeSoon(cluster, 1, database, 1)
    expect((await placedOn(cluster, 1, database)).map(zoneOf)).toEqual(['zone-0', 'zone-1', 'zone-2'])
    if (database.startsWith('asleep')) await hibernate(cluster, 0, database)
  }

  await Promise.all(cluster.nodes.slice(3).map(killAll))
  for (const database of NAMES.slice(0, 3)) await writeSoon(cluster, 0, database, 2)

  const isRepaired = async (): Promise<boolean> => {
    const { repairs } = await cluster.ask(0, { op: 'networkStatus' })
    return repairs?.done === NAMES.length && repairs.waiting + repairs.running + repairs.stuck === 0
  }
  await eventually('all databases are repaired', isRepaired, { limitMs: 120_000 })
  await writeSoon(cluster, 0, 'asleep1', 2)
  for (const database of NAMES) {
    expect(await placedOn(cluster, 0, database)).toEqual([0, 1, 2])
    expect(await rowsAt(cluster, 1, database)).toEqual([1, 2])
  }
}, 400_000)
