import type { FileChanges } from '@dbcluster/base'
import { DbClusterError } from '@dbcluster/protocol'
import { type CommandResult, type DatabaseFile, type FileReader, ViewFailure } from '@dbcluster/reader'
import { isReplicaFault, mentionsSeal, type RqliteResult, type RqliteStatement, WriteRequest } from '@dbcluster/rqlite'
import { type Dialect, hasPhrase, splitStatements } from '@dbcluster/sql'
import { AS_QUERY } from '../entries/write-units.js'
import { mayDifferInRqlited } from './other-sqlite.js'
import type { WriteCall } from './write-target.js'

const MIB = 1024 * 1024
/** A command beyond these keeps other databases waiting, so it gets an rqlited. */
const LIMITS = { timeMs: 1_000, databaseBytes: 256 * MIB, changedBytes: 4 * MIB, resultBytes: 4 * MIB } as const
/** A blob takes two bytes for each of its own. */
const COMMAND_MAX_BYTES = 2 * LIMITS.changedBytes

/**
 * Why only rqlited can run a command.
 * - `size`: it changes over 4 MiB of pages, or it or its rows are about as large.
 * - `time`: it takes over 1 s of processor time.
 * - `largeDatabase`: the database has over 256 MiB.
 * - `vacuum`: it has a VACUUM.
 * - `estimate`: the executor lacks something that it needs, such as FTS4, Geopoly or UTF-16.
 * - `otherSqlite`: a replay on the SQLite of rqlited might give other rows.
 * - `sealed`: an import may be replacing the database.
 * - `fault`: the memory, the disk, the process or the file may have failed.
 */
export type DeclineReason =
  | 'size'
  | 'time'
  | 'largeDatabase'
  | 'vacuum'
  | 'estimate'
  | 'otherSqlite'
  | 'sealed'
  | 'fault'

/** A command that has not run. */
export interface Declined {
  readonly declined: DeclineReason
  /** What has failed. It may quote a tenant's SQL. */
  readonly detail?: string
}

/** A command that has run. It takes effect only if its changes are stored. */
export type Executed = {
  /** The entry for the Raft log, which gives the same rows in a replay. */
  readonly command: Uint8Array
  readonly changes: FileChanges
} & ({ readonly results: readonly RqliteResult[] } | { readonly error: DbClusterError })

/** A sleeping database. Nobody may write its file while a command runs. */
export interface SleepingDatabase {
  /** Its last commit is the state that the command sees. */
  readonly file: DatabaseFile
  readonly foreignKeys: boolean
}

/** What an {@link Executor} works with. */
export interface ExecutorComponents {
  readonly views: Pick<FileReader['views'], 'execute'>
  /** That of the network's rqliteds, any of which may replay a command. */
  readonly dialect: Pick<Dialect, 'engine' | 'mayNotCompile'>
  /** Takes the private pages that do not fit in memory. */
  readonly spillDirectory: string
}

const REASONS: Readonly<Record<ViewFailure['reason'], DeclineReason>> = {
  timeout: 'time',
  rows: 'size',
  bytes: 'size',
  size: 'size',
  large: 'largeDatabase',
  unsupported: 'estimate',
  memory: 'fault',
  disk: 'fault',
  damaged: 'fault',
  outdated: 'fault',
  moved: 'fault',
  unavailable: 'fault',
}

/** Runs the writes of sleeping databases in place of rqlited: once, on a private view. It changes no file. */
export class Executor {
  readonly #components: ExecutorComponents

  constructor(components: ExecutorComponents) {
    this.#components = components
  }

  /**
   * Takes the arguments of `WriteTarget.execute`, and adds no proof. `error` is what that method throws: a deferred foreign key has
   * failed the commit.
   * @throws DbClusterError `CANCELLED` with the outcome `notSent`, when the signal is aborted
   */
  async run(
    { file, foreignKeys }: SleepingDatabase,
    statements: readonly RqliteStatement[],
    call: WriteCall,
  ): Promise<Executed | Declined> {
    const { views, dialect, spillDirectory } = this.#components
    const written = call.writes?.positions().map(({ statement }) => statement)
    // The node sends a request without writes only if a view could not answer it.
    if (written === undefined || statements.some(needsParser)) return { declined: 'estimate' }
    if (written.some(({ plan }) => plan.verb === 'VACUUM' && !plan.explain)) return { declined: 'vacuum' }
    if (written.some((statement) => mayDifferInRqlited(statement, dialect))) return { declined: 'otherSqlite' }
    const request = new WriteRequest(statements, call)
    const command = request.encode()
    if (command.length > COMMAND_MAX_BYTES) return { declined: 'size' }
    try {
      const { transaction, returnsRows } = request
      const sent = { statements: request.statements, transaction, returnsRows }
      const job = { file, foreignKeys, spillDirectory, command: sent, limits: LIMITS }
      return outcomeOf(request, command, await views.execute(job, call.signal))
    } catch (error) {
      if (error instanceof ViewFailure) return { declined: REASONS[error.reason], detail: error.message }
      if (call.signal?.aborted !== true) throw error
      throw new DbClusterError('CANCELLED', 'execute: cancelled by the caller', { details: { outcome: 'notSent' } })
    }
  }
}

const outcomeOf = (request: WriteRequest, command: Uint8Array, ran: CommandResult): Executed | Declined => {
  const { changes, failure } = ran
  if (failure !== undefined) {
    const error = request.commitError(failure)
    return error.details?.outcome === 'notApplied' ? { command, changes, error } : { declined: 'fault' }
  }
  const all = ran.results.map((one, at): RqliteResult => (typeof one === 'string' ? request.failedAt(at, one) : one))
  // Any trigger can raise these texts. The client of rqlited finds out whether they are true.
  if (all.some(({ error }) => error !== undefined && isReplicaFault(error.code))) return { declined: 'fault' }
  if (all.some(({ error }) => error !== undefined && mentionsSeal(error.message))) return { declined: 'sealed' }
  return { command, changes, results: request.ownResults(all) }
}

/** rqlited runs a text in another way if its own parser finds RETURNING in the first statement. The node puts `SELECT 1;` before those. */
const needsParser = ({ sql }: RqliteStatement): boolean =>
  !sql.startsWith(AS_QUERY) && /returning/i.test(sql) && hasPhrase(splitStatements(sql)[0]?.sql ?? '', 'RETURNING')
