import { randomUUID } from 'node:crypto'
import { mkdir, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { isDbClusterError, splitInternalName } from '@dbcluster/protocol'
import { statementError } from '@dbcluster/rqlite'
import { markerIn, withLiterals } from '@dbcluster/sql'
import type { CheckedStatement } from '../check-statements.js'
import type { DatabaseComponents } from '../components.js'
import { copyFile } from '../copy-file.js'
import { sizeOf } from '../disk.js'
import type { Execution } from '../execution.js'
import { tooLarge } from '../failures.js'
import type { StatementOutcome } from '../results.js'
import { Shares } from '../shares.js'
import { deterministically } from './deterministic-writes.js'
import { mayTakeLong, needsEstimate } from './may-take-long.js'
import { checkWithoutForeignKeys } from './without-foreign-keys.js'

/** In smaller databases, a migration that fails is undone within milliseconds. */
const LARGE_BYTES = 16 * 1024 * 1024
/** Rehearsals at once, each with a process and a copy of its database. One app gets half at most ({@link Shares}). */
const RUNNING_MAX = 8
const WAIT_POLL_MS = 50

/** The copy is of no use afterwards. */
const ONCE = { transaction: true, repeatable: false, onCopy: true }

type Components = Pick<DatabaseComponents, 'copies' | 'replicas' | 'transfersDirectory'>

/** What is about to go to rqlited: the statements of a run. */
export interface Rehearsed {
  /** A transaction without foreign keys: tools rebuild tables that way. */
  readonly isMigration: boolean
  /** How many of the statements ran before, and are known to end. */
  readonly known: number
}

/** Whether statements need {@link Rehearsals.check} at all. */
export const needsCheck = (statements: readonly CheckedStatement[], { isMigration, known }: Rehearsed): boolean =>
  isMigration || needsEstimate(known === 0 ? statements : statements.slice(known))

/**
 * Runs slow writes on a private copy first, where they delay no other request. rqlited runs one write after the other, cannot cancel
 * one, and runs it again at each start. So a write that may take long must first end within its time limit on the copy. Migrations
 * of large databases are rehearsed too.
 */
export class Rehearsals {
  readonly #components: Components
  readonly #running = new Shares(RUNNING_MAX)

  constructor(components: Components) {
    this.#components = components
  }

  /**
   * Resolves when the statements may go to rqlited.
   * @returns the outcomes of a large database's migration up to the statement that failed; undefined if none did, and for other requests
   * @throws DbClusterError `TIMEOUT`, `RESULT_TOO_LARGE`, `DISK_FULL`
   */
  async check(
    execution: Execution,
    { isMigration, known }: Rehearsed,
  ): Promise<readonly StatementOutcome[] | undefined> {
    const { statements, deadline, database } = execution
    if (isMigration) checkWithoutForeignKeys(statements)
    const fileBytes = await sizeOf(database.path)
    const mayNotEnd = statements.slice(known).some(({ plan }) => plan.recursive)
    // The file of a follower may be behind.
    const failsEarly = isMigration && fileBytes >= LARGE_BYTES && !execution.viaFollower
    const isNeeded =
      mayNotEnd ||
      failsEarly ||
      (needsEstimate(statements.slice(known)) && (await mayTakeLong(execution, { known, fileBytes })))
    if (!isNeeded) return undefined
    const { app } = splitInternalName(database.name)
    let leave = this.#running.take(app)
    for (; leave === undefined; leave = this.#running.take(app)) await deadline.pause(WAIT_POLL_MS)
    const directory = join(this.#components.transfersDirectory, `rehearsal-${randomUUID()}`)
    try {
      await mkdir(directory, { recursive: true, mode: 0o700 })
      const copy = await this.#copy(execution, directory, mayNotEnd)
      if (copy === undefined) return undefined
      const outcomes = await this.#rehearse(
        { ...execution, foreignKeys: execution.foreignKeys && !isMigration },
        copy,
        failsEarly,
      )
      return failsEarly && outcomes.length > 0 ? outcomes : undefined
    } finally {
      leave()
      await rm(directory, { recursive: true, force: true })
    }
  }

  /** Undefined if the disk has no space for a copy. The writes may need little, so they go ahead unless they may never end. */
  async #copy({ database, deadline }: Execution, directory: string, mayNotEnd: boolean): Promise<string | undefined> {
    try {
      const { copies, replicas } = this.#components
      const target = { to: join(directory, 'copy.sqlite'), signal: deadline.signal, files: 2 }
      await replicas.readFile(database.name, (path, ending) => copyFile(copies, { path, ending }, target))
      return target.to
    } catch (error) {
      if (!mayNotEnd && isDbClusterError(error) && error.code === 'DISK_FULL') return undefined
      throw error
    }
  }

  #rehearse(execution: Execution, copy: string, failsEarly: boolean): Promise<readonly StatementOutcome[]> {
    const { statements, deadline, foreignKeys } = execution
    const { resultRowsMax: rowsMax, resultBytesMax: bytesMax } = execution.limits
    return deterministically(execution, statements, ONCE, async (rewritten) => {
      const parts = rewritten.map(({ plan, args, after = [] }) => [withLiterals(plan, args), ...after])
      const texts = parts.flat()
      // A batch goes on after a failure, and rqlited's SQLite may accept what this one refuses.
      const about = { copy, statements: texts, foreignKeys, goesOn: !failsEarly, limits: { rowsMax, bytesMax } }
      const { failed, isTooLarge } = await this.#components.copies.rehearse(about, { signal: deadline.signal })
      if (isTooLarge === true) {
        throw tooLarge(
          `more than ${rowsMax} rows or ${bytesMax} bytes, the limits (sql.max_result_rows and sql.max_result_size of the node)`,
          false,
        )
      }
      // A wrong guess about triggers is corrected when the statements go to rqlited.
      if (failed === undefined || markerIn(failed.message) === 'triggers') return []
      const index = parts.flatMap((part, at) => part.map(() => at))[failed.at]
      const before = statements.slice(0, index).map(() => ({ result: { rowsAffected: 0, lastInsertId: 0 } }))
      return [...before, { error: statementError(failed.message, 0) }]
    })
  }
}
