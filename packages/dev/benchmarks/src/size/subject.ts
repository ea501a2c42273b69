import { type Client, createClient, type Database } from '@dbcluster/client'
import type { TestCluster, TestNode } from '@dbcluster/testkit'
import { progress } from '../many/progress.js'
import { within } from '../many/within.js'
import { notesScript } from '../notes.js'
import { startOurs } from '../throughput/clusters.js'

/** The rows of `users`, and of `tasks`. */
export const USERS = 20

/** Begins a statement that reads the table `ids`, with the numbers from 1 to `count`. */
export const withIds = (count: number): string =>
  `WITH RECURSIVE ids (id) AS (SELECT 1 UNION ALL SELECT id + 1 FROM ids WHERE id < ${count})`

const TINY_TABLES = [
  'CREATE TABLE users (id INTEGER PRIMARY KEY, n INTEGER NOT NULL)',
  'CREATE TABLE tasks (id INTEGER PRIMARY KEY, u INTEGER NOT NULL)',
  'CREATE TABLE events (id INTEGER PRIMARY KEY, n INTEGER NOT NULL)',
  'CREATE TABLE orders (id INTEGER PRIMARY KEY, n INTEGER NOT NULL)',
  'CREATE TABLE items (id INTEGER PRIMARY KEY, order_id INTEGER REFERENCES orders ON DELETE CASCADE)',
  'CREATE INDEX items_order ON items (order_id)',
  `${withIds(USERS)} INSERT INTO users SELECT id, 0 FROM ids`,
  'INSERT INTO tasks SELECT id, id FROM users',
]

/** One node, whose databases have one replica. */
export interface Host extends AsyncDisposable {
  readonly cluster: TestCluster
  readonly node: TestNode
  readonly client: Client
}

/** A database that is measured. */
export interface Subject extends Pick<Host, 'cluster' | 'node'> {
  readonly db: Database
  readonly megabytes: number
}

/** Starts the node of this checkout, or else `program`. */
export const startHost = async ({
  program,
  profile,
}: {
  program?: string
  profile?: string | undefined
} = {}): Promise<Host> => {
  const sets = ['database.replication_factor=1', 'discovery.health_check_interval=10s']
  const programs = program === undefined ? {} : { node: program }
  const cluster = await startOurs({ nodes: 1, gateway: false, sets, programs }, profile)
  const node = cluster.nodes[0] as TestNode
  const client = createClient({ url: node.url, apiKey: cluster.key })
  const stop = async (): Promise<void> => {
    await client.close()
    // A process writes its profile when it ends by itself.
    if (profile !== undefined)
      await within('the node writes its profiles', node.kill('SIGTERM')).catch((error: Error) =>
        progress(error.message),
      )
    await cluster.stop()
  }
  return { cluster, node, client, [Symbol.asyncDispose]: stop }
}

/** Imports the tiny tables, and one large table that no statement touches. */
export const createSubject = async ({ cluster, node, client }: Host, megabytes: number): Promise<Subject> => {
  progress(`import of ${megabytes} MB`)
  const name = `size${megabytes}`
  await client.databases.import(name, notesScript(megabytes, TINY_TABLES))
  return { cluster, node, megabytes, db: await client.database(name) }
}

/** @throws Error unless a statement did what it should */
export const expectEqual = (what: string, found: unknown, expected: unknown): void => {
  if (found !== expected) throw new Error(`${what}: ${String(found)} instead of ${String(expected)}`)
}

/** @throws Error unless the query returns this number */
export const expectValue = async (db: Database, sql: string, expected: number): Promise<void> =>
  expectEqual(sql, (await db.query(sql)).values[0]?.[0], expected)
