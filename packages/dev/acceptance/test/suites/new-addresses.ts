import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { votersOnDisk } from '@dbcluster/rqlite'
import { eventually, inTurn, signalProcess, type TestCluster } from '@dbcluster/testkit'
import { beforeAll, describe, expect, test } from '@jest/globals'
import { startWriters } from '../support/writers.js'

const DATABASES = ['awake', 'other'] as const
/** Databases serve again this long after the last node listens; three times the promise, for a busy machine. */
const BACK_WITHIN_MS = 30_000

/** Three nodes move. Afterwards, only new clients reach them. */
export const describeNewAddresses = (of: () => TestCluster): void =>
  describe('nodes at new addresses', () => {
    let cluster: TestCluster
    beforeAll(() => {
      cluster = of()
    })

    interface NodeConfig {
      readonly node: { listen_addresses: readonly string[] }
      readonly discovery: { bootstrap_peers: readonly string[] }
    }

    /** Moves every node to 127.0.NETWORK.x. @param first how the others name the first node in `bootstrap_peers` */
    const readdress = (network: number, first = `/ip4/127.0.${network}.1`): void => {
      const move = (multiaddr: string, host: string): string => multiaddr.replace(/^\/ip4\/[^/]+/, host)
      for (const { index } of cluster.nodes) {
        const file = join(cluster.directory, `node-${index}.yaml`)
        const config = JSON.parse(readFileSync(file, 'utf8')) as NodeConfig
        const own = `/ip4/127.0.${network}.${index + 1}`
        config.node.listen_addresses = config.node.listen_addresses.map((multiaddr) => move(multiaddr, own))
        config.discovery.bootstrap_peers = config.discovery.bootstrap_peers.map((multiaddr) => move(multiaddr, first))
        writeFileSync(file, JSON.stringify(config))
      }
    }

    /**
     * Waits until each replica has its voters in a snapshot, where the next start corrects their addresses. They may be old ones: a replica
     * whose leader finds it before it has heard of the others keeps their old addresses until then.
     */
    const votersAreOnDisk = (): Promise<boolean> =>
      eventually('all replicas have their voters on disk', async () => {
        const directories = DATABASES.flatMap((database) =>
          cluster.nodes.map(({ dataDir }) => join(dataDir, `demo_${database}`)),
        )
        return (await Promise.all(directories.map(votersOnDisk))).every((voters) => voters?.length === 3)
      })

    const rows = async (database: string): Promise<readonly number[]> => {
      const client = cluster.client(1)
      try {
        const opened = await client.database(database)
        const { rows } = await opened.query<{ n: number }>('SELECT n FROM rows ORDER BY n', [], { timeoutMs: 5_000 })
        return rows.map(({ n }) => n)
      } finally {
        await client.close()
      }
    }

    const stopAll = (): Promise<unknown> => Promise.all(cluster.nodes.map((node) => node.kill('SIGTERM')))

    const killAll = async (): Promise<void> => {
      await votersAreOnDisk()
      for (const node of cluster.nodes) node.signal('SIGKILL')
      for (const rqlited of cluster.rqliteds()) signalProcess(rqlited, 'SIGKILL')
      await Promise.all(cluster.nodes.map((node) => node.kill('SIGKILL')))
      for (const rqlited of cluster.rqliteds()) signalProcess(rqlited, 'SIGKILL')
    }

    test.each(
      inTurn<[string, number]>([
        ['killed under load, its rqlited processes too,', 12],
        ['stopped', 11],
      ]),
    )('a cluster that is %s comes back at other addresses, with every acknowledged row', async (how, network) => {
      const clients = [cluster.client(0), cluster.client(1), cluster.client(2)]
      const first = network * 1_000_000
      for (const database of DATABASES)
        await (await cluster.client(0).database(database)).createTable(
          'CREATE TABLE IF NOT EXISTS rows (n INTEGER PRIMARY KEY)',
        )
      const load = await Promise.all(DATABASES.map((database) => startWriters(clients, database, { each: 2, first })))
      try {
        await Promise.all(load.map((one) => one.reached(50)))
        await (how === 'stopped' ? stopAll() : killAll())
      } finally {
        await Promise.all(load.map((one) => one.stop()))
        await Promise.all(clients.map((client) => client.close()))
      }
      readdress(network)
      await Promise.all(cluster.nodes.map((node) => node.start()))
      const startedMs = performance.now()
      for (const [at, database] of DATABASES.entries()) {
        const found = await eventually(`${database} serves`, () => rows(database), { limitMs: BACK_WITHIN_MS })
        expect((load[at]?.acknowledged ?? []).filter((n) => !found.includes(n))).toEqual([])
      }
      process.stdout.write(`\n${how}: all databases back within ${Math.round(performance.now() - startedMs)} ms\n`)
    })

    test('nodes at other addresses find each other by a DNS name, and their databases come back', async () => {
      await votersAreOnDisk()
      const before = await Promise.all(
        DATABASES.map((database) => eventually(`${database} serves`, () => rows(database))),
      )
      await stopAll()
      // The first node is at 127.0.0.1 then, the one address that has a name on every machine.
      readdress(0, '/dns4/localhost')
      await Promise.all(cluster.nodes.map((node) => node.start()))
      for (const [at, database] of DATABASES.entries())
        expect(await eventually(`${database} serves`, () => rows(database), { limitMs: BACK_WITHIN_MS })).toEqual(
          before[at],
        )
    })
  })
