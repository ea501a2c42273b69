import type { Deadline } from '@dbcluster/base'
import type { DatabaseRecord, DataOperation, Principal } from '@dbcluster/protocol'
import type { ReadStatement } from '@dbcluster/reader'
import { type Dialect, plannerWithoutForeignKeys, VIEW_ENGINE } from '@dbcluster/sql'
import type { CheckedOperation } from './check-statements.js'
import type { DatabaseComponents } from './components.js'
import { USED_BYTES } from './entries/size-limit.js'
import { type Execution, withoutForeignKeys } from './execution.js'
import { notLeader, readFailure } from './failures.js'
import { callerOf, FairScheduler } from './fair-scheduler.js'
import type { RequestContext } from './forwarding/request-context.js'
import type { HeldLease } from './leases/read-lease.js'
import type { LocalDatabases } from './local-databases.js'
import { readForWrite } from './lookups/read-for-write.js'
import { readThroughRqlited } from './lookups/read-through-rqlited.js'
import { checkNarrowStatements } from './narrow-statements.js'
import { programOf } from './program.js'
import { consistencyOf, isReadOperation, type ReadOperation } from './reads/answer-read.js'
import { readLongWay } from './reads/long-way.js'
import { fileInUse, versionOfFile } from './reads/read.js'
import { sizeLimitOf } from './restrictions.js'
import { writeResult } from './results.js'
import { Transactions } from './transactions/transactions.js'
import { writeOnce } from './writes/write-once.js'

/** An operation on the rows or the schema of a database, with its checked statements. */
export interface DataRequest extends Pick<CheckedOperation, 'statements' | 'readOnly'> {
  readonly record: DatabaseRecord
  readonly operation: DataOperation
  readonly principal: Principal
  readonly deadline: Deadline
  /** The sender of the request, and how many times it has been forwarded. */
  readonly context: Pick<RequestContext, 'from' | 'hops' | 'declined'>
}

/** Runs the SQL operations of clients on the replicas of this node. */
export class Operations {
  readonly transactions: Transactions
  readonly #components: DatabaseComponents
  readonly #databases: LocalDatabases
  readonly #dialect: Dialect
  readonly #scheduler = new FairScheduler(() => performance.now())

  constructor(components: DatabaseComponents, databases: LocalDatabases, dialect: Dialect) {
    this.#components = components
    this.#databases = databases
    this.#dialect = dialect
    this.transactions = new Transactions({ gates: components.gates, viewDialect: dialect.forEngine(VIEW_ENGINE) })
  }

  /**
   * Answers a read from the file of a follower or of a sleeping replica.
   * @returns undefined if the leader's rqlited is needed
   * @throws DbClusterError if SQLite reports an error, or if the replica cannot be used
   */
  async readFile(request: DataRequest): Promise<unknown> {
    const { operation } = request
    if (!isReadOperation(operation)) return undefined
    return this.#databases.sleepers.withRetry(() => this.#read(request, operation))
  }

  /** Runs an operation on an awake replica. @throws DbClusterError if SQLite or rqlited reports an error */
  async run(request: DataRequest): Promise<unknown> {
    const { operation, readOnly, principal, context } = request
    const limitBytes = readOnly ? 0 : sizeLimitOf(this.#components, request.record)
    const unlimited = this.#execution(request)
    // After two hops, the sender is not the node that the client has reached.
    if (context.hops < 2) unlimited.database.running?.countLoad(1, context.hops === 0 ? undefined : context.from)
    const execution = limitBytes === 0 ? unlimited : await withSizeLimit(unlimited, request.record, limitBytes)
    const isRead = readOnly && isReadOperation(operation)
    if (principal.narrow !== undefined && !isRead)
      await checkNarrowStatements(ownReads(execution), request, principal.narrow)
    if (operation.op === 'interact') return this.transactions.answer(execution, operation, principal)
    if (!isRead) return write(execution, request)
    const result = await this.#read(request, operation, execution)
    if (result === undefined) throw notLeader(request.record.name)
    return result
  }

  /** Rolls back all open transactions. */
  close(): void {
    this.transactions.close()
  }

  /** Answers a read from the replica's SQLite file. If that is not possible and `fallback` is given, sends the read to rqlited instead. */
  async #read(request: DataRequest, operation: ReadOperation, fallback?: Execution): Promise<unknown> {
    const { record, statements, deadline, principal, context } = request
    const { reader, limits } = this.#components
    const lease = await this.#databases.get(record.name).lease(consistencyOf(operation), deadline)
    if (lease === undefined) return decline(context, 'lease')
    const position = operation.op === 'query' ? operation.since : undefined
    const done = await this.#scheduler.take(callerOf(principal), deadline)
    try {
      const answer = await readLongWay(reader, {
        operation,
        statements,
        limits,
        deadline,
        lease,
        narrow: principal.narrow,
        since:
          position === undefined ? undefined : { position, record, versionNow: () => this.#versionOf(record, lease) },
        fallback: fallback && ((reads) => readThroughRqlited(fallback, reads)),
      })
      return typeof answer === 'string' ? decline(context, answer) : answer.result
    } catch (error) {
      throw readFailure(error, deadline)
    } finally {
      done()
    }
  }

  #versionOf({ name, decree }: DatabaseRecord, { file, released }: HeldLease): number {
    const { reader, coordinator, replicas } = this.#components
    const { clusterId } = replicas.get(name) ?? coordinator.ownReplica(name).stopped ?? {}
    if (released.aborted || clusterId !== decree.clusterId) throw fileInUse('rqlited needs the file')
    return versionOfFile(reader, { ...file })
  }

  #execution({ record, statements, deadline, principal }: DataRequest): Execution {
    const { planner, limits, reader, transfersDirectory } = this.#components
    const { clusterId, seed, foreignKeys } = record.decree
    const database = this.#databases.get(record.name)
    database.requireTarget()
    const dialect = this.#dialect
    return {
      planner: foreignKeys ? planner : plannerWithoutForeignKeys(planner),
      dialect,
      limits,
      reader,
      transfersDirectory,
      database,
      clusterId,
      seed,
      caller: principal.subject,
      foreignKeys,
      deadline,
      timed: statements,
      takeSlot: () => this.#scheduler.take(callerOf(principal), deadline),
    }
  }
}

const ownReads = (execution: Execution) => (statement: ReadStatement) =>
  readForWrite(execution, statement).catch((error: unknown) => {
    throw readFailure(error, execution.deadline)
  })

const decline = (context: DataRequest['context'], reason: 'lease' | 'unreadable'): undefined => {
  context.declined = reason
}

const write = async (execution: Execution, { operation, statements, principal }: DataRequest): Promise<object> => {
  const program = programOf({ operation, statements, principal }, execution.database.time)
  const { outcomes, isReplayed } = await writeOnce(
    program.foreignKeys ? execution : withoutForeignKeys(execution),
    program,
  )
  const result = writeResult(operation, outcomes, execution.limits)
  return isReplayed ? { ...result, replayed: true } : result
}

const withSizeLimit = async (execution: Execution, record: DatabaseRecord, limitBytes: number): Promise<Execution> => {
  const readUsedBytes = async (): Promise<number> =>
    Number((await ownReads(execution)({ sql: USED_BYTES, params: [] })).rows[0]?.[0])
  return { sizeLimit: await execution.database.size.limitOf(record, limitBytes, readUsedBytes), ...execution }
}
