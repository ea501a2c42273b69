import { isDeepStrictEqual } from 'node:util'
import { isDbClusterError } from '@dbcluster/protocol'
import { eventually, type TestCluster } from '@dbcluster/testkit'
import type { Read } from '../dump.js'
import { describe } from './state.js'

/** What the cluster has under one name. */
export interface Observation {
  readonly lines: readonly string[]
  /** Each creation and each replacement gives a new one. */
  readonly clusterId: string | undefined
}

/** Reads a database as soon as all running nodes agree on its settings. It creates none, and lets it sleep if it can. */
export const observe = (cluster: TestCluster, database: string): Promise<Observation> =>
  eventually(
    `${database} is read`,
    async () => {
      const nodes = cluster.nodes.filter(({ running }) => running).map(({ index }) => index)
      const [node = 0] = nodes
      const first = await recordAt(cluster, node, database)
      const lines = first === undefined ? [] : await describe(reader(cluster, node, database), first.settings)
      // This also notices a replacement between two of the reads.
      const records = await Promise.all(nodes.map((one) => recordAt(cluster, one, database)))
      if (records.every((record) => isDeepStrictEqual(record, first))) return { lines, clusterId: first?.clusterId }
      throw new Error(`the nodes disagree: ${JSON.stringify(records)}`)
    },
    { everyMs: 100 },
  )

const recordAt = async (cluster: TestCluster, node: number, database: string) => {
  try {
    const { database: _, ...settings } = await cluster.ask(node, { op: 'settings', database })
    return { settings, clusterId: (await cluster.ask(node, { op: 'status', database })).cluster_id }
  } catch (error) {
    if (isDbClusterError(error) && error.code === 'DATABASE_NOT_FOUND') return undefined
    throw error
  }
}

const reader =
  (cluster: TestCluster, node: number, database: string): Read =>
  async (sql) => {
    const query = { op: 'query', database, statement: { sql }, consistency: 'strong' } as const
    const { rows } = await cluster.ask(node, { ...query, peek: true }).catch((error: unknown) => {
      if (isDbClusterError(error) && error.details?.asleep === true) return cluster.ask(node, query)
      throw error
    })
    return rows
  }
