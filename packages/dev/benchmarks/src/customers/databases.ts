import type { Client } from '@dbcluster/client'
import { eventually, type TestNode } from '@dbcluster/testkit'
import { progress } from '../many/progress.js'
import type { Journal } from './journal.js'
import type { Network } from './network.js'
import type { Run } from './run.js'

export const TEMPLATE = 'template'
/** One of so many customers writes. */
const WRITERS_EVERY = 100
const SCHEMA = ['CREATE TABLE t (n INTEGER PRIMARY KEY, name TEXT)', "INSERT INTO t VALUES (0, '')"]
const LANES = { signUp: 48, write: 6, read: 48 }
const PROGRESS_EVERY_MS = 15_000
/** After so many failures in a row, a step gives up. */
const FAILURES_MAX = 100

export const nameOf = (customer: number): string => `customer-${customer}`

/** Creates the template, unless it exists, and puts it to sleep. */
export const makeTemplate = async (network: Network, schema = SCHEMA): Promise<void> => {
  const client = network.client(network.node(0))
  if ((await client.databases.list({ prefix: TEMPLATE })).length > 0) return
  const template = await client.database(TEMPLATE, { open: false })
  await template.transaction(schema)
  await eventually('the template sleeps', () => template.hibernate().then(() => true))
}

export const signUp = (client: Client, name: string): Promise<unknown> =>
  client.databases.create(name, { from: TEMPLATE, wake: false })

/** Adds the next row to a database. A repeat after an error does no harm. */
export const write = async (client: Client, name: string, { content: { writes } }: Journal): Promise<void> => {
  const next = (writes[name] ?? 0) + 1
  const database = await client.database(name, { open: false })
  await database.execute('INSERT OR IGNORE INTO t VALUES (?, ?)', [next, name])
  writes[name] = next
}

/** @throws Error unless the database has the row of the template and that of each acknowledged write, and no other */
export const check = async (client: Client, name: string, { content: { writes } }: Journal): Promise<void> => {
  const database = await client.database(name, { open: false })
  const { values } = await database.query('SELECT count(*), max(n), sum(name = ?) FROM t', [name])
  const count = writes[name] ?? 0
  const [found, expected] = [values, [[count + 1, count, count]]].map((rows) => JSON.stringify(rows))
  if (found !== expected) throw new Error(`found ${found}, expected ${expected}`)
}

export const signUpAll = async (run: Run): Promise<void> => {
  await makeTemplate(run.network)
  await forEach(run, { count: run.databases, lanes: LANES.signUp }, (client, at) => signUp(client, nameOf(at)))
}

export const writeToSome = (run: Run): Promise<void> =>
  forEach(run, { count: Math.ceil(run.journal.customers / WRITERS_EVERY), lanes: LANES.write }, (client, at) =>
    write(client, nameOf(at * WRITERS_EVERY), run.journal),
  )

/** Checks each database at one of the nodes. */
export const checkAll = (run: Run): Promise<void> =>
  forEach(run, { count: run.journal.customers, lanes: LANES.read }, (client, at) =>
    check(client, nameOf(at), run.journal),
  )

/** Checks each database at each node. A node reads its own file of a sleeping database, so this checks all replicas. */
export const checkAllReplicas = (run: Run): Promise<void> =>
  forEach(run, { count: run.journal.customers, lanes: LANES.read }, async (_, at) => {
    for (const node of run.network.running) await check(run.network.client(node), nameOf(at), run.journal)
  })

/** Works on the numbers from `totals.done` to `count`, in lanes that are spread over the nodes. */
const forEach = async (
  { network, journal, totals, signal }: Run,
  { count, lanes }: { readonly count: number; readonly lanes: number },
  work: (client: Client, at: number) => Promise<unknown>,
): Promise<void> => {
  const { running } = network
  const open = new Set<number>()
  let [next, shown, failures] = [totals.done, totals.done, 0]
  const lane = async (node: TestNode): Promise<void> => {
    while (next < count && !signal.aborted && failures < FAILURES_MAX) {
      const at = next++
      open.add(at)
      try {
        await work(network.client(node), at)
        open.delete(at)
        failures = 0
      } catch (error) {
        // Ctrl-C stops the nodes too.
        if (!signal.aborted) journal.fail(`number ${at}`, error)
        failures += 1
      }
      // The next command begins with the first number that has not succeeded.
      totals.done = open.values().next().value ?? next
    }
  }
  const timer = setInterval(() => {
    const rate = (1_000 * (next - shown)) / PROGRESS_EVERY_MS
    progress(`  ${next} of ${count}, ${rate.toFixed(1)} a second, at most ${(totals.peakBytes / 1e6).toFixed(0)} MB`)
    shown = next
  }, PROGRESS_EVERY_MS)
  await Promise.all(Array.from({ length: lanes }, (_, at) => lane(running[at % running.length] as TestNode)))
  clearInterval(timer)
  // Those that failed stay in the report. A second attempt lets the later steps run.
  for (const at of open) {
    await work(network.client(network.node(0)), at)
    open.delete(at)
    totals.done = open.values().next().value ?? next
  }
  if (totals.done < count) throw new Error(`stopped after ${totals.done} of ${count}`)
}
