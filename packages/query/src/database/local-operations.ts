import { type DatabaseRecord, DbClusterError } from '@dbcluster/protocol'
import { beginExport } from '../admin/transfers/begin-export.js'
import { callerOf } from '../server/admission.js'
import type { DataContext, QueryNode } from '../server/components.js'
import type { Execution, ExecutionComponents } from './execution.js'
import { FairScheduler } from './fair-scheduler.js'
import { runOperation } from './operations.js'
import { readAsleep } from './reads/read-asleep.js'
import { Transactions } from './transactions/transactions.js'
import { WriteLocks } from './transactions/write-lock.js'
import { GroupCommit } from './writes/group-commit.js'
import { KnownSchemas } from './writes/known-schemas.js'
import { needsCheck, Rehearsals } from './writes/rehearse.js'
import { transactionResult } from './writes/run-writes.js'

/** Runs operations on the replicas of this node. */
export class LocalOperations {
  readonly #node: Omit<QueryNode, 'router'>
  readonly #components: ExecutionComponents
  readonly #writeLocks = new WriteLocks()
  readonly #turns = new FairScheduler(() => performance.now())
  readonly #rehearsals: Rehearsals
  readonly #transactions: Transactions

  constructor(node: Omit<QueryNode, 'router'>) {
    const { planner, limits, reader, sessions, gates } = node
    this.#node = node
    this.#components = {
      planner,
      limits,
      reader,
      sessions,
      schemas: new KnownSchemas(),
      writes: new GroupCommit(),
    }
    this.#rehearsals = new Rehearsals(node)
    this.#transactions = new Transactions({ gates, writeLocks: this.#writeLocks, rehearsals: this.#rehearsals })
  }

  /**
   * Runs an operation on a replica whose rqlited runs.
   * @param viaFollower the leader's node is gone but not its rqlited: our follower passes on what needs it
   * @throws DbClusterError what SQLite and rqlited answer
   */
  async run({ name, decree }: DatabaseRecord, context: DataContext, viaFollower: boolean): Promise<unknown> {
    const { sessions } = this.#node
    const { deadline, given, readOnly } = context
    const { operation } = context.request
    if (operation.op === 'export') {
      if (viaFollower)
        throw new DbClusterError(
          'NO_LEADER',
          `the node of the leader of ${name} cannot be reached, and only it can export`,
        )
      return sessions.readProven(name, deadline, () => beginExport(this.#node, context, { name, operation }))
    }
    const here = (): Execution => {
      const { client } = sessions.replica(name)
      const { clusterId, foreignKeys } = decree
      // The spread stands last: V8 takes microseconds for each property behind one.
      return { name, clusterId, foreignKeys, client, deadline, given, readOnly, viaFollower, ...this.#components }
    }
    if (operation.op === 'interact') return this.#transactions.answer(here(), operation, context.principal)
    const isMigration = operation.op === 'transaction' && operation.foreignKeys === false
    if (!readOnly && needsCheck(given, { isMigration, known: 0 })) {
      const failed = await this.#rehearsals.check(here(), { isMigration, known: 0 })
      if (isMigration && failed !== undefined)
        return transactionResult(here(), failed, operation.reportsFailure === true)
    }
    // A write that waits for a transaction must not take the turn that this one needs to end.
    const perform = (): Promise<unknown> => this.#inTurn(context, () => runOperation(here(), operation))
    return readOnly ? perform() : this.#writeLocks.during(name, deadline, perform)
  }

  /** Reads the file of a replica while its database sleeps; undefined where the database has to wake. */
  async readAsleep(
    { name, decree }: DatabaseRecord,
    context: DataContext,
  ): Promise<{ readonly result: unknown } | undefined> {
    const { sleepingFiles } = this.#node
    const { operation } = context.request
    if (operation.op === 'export') {
      const isAsleep = await sleepingFiles.use(name, 'proven', async () => true)
      return isAsleep === true ? { result: await beginExport(this.#node, context, { name, operation }) } : undefined
    }
    const { clusterId, foreignKeys } = decree
    const { deadline, given } = context
    const execution = { name, clusterId, foreignKeys, deadline, given, ...this.#components }
    return this.#inTurn(context, () => readAsleep(sleepingFiles, execution, operation))
  }

  /** Rolls open transactions back. */
  close(): void {
    this.#transactions.close()
  }

  async #inTurn<T>({ principal, deadline }: DataContext, work: () => Promise<T>): Promise<T> {
    const endTurn = await this.#turns.take(callerOf(principal), deadline)
    return work().finally(endTurn)
  }
}
