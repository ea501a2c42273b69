import { type DatabaseRecord, DbClusterError } from '@dbcluster/protocol'
import { callerOf } from './admission/admission.js'
import { FairTurns } from './admission/fair-turns.js'
import type { DataAsk, QueryNode } from './components.js'
import { Transactions } from './interactive/transactions.js'
import { WriteGates } from './interactive/write-gates.js'
import { runOperation } from './operations.js'
import { readAsleep } from './reads/read-asleep.js'
import type { Run, RunComponents } from './run.js'
import { beginExport } from './transfers/begin-export.js'
import { GroupCommit } from './writes/group-commit.js'
import { KnownSchemas } from './writes/known-schemas.js'
import { needsCheck, Rehearsals } from './writes/rehearse.js'
import { transactionResult } from './writes/run-writes.js'

/** Runs operations on the replicas of this node. */
export class LocalOperations {
  readonly #node: Omit<QueryNode, 'router'>
  readonly #components: RunComponents
  readonly #writeGates = new WriteGates()
  readonly #turns = new FairTurns(() => performance.now())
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
    this.#transactions = new Transactions({ gates, writeGates: this.#writeGates, rehearsals: this.#rehearsals })
  }

  /**
   * Runs an operation on a replica whose rqlited runs.
   * @param throughFollower the leader's node is gone but not its rqlited: our follower passes on what needs it
   * @throws DbClusterError what SQLite and rqlited answer
   */
  async run({ name, decree }: DatabaseRecord, ask: DataAsk, throughFollower: boolean): Promise<unknown> {
    const { sessions } = this.#node
    const { deadline, given, readOnly } = ask
    const { operation } = ask.request
    if (operation.op === 'export') {
      if (throughFollower)
        throw new DbClusterError(
          'NO_LEADER',
          `the node of the leader of ${name} cannot be reached, and only it can export`,
        )
      return sessions.readProven(name, deadline, () => beginExport(this.#node, ask, { name, operation }))
    }
    const here = (): Run => {
      const { client } = sessions.replica(name)
      const { clusterId, foreignKeys } = decree
      // The spread stands last: V8 takes microseconds for each property behind one.
      return { name, clusterId, foreignKeys, client, deadline, given, readOnly, throughFollower, ...this.#components }
    }
    if (operation.op === 'interact') return this.#transactions.answer(here(), operation, ask.principal)
    const isMigration = operation.op === 'transaction' && operation.foreignKeys === false
    if (!readOnly && needsCheck(given, { isMigration, known: 0 })) {
      const failed = await this.#rehearsals.check(here(), { isMigration, known: 0 })
      if (isMigration && failed !== undefined)
        return transactionResult(here(), failed, operation.reportsFailure === true)
    }
    // A write that waits for a transaction must not take the turn that this one needs to end.
    const perform = (): Promise<unknown> => this.#inTurn(ask, () => runOperation(here(), operation))
    return readOnly ? perform() : this.#writeGates.during(name, deadline, perform)
  }

  /** Reads the file of a replica while its database sleeps; undefined where the database has to wake. */
  async readAsleep({ name, decree }: DatabaseRecord, ask: DataAsk): Promise<{ readonly result: unknown } | undefined> {
    const { sleepingFiles } = this.#node
    const { operation } = ask.request
    if (operation.op === 'export') {
      const isAsleep = await sleepingFiles.use(name, 'proven', async () => true)
      return isAsleep === true ? { result: await beginExport(this.#node, ask, { name, operation }) } : undefined
    }
    const { clusterId, foreignKeys } = decree
    const { deadline, given } = ask
    const run = { name, clusterId, foreignKeys, deadline, given, ...this.#components }
    return this.#inTurn(ask, () => readAsleep(sleepingFiles, run, operation))
  }

  /** Rolls open transactions back. */
  close(): void {
    this.#transactions.close()
  }

  async #inTurn<T>({ principal, deadline }: DataAsk, work: () => Promise<T>): Promise<T> {
    const endTurn = await this.#turns.take(callerOf(principal), deadline)
    return work().finally(endTurn)
  }
}
