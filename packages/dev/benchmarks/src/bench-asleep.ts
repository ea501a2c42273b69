import { execFileSync } from 'node:child_process'
import { setTimeout as pause } from 'node:timers/promises'
import { eventually } from '@dbcluster/testkit'
import { directoryOf, processorMsOf } from './customers/run.js'
import { type IdleValues, openIdleNetwork, SCHEMA, startWithCustomers } from './idle-network.js'
import { format } from './many/many-report.js'
import { progress } from './many/progress.js'
import { findPostgres, type Postgres, startPostgres } from './postgres.js'
import { processTree } from './processor-time.js'
import { markdownTable } from './report.js'
import { proportionalMemoryOf } from './resident.js'
import { OptionError, positive, positiveInteger } from './throughput/options.js'

/** Autovacuum needs 100 s to visit 1,000 databases once. */
const DEFAULT_SECONDS = '120'
/** V8 collects the garbage of the sign-ups, and the standbys write their files. */
const REST_MS = 60_000
/** PostgreSQL's default. */
const MAX_CONNECTIONS = 100
const MEGABYTE = 1_000_000

type Servers = Postgres['servers']

/** What many idle databases cost on three nodes, and on three servers of PostgreSQL. Each is a copy of the same template. */
export const benchAsleep = async (runs: number, values: IdleValues): Promise<string> => {
  const databases = positiveInteger('databases', values.databases ?? runs)
  const idleMs = 1_000 * positive('seconds', values.seconds ?? DEFAULT_SECONDS)
  if (findPostgres() === undefined) throw new OptionError('asleep needs PostgreSQL: install it, and run this again')
  await using network = await openIdleNetwork(directoryOf({}), false)
  await using postgres = await startPostgres(MAX_CONNECTIONS)
  progress('creating the databases of PostgreSQL')
  await fill(postgres, databases)
  progress('signing the customers up')
  await startWithCustomers(network, databases)
  progress('resting, and then measuring')
  await pause(REST_MS)
  const [ours, theirs] = await Promise.all([costOf(network.running, idleMs), costOf(postgres.servers, idleMs)])
  const rows = (Object.keys(ours) as (keyof typeof ours)[]).map((name) => [
    name,
    format(ours[name]),
    format(theirs[name]),
  ])
  return `${markdownTable([`${databases} idle databases`, 'dbcluster', 'PostgreSQL'], rows, 1)}\n`
}

/** Leaves no connection open, because each would keep a process. */
const fill = async ({ admin, connect }: Postgres, databases: number): Promise<void> => {
  await admin.query('CREATE DATABASE template')
  const template = connect('template')
  for (const sql of SCHEMA) await template.query(sql)
  await template.end()
  for (let at = 0; at < databases; at += 1) await admin.query(`CREATE DATABASE customer_${at} TEMPLATE template`)
  await admin.query('CHECKPOINT')
  const { rows } = await admin.query('SELECT pg_current_wal_lsn() AS position')
  const caughtUp = 'SELECT 1 FROM pg_stat_replication WHERE replay_lsn >= $1'
  await eventually('both standbys have all databases', async () => {
    return (await admin.query(caughtUp, [rows[0].position])).rowCount === 2
  })
  await admin.end()
}

/** The sums over all three servers, with their child processes. */
const costOf = async (servers: Servers, idleMs: number) => {
  const sumOf = (figure: (server: Servers[number]) => number): number =>
    servers.reduce((sum, server) => sum + figure(server), 0)
  const usedMs = (): number => sumOf((server) => processorMsOf(server))
  const before = usedMs()
  await pause(idleMs)
  const percent = (100 * (usedMs() - before)) / idleMs
  const memory = sumOf(({ pid }) => processTree(pid).reduce((sum, one) => sum + proportionalMemoryOf(one), 0))
  // `du` blocks this thread, so the other side reads its processor time first.
  await pause(1_000)
  const disk = sumOf(({ dataDir }) => Number.parseInt(execFileSync('du', ['-sB1', dataDir], { encoding: 'utf8' }), 10))
  return { 'memory, MB': memory / MEGABYTE, 'CPU time, % of a core': percent, 'disk, MB': disk / MEGABYTE }
}
