import { Cancellation, DbClusterError, isDbClusterError, type ListFilters } from '@dbcluster/protocol/client'
import { CALL_OPTIONS, type CallOptions, callOptionsOf } from '../caller.js'
import { checkOptions, type OptionNames } from '../check-options.js'
import type { Client } from '../client.js'
import type { Database } from '../database.js'
import type { PeekOptions } from '../database-options.js'
import { pause } from '../deadline.js'
import { compare, type MigrationRules, type MigrationStatus } from './compare.js'
import { keepsForeignKeys } from './foreign-keys.js'
import { inspect } from './inspect.js'
import { inspectAll, type StatusOfOne } from './inspect-all.js'
import { explainFailure, record, run } from './ledger.js'
import { type MigrationsInput, nameOf, sourcesOf } from './migration-sources.js'
import { type CheckedMigration, type PreparedMigration, prepareMigration } from './prepare-migration.js'
import { checkRebuilds } from './rebuilds.js'

/** Settings of {@link Migrations.apply}. `timeoutMs` is the time for each migration. */
export interface MigrateOptions extends MigrationRules, CallOptions {
  /** False: a database that does not exist is an error. @default true */
  readonly create?: boolean | undefined
  /** Called after each migration that this call has applied. */
  readonly onApplied?: ((name: string) => void) | undefined
}

/** One object may serve all methods. */
const MIGRATE_OPTIONS: OptionNames<MigrateOptions> = {
  ...CALL_OPTIONS,
  allowOutOfOrder: '',
  allowMissing: '',
  allowDrop: '',
  acceptChanged: '',
  baseline: '',
  create: '',
  onApplied: '',
  'status()': 'status dryRun',
}

/** What {@link Migrations.apply} did. All lists hold names. */
export interface MigrateResult {
  /** This call ran them. Those that another runner applied meanwhile are not among them. */
  readonly applied: readonly string[]
  /** This call recorded them without running them. */
  readonly recorded: readonly string[]
  /** The database has them, and they are not among those given. */
  readonly missing: readonly string[]
  /** Whether the database slept before this call wrote to it. */
  readonly woke: boolean
  /** Sentences for people, such as which tables could not be checked for orphans. Absent if there is none. */
  readonly notes?: readonly string[]
}

/** Migrations that are read and checked. One object serves any number of databases, also at the same time. */
export interface Migrations {
  /** In their order. */
  readonly list: readonly PreparedMigration[]
  /** Files that were left out because they undo a migration, or because their own tool would not run them. */
  readonly skipped: readonly string[]
  /** Checks rules once, before they are used for many databases. @throws DbClusterError `INVALID_REQUEST` if they name no migration */
  checkRules(rules: MigrationRules): void
  /**
   * Compares a database with the migrations. It wakes no database and creates none.
   * @throws DbClusterError `DATABASE_NOT_FOUND`
   */
  status(db: Database, options?: MigrationRules & CallOptions): Promise<MigrationStatus>
  /** The same for all selected databases, in the order of their names. The nodes read them with one query. */
  statusOfAll(client: Client, filters: ListFilters, options?: MigrationRules & CallOptions): AsyncIterable<StatusOfOne>
  /**
   * Applies those that a database lacks, each once and in a transaction of its own. If it lacks none, that takes one read, which does
   * not wake it. After any error, the call may be repeated.
   * @throws DbClusterError `CONFLICT` for a migration that is changed, missing or out of order, that the database may already have, or that would lose a trigger or an index; or the error of a statement, with
   * `migration`, `file` and `line` in its `details`. The migrations before that one stay applied. `OUTCOME_UNKNOWN` if any attempt at it had that outcome
   */
  apply(db: Database, options?: MigrateOptions): Promise<MigrateResult>
}

/** Pauses before a transaction is sent again: after an unknown outcome, or an error that says that nothing was applied. */
const RETRY_PAUSES_MS = [250, 1_000, 3_000]

/**
 * Reads and checks migrations, and sends nothing.
 * @throws DbClusterError `FILE_INVALID` with the file and line; `INVALID_REQUEST` for more than 10,000
 */
export const prepareMigrations = async (input: MigrationsInput): Promise<Migrations> => {
  const { sources, skipped } = sourcesOf(input)
  const list: CheckedMigration[] = []
  for (const source of sources) list.push(await prepareMigration(source))
  return {
    list: list.map(({ changes, definitions, textHashes, journalMs, ...prepared }) => prepared),
    skipped,
    checkRules: (rules) => void withNames(list, rules),
    status: async (db, options = {}) =>
      (await inspect({ db, list, rules: withNames(list, options), read: { peek: true, ...callOptionsOf(options) } }))
        .status,
    statusOfAll: (client, filters, options = {}) =>
      inspectAll(
        { client, filters },
        { list, rules: withNames(list, options), read: { peek: true, ...callOptionsOf(options) } },
      ),
    apply: async (db, options = {}) => apply(db, list, withNames(list, options)),
  }
}

const apply = async (
  db: Database,
  list: readonly CheckedMigration[],
  options: MigrateOptions,
): Promise<MigrateResult> => {
  const call = callOptionsOf(options)
  const done = { applied: [] as string[], recorded: [] as string[], woke: false }
  const notes: string[] = []
  const inspectNow = () => peeking(options, (read) => inspect({ db, list, rules: options, read }))
  let { ledger, status, adopted } = await inspectNow()
  /** The migration of which an attempt may have been applied, or may still be. */
  let inDoubt: CheckedMigration | undefined
  for (let retries = 0; ; ) {
    if (status.conflict !== undefined) throw withDoubt(status.conflict, inDoubt)
    const toRecord = list.filter(({ name }) => status.toRecord.includes(name))
    const next = toRecord[0] ?? list.find(({ name }) => name === status.pending[0])
    if (next === undefined) return { missing: status.missing, ...done, ...(notes.length > 0 && { notes }) }
    const step = toRecord.length > 0 ? toRecord : [next]
    let isOurs = true
    try {
      const sent = { ledger, ...call }
      const keys = () =>
        peeking(options, async (read) => {
          await checkRebuilds(db, { list, at: list.indexOf(next) }, read)
          return keepsForeignKeys(db, next, read)
        })
      const result: Awaited<ReturnType<typeof run>> = await (toRecord.length > 0
        ? record(db, step, { adopted, ...sent })
        : run(db, { ...next, foreignKeys: await keys() }, sent))
      notes.push(...(result.notes ?? []))
      done.woke ||= result.meta.wokeMs !== undefined
      ledger = new Map([...ledger, ...step.map(({ name, sha256 }) => [name, sha256] as const)])
      status = compare(list, { ledger }, options)
    } catch (error) {
      if (!isDbClusterError(error)) throw error
      if (error.code === 'CANCELLED') throw withDoubt(error, inDoubt)
      if (error.code === 'OUTCOME_UNKNOWN') inDoubt = next
      const pauseMs = error.code === 'OUTCOME_UNKNOWN' || error.retryable ? RETRY_PAUSES_MS[retries++] : undefined
      if (pauseMs !== undefined) await pause(pauseMs, options.signal ?? new Cancellation())
      // Whatever the error says, another runner or an earlier attempt may have come first. Only the ledger shows that.
      const now = await inspectNow().catch(() => undefined)
      const isThere = now?.ledger.get(next.name) === next.sha256
      const hasGrown = now !== undefined && now.ledger.size > ledger.size
      if (!isThere && !hasGrown && pauseMs === undefined) throw withDoubt(explainFailure(next, error), inDoubt)
      if (now !== undefined) ({ ledger, status, adopted } = now)
      if (!isThere) continue
      isOurs = inDoubt === next
    }
    retries = 0
    inDoubt = undefined
    if (isOurs && toRecord.length > 0) done.recorded.push(...step.map(({ name }) => name))
    else if (isOurs) {
      done.applied.push(next.name)
      options.onApplied?.(next.name)
    }
  }
}

/** A last attempt that changed nothing does not speak for an earlier one. */
const withDoubt = (last: DbClusterError, inDoubt: PreparedMigration | undefined): DbClusterError => {
  if (inDoubt === undefined || last.code === 'OUTCOME_UNKNOWN') return last
  const { name, file } = inDoubt
  return new DbClusterError('OUTCOME_UNKNOWN', `${name} may be applied, and its retry failed: ${last.message}`, {
    hint: 'apply the migrations again: none runs twice',
    details: { migration: name, file },
    cause: last,
  })
}

/** Reads with a peek. An ordinary read follows if the database is missing, or if no node can read it while it sleeps. */
const peeking = async <T>(options: MigrateOptions, work: (read: PeekOptions) => Promise<T>): Promise<T> => {
  const call = callOptionsOf(options)
  try {
    return await work({ peek: true, ...call })
  } catch (error) {
    if (!isDbClusterError(error)) throw error
    const mayCreate = error.code === 'DATABASE_NOT_FOUND' && options.create !== false
    if (!mayCreate && error.details?.asleep !== true) throw error
    return await work(call)
  }
}

/** Checks the options. They may name a migration by its file. @throws DbClusterError `INVALID_REQUEST` if it is missing */
const withNames = <T extends MigrationRules>(list: readonly PreparedMigration[], rules: T): T => {
  checkOptions('a migration', rules, MIGRATE_OPTIONS)
  const find = (given: string): string => {
    const wanted = nameOf(given.replace(/\/$/, ''))
    if (list.some(({ name }) => name === wanted)) return wanted
    throw new DbClusterError('INVALID_REQUEST', `there is no migration ${JSON.stringify(given)}`, {
      hint: `give a whole name, such as ${list.at(-1)?.name ?? '0001_create_users'}`,
    })
  }
  const { baseline, acceptChanged } = rules
  return {
    ...rules,
    baseline: baseline === undefined ? undefined : find(baseline),
    acceptChanged: acceptChanged?.map(find),
  }
}
