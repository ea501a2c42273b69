import { setTimeout as pause } from 'node:timers/promises'
import { runJob } from '@dbcluster/client/internal'
import {
  internalName,
  LIMITS,
  type Moment,
  type RestoredNetwork,
  splitInternalName,
  type TransferStatus,
  toDbClusterError,
} from '@dbcluster/protocol'
import { stepsOver } from '../../connection/follow-job.js'
import { resolveTime } from '../../connection/network-time.js'
import type { OperatorLine } from '../../connection/operator-line.js'
import { describeRestored } from '../../terminal/describe-restored.js'
import { printNotes } from '../../terminal/import-report.js'
import { ProgressLine } from '../../terminal/progress-line.js'
import type { GivenTime } from '../../terminal/time-options.js'
import { formatCount } from '../../terminal/units.js'
import { untilInterrupted } from '../../terminal/until-interrupted.js'
import { RestoreQueue } from './restore-queue.js'

/** How many restores run at the same time. This is half of a node's limit for concurrent jobs. */
const AT_ONCE = 8
/** The pause between two polls, both for the databases to restore first and for a free job slot. */
const POLL_MS = 500
/** How many times a restore is retried while the node has no free job slot. The retries take about 10 minutes. */
const SLOT_POLLS_MAX = 1_200

/** The options of `backup restore-all`: which network to restore, and to what time. */
export interface RestoreAllOptions {
  /** The id of the network to restore. It is needed if the store has backups of several networks. */
  readonly network?: string
  /** The time to restore to, in milliseconds since 1970. @default the last state of each database */
  readonly at?: GivenTime
}

type Database = RestoredNetwork['databases'][number]

interface Run extends Pick<OperatorLine, 'ask'> {
  readonly source: Moment & { readonly network: string }
  /** The ids of the restore jobs that an interrupted command has left running, by database name. */
  readonly running: ReadonlyMap<string, string>
  readonly signal: AbortSignal
}

/** The databases that were not restored. `taken` lists those whose name is in use by a database with tables. `missing` lists the rest. */
type Failures = Record<'missing' | 'taken', string[]>

/**
 * Restores the API keys and all databases of a lost network. The nodes first reserve the database names, so that applications cannot reuse them.
 * The databases sleep until their first writes. It is safe to run the command again: it skips the databases that are already restored.
 * @returns whether every database has been restored from its backup
 */
export const restoreAll = async (
  { ask }: OperatorLine,
  { network, at: given }: RestoreAllOptions,
): Promise<boolean> => {
  const at = await resolveTime(ask, given)
  // List the running restores before `restoreNetwork` lists the finished ones. Otherwise a restore that ends in between would be in neither list.
  const running = await runningRestores(ask)
  const found = await ask({ op: 'restoreNetwork', ...(network === undefined ? {} : { network }) })
  printStart(found, at)
  const source = { network: found.network, ...(at !== undefined && { atMs: at }) }
  const { missing, taken } = await untilInterrupted((signal) =>
    restoreEach(found.databases, { ask, source, running, signal }),
  )
  // The names in `taken` are still reserved for the restore, so release them.
  // Errors can be ignored: each of these names belongs to a database with tables, and a reservation never blocks such a database.
  await ask({ op: 'reservations', release: taken }).catch(() => undefined)
  if (taken.length > 0)
    process.stderr.write(
      `\nNot from the backup: ${formatCount(taken.length, 'database')}. To replace one: dbcluster db restore NAME --network ${found.network} --replace\nWith --as OTHER in place of --replace, you keep both.\n`,
    )
  if (missing.length > 0)
    process.stderr.write(
      `\nMissing: ${formatCount(missing.length, 'database')}. Run the command again to retry. A name stays reserved until it is restored, or you give it up: dbcluster backup release NAME\n`,
    )
  if (missing.length > 0 && at !== undefined)
    process.stderr.write('Those that have no state of that time need another --at, or none for their last state.\n')
  return missing.length + taken.length === 0
}

const printStart = ({ network, taken_at, keys, databases }: RestoredNetwork, at: number | undefined): void => {
  process.stdout.write(
    `Network ${network}, as it was at ${taken_at}: API keys ${keys}, databases ${databases.length}\n`,
  )
  if (at === undefined) return
  const time = new Date(at).toISOString()
  process.stdout.write(
    `The databases get their content of ${time}. API keys and the list of databases do not go back.\n`,
  )
}

/** The job ids of running restores, by database. Empty if the network cannot list its jobs. */
const runningRestores = async (ask: Run['ask']): Promise<Run['running']> => {
  const list = await ask({ op: 'jobs', state: 'running', limit: LIMITS.jobsListed }).catch(() => undefined)
  const restores = (list?.jobs ?? []).filter(({ kind, database, source }) => kind === 'restore' && source === database)
  return new Map(restores.map(({ app, database, job }) => [internalName(app, database), job]))
}

/** Restores several databases at a time. Databases that applications are waiting for go first. @throws DbClusterError `CANCELLED` */
const restoreEach = async (all: readonly Database[], run: Run): Promise<Failures> => {
  const { ask, signal } = run
  const databases = new Map(all.map((one) => [one.database, one]))
  const queue = new RestoreQueue(databases.keys())
  const progress = new ProgressLine(process.stderr)
  const failures: Failures = { missing: [], taken: [] }
  let [ended, nextPollMs, polled] = [0, 0, Promise.resolve()]
  queue.prefer(run.running.keys())

  const next = async (): Promise<Database | undefined> => {
    if (performance.now() >= nextPollMs) {
      nextPollMs = performance.now() + POLL_MS
      // If applications are asking for a database, move it to the front of the queue. A failed poll only affects the order, so ignore errors.
      polled = ask({ op: 'reservations' }).then(
        ({ requested }) => queue.prefer(requested),
        () => undefined,
      )
    }
    await polled
    return signal.aborted ? undefined : databases.get(queue.take() ?? '')
  }
  const work = async (): Promise<void> => {
    for (let one = await next(); one !== undefined; one = await next()) {
      const { database: name } = one
      progress.show(`${ended} of ${formatCount(all.length, 'database')}`)
      try {
        const { text, notes } = await restoreOne(one, run).finally(() => progress.clear())
        printNotes(process.stderr, name, notes)
        process.stdout.write(`${name}: ${text}\n`)
      } catch (thrown) {
        const { code, message } = toDbClusterError(thrown)
        failures[code === 'CONFLICT' && (await hasTables(ask, name)) ? 'taken' : 'missing'].push(name)
        process.stderr.write(`${name}: ${message}\n`)
      }
      ended += 1
      queue.end(name)
    }
  }
  await Promise.all(Array.from({ length: AT_ONCE }, work))
  if (signal.aborted) process.stderr.write('\nThe other names stay reserved. Run the command again to restore them.\n')
  signal.throwIfAborted()
  return failures
}

/** Whether the database has tables. False if the request fails, so that the database is reported as missing. */
const hasTables = async (ask: Run['ask'], name: string): Promise<boolean> => {
  const { app, database } = splitInternalName(name)
  return ask<'schema'>({ op: 'schema', database }, app).then(
    ({ tables }) => tables.length > 0,
    () => false,
  )
}

/** Restores a database unless it is already restored, and then sets its replication factor. @returns the messages to print */
const restoreOne = async (
  { database: name, replication_factor: wanted, restored }: Database,
  run: Run,
): Promise<{ readonly text: string; readonly notes: readonly string[] }> => {
  const { app, database } = splitInternalName(name)
  const done = restored === undefined ? await runRestore(name, run) : undefined
  const text = done === undefined ? 'is restored already' : `holds what it held ${describeRestored(done)}`
  const notes = done?.notes ?? []
  const { replication_factor: factor } = restored ?? (await run.ask<'status'>({ op: 'status', database }, app))
  // If an earlier `restore-all` restored the database, do not lower its replication factor. An operator may have raised the factor since then.
  if (factor === wanted || (restored !== undefined && factor > wanted)) return { text, notes }
  return run.ask({ op: 'setReplication', database, replicationFactor: wanted }, app).then(
    () => ({ text, notes }),
    (error: unknown) => ({ text: `${text}, on ${factor} nodes: ${toDbClusterError(error).message}`, notes }),
  )
}

const runRestore = async (name: string, { ask, source, running, signal }: Run): Promise<TransferStatus> => {
  const { app, database } = splitInternalName(name)
  const operation = { op: 'restore', database, as: database, ...source, wake: false } as const
  const follow = (job?: string): Promise<TransferStatus> => runJob(stepsOver(ask, app), operation, { signal, job })
  const earlier = running.has(name) ? await follow(running.get(name)).catch(() => undefined) : undefined
  if (earlier !== undefined) return earlier
  for (let polls = 0; ; polls += 1) {
    try {
      return await follow()
    } catch (error) {
      if (toDbClusterError(error).code !== 'CONCURRENCY_LIMITED' || polls === SLOT_POLLS_MAX) throw error
      await pause(POLL_MS)
    }
  }
}
