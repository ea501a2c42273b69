import type { RowsResult } from '../encoding/json-rows.js'
import type { ErrorBody } from '../errors.js'
import type { SqlArgs } from '../values.js'
import type { Consistency } from './consistency.js'
import type { Count, Flag, OnDatabase, Peek, ShortText } from './fields.js'
import type { WatchResult } from './results/watch.js'

/** The operations that run statements. */
export interface SqlOperations {
  /** Runs one write statement. */
  execute: {
    traits: { scope: 'write'; leader: true; creates: true; narrow: true; http: 'POST /v1/database/exec' }
    input: OnDatabase & { statement: SentStatement; idempotencyKey?: IdempotencyKey }
    /** @irregular */
    output: WriteResult & Replayed
  }

  /** Runs one read statement. */
  query: {
    traits: {
      scope: 'read'
      leader: true
      creates: true
      repeatable: true
      narrow: true
      http: 'POST /v1/database/query'
    }
    input: OnDatabase & {
      statement: SentStatement
      /** How fresh the rows must be. A read is never less fresh. @default 'weak' */
      consistency?: Consistency
      /** The rows may come as `JsonRows`, for a caller that passes them on as JSON. @unlisted @form unsent */
      json?: JsonForm
      /** Between nodes: a position, or an empty text. The rows then come with their position. @unlisted @form unsent @option none */
      since?: ShortText
      peek?: Peek
    }
    /** With `json`, it may be `JsonRows`. `valuesOf` takes both. @irregular */
    output: RowsResult
  }

  /** Runs independent statements in order. A failed statement does not stop the others. */
  batch: {
    traits: ManyStatements & { narrow: true; http: 'POST /v1/database/batch' }
    input: OnDatabase & {
      /** @minItems 1 */
      statements: SentStatements
    }
    /** @irregular */
    output: { readonly results: readonly StatementResult[] }
  }

  /** Runs statements as one atomic transaction. */
  transaction: {
    traits: ManyStatements & { narrow: true; http: 'POST /v1/database/transaction' }
    input: OnDatabase & {
      /** @minItems 1 @form statementsOrAssertions */
      statements: SentStatements
      /** A failed statement does not fail the request. The result has the earlier results, and `failure`. @unlisted @form unsent */
      reportsFailure?: boolean
      /**
       * False: foreign keys are off, as the rebuild of a table needs it. No statement may then return rows.
       * @default true @form ifFalse
       */
      foreignKeys?: boolean
      idempotencyKey?: IdempotencyKey
    }
    /** With `failure`, nothing was applied. @irregular */
    output: { readonly results: readonly WriteResult[]; readonly failure?: ErrorBody } & Replayed
  }

  /**
   * Runs statements in a transaction that stays open across requests.
   * It stops at the first statement that fails, and undoes only that one.
   * SAVEPOINT, RELEASE and ROLLBACK TO are statements too.
   */
  interact: {
    traits: ManyStatements & { narrow: true; http: 'POST /v1/database/interact' }
    input: OnDatabase & {
      /** The name from the last response. Without it, a new transaction begins. */
      transaction?: TransactionName
      // Over libp2p, `false` in a later request announces an empty commit, as `commitInSteps` sends it.
      /** A new transaction keeps others from writing from the start, as BEGIN IMMEDIATE does. */
      immediate?: Flag
      /** Whether foreign keys count in a new transaction. @default true @unlisted */
      foreignKeys?: boolean
      statements: SentStatements
      /** What to do if no statement fails. @default the transaction stays open */
      end?: 'commit' | 'rollback'
    }
    /** @irregular */
    output: InteractResult
  }

  /**
   * Reports whether a transaction that you began with `interact` has committed. It changes nothing, and wakes no
   * database.
   */
  outcome: {
    traits: { scope: 'read'; repeatable: true; narrow: true; http: 'POST /v1/database/outcome' }
    input: OnDatabase & {
      /** Any name that the transaction has had. */
      transaction: TransactionName
    }
    output: OutcomeResult
  }

  /** Streams a query's result whenever the result changes. */
  watch: {
    traits: { scope: 'read'; repeatable: true; narrow: true; http: 'POST /v1/database/watch' }
    input: OnDatabase & {
      statement: SentStatement
      /** How fresh each result is. `none` counts as `weak`. @default 'weak' @form ifSet */
      consistency?: Consistency
      /**
       * A column whose values rise. The node binds `:after` to its last value, so each result has only new rows. The feed begins
       * after the argument `after`, or after 0.
       * @minLength 1 @maxLength 1_024
       */
      cursor?: string
      /**
       * The node responds when the result has another id than this; without an id, at once. HTTP has a header for it.
       * @minLength 1 @maxLength LIMITS.eventIdChars @unlisted @form unsent
       */
      lastEventId?: string
      /**
       * The response ends after its first result, or without one after this time at the latest.
       * @default 0 over libp2p, and no end over HTTP @maximum LIMITS.streamWaitMs @option none
       */
      waitMs?: Count
    }
    /** @irregular */
    output: WatchResult
  }
}

type ManyStatements = { scope: 'write'; readersToo: true; leader: true; creates: true; long: true }

/** @maxLength 64 */
type TransactionName = string

/**
 * Requests with this key are applied once within a day, so they can be repeated after any error.
 * @minLength 1 @maxLength LIMITS.idempotencyKeyChars @form key
 */
type IdempotencyKey = string

/** One statement; `args` are positional, or by name. */
export interface Statement {
  /** @maxLength LIMITS.sqlBytes */
  readonly sql: string
  readonly args?: SqlArgs
  /** In a transaction: a read whose first value must be true, or everything is rolled back. */
  readonly assert?: boolean
  /** Whether `types` and `reals` are wanted with the rows. @default false */
  readonly types?: boolean
}

// A JSON Schema has no bytes and bigints, so `checkSqlValue` checks the arguments later.
/** @form statement */
export type SentStatement = Omit<Statement, 'args'> & { readonly args?: unknown[] | Record<string, unknown> }

/** @http queries @form statements */
type SentStatements = SentStatement[]

/** Whether rows are wanted as arrays alone, or as objects too. */
export type JsonForm = 'arrays' | 'arraysAndObjects'

/** Result of a write. `rowsAffected` is 0 for DDL; `lastInsertId` is 0 unless this statement inserted. */
export interface WriteResult extends Partial<RowsResult> {
  readonly rowsAffected: number
  readonly lastInsertId: number | bigint
  /** Only with `types`: the statement has certainly inserted the rowid 0. */
  readonly insertedZero?: true
}

/** Part of the result of a write with an idempotency key. */
export interface Replayed {
  /** An earlier request with this key has applied the write, and these are its counts. */
  readonly replayed?: true
}

/** The result of one statement of a batch. */
export type StatementResult = WriteResult | { readonly error: ErrorBody }

/** What a request of an open transaction did. */
export interface InteractResult {
  /** Its name in the next request, another one each time. Absent: it has ended. */
  readonly transaction?: string
  /** Of the statements that succeeded. */
  readonly results: readonly WriteResult[]
  /** Why the next one failed, or the commit if there is no next one. */
  readonly failure?: ErrorBody
}

/** What has become of an open transaction. */
export interface OutcomeResult {
  /** `open`: no commit has arrived, but one may be on its way. `unknown`: only the data can show it. */
  readonly outcome: 'open' | 'committed' | 'rolled_back' | 'unknown'
}
