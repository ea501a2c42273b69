/** What `idle` and `asleep` share: nodes with their default settings, and customers that send nothing. */

import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { makeTemplate, nameOf, signUp } from './customers/databases.js'
import { Network } from './customers/network.js'
import { inGroups } from './throughput/clusters.js'

/** The table of each customer, in SQL that PostgreSQL takes too. */
export const SCHEMA = [
  'CREATE TABLE items (id INTEGER PRIMARY KEY, title TEXT NOT NULL, edits INTEGER NOT NULL DEFAULT 0)',
  `WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 100)
   INSERT INTO items (id, title) SELECT i, 'item number ' || i FROM n`,
]

/** Options of the command line that no other benchmark has, as `parseArgs` takes them. */
export const IDLE_OPTIONS = { init: { type: 'boolean' } } as const

/** Their section of `--help`. */
export const IDLE_USAGE = `Of idle, which exits with 1 when its target is missed: --databases, --seconds (120), and
  --init            the settings of dbcluster init, and a backup store
  --directory DIR   keeps the nodes and their logs there

Of asleep, which needs PostgreSQL and 35 MB of disk for each database: --databases and --seconds (120)`

/** The options as they were given. */
export type IdleValues = {
  readonly [K in 'databases' | 'seconds' | 'directory']?: string | undefined
} & { readonly init?: boolean | undefined }

/** Starts no node. The settings are the defaults for separate machines, or those of `dbcluster init` with a store in the directory. */
export const openIdleNetwork = (directory: string, isInit: boolean, sets: readonly string[] = []): Promise<Network> => {
  const store = join(directory, 'store')
  if (isInit) mkdirSync(store, { recursive: true })
  const ofInit = ['database.hibernation_timeout=15m', 'database.create_on_majority=true', `backup.directory=${store}`]
  return Network.open(directory, ['rqlite.timing=lan', ...(isInit ? ofInit : []), ...sets], { places: 'default' })
}

/** Starts the nodes, and signs the missing customers up asleep. @returns the names of all */
export const startWithCustomers = async (network: Network, count: number): Promise<readonly string[]> => {
  await network.start()
  await makeTemplate(network, SCHEMA)
  const client = network.client(network.node(0))
  const known = new Set(await client.databases.list())
  const names = Array.from({ length: count }, (_, at) => nameOf(at))
  await inGroups(names, async (name) => void (known.has(name) || (await signUp(client, name))))
  return names
}
