import { createHash } from 'node:crypto'
import { mkdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { openStore, type StoreWrite } from '@dbcluster/metadata'
import type { TestCluster } from '@dbcluster/testkit'

/** Databases in one write to a store. */
const BATCH = 1_000

/** A database that sleeps, and how many such databases there shall be, that one included. */
export interface Fill {
  readonly database: string
  readonly count: number
}

/**
 * Adds copies of a sleeping database to the metadata stores of stopped nodes: its record, the vote for it, and its replica. Each copy has its
 * own name, ids and hashes, and the next ports in each node's ranges. Its directory is empty, so it must not be woken.
 */
export const fillStores = async (cluster: TestCluster, { database, count }: Fill): Promise<void> => {
  const name = `${cluster.app}_${database}`
  const ranges = cluster.nodes.flatMap(({ index }) => portRanges(join(cluster.directory, `node-${index}.yaml`)))
  const copyOf = (text: string, number: number): string =>
    text
      .replaceAll(name, `${name}-${number}`)
      .replaceAll(/[0-9a-f]{32}/g, (id) => createHash('md5').update(`${id} ${number}`).digest('hex'))
      .replaceAll(/(?<=Port":|\.\d+:)\d+/g, (digits) => String(nextPort(ranges, Number(digits), number)))
  for (const { dataDir } of cluster.nodes) {
    const store = await openStore(join(dataDir, 'metadata'))
    try {
      const entries = (await store.entries('')).filter(([key]) => key.endsWith(`/${name}`))
      const text = JSON.stringify(entries.map(([key, value]) => ({ key, value })))
      for (let first = 1; first < count; first += BATCH) {
        const numbers = Array.from({ length: Math.min(BATCH, count - first) }, (_, at) => first + at)
        await store.write(numbers.flatMap((number) => JSON.parse(copyOf(text, number)) as StoreWrite[]))
        for (const number of numbers) mkdirSync(join(dataDir, `${name}-${number}`))
      }
    } finally {
      await store.close()
    }
  }
}

type Range = readonly [start: number, end: number]

/** The test cluster writes its configuration files as JSON. */
const portRanges = (file: string): readonly Range[] => {
  const { database } = JSON.parse(readFileSync(file, 'utf8')) as { readonly database: Readonly<Record<string, number>> }
  return ['http', 'raft'].map((kind) => [
    database[`port_range_${kind}_start`] ?? 0,
    database[`port_range_${kind}_end`] ?? 0,
  ])
}

const nextPort = (ranges: readonly Range[], port: number, steps: number): number => {
  const [start, end] = ranges.find(([first, last]) => first <= port && port <= last) ?? [port, port]
  return start + ((port - start + steps) % (end - start + 1))
}
