import type {
  Count,
  DatabaseName,
  ExpiryMs,
  FirstLabels,
  Flag,
  OnDatabase,
  Position,
  RandomId,
  ShortText,
  TimeMs,
  Wake,
} from './fields.js'
import type { JobInput } from './jobs.js'
import type { HistoryPage, HistoryPosition } from './results/history.js'
import type { TransferStatus } from './results/transfer.js'

/** The operations on the history of a database, and on branches. */
export interface HistoryOperations {
  /** Lists the writes of an existing or deleted database, newest first. The response contains one page. */
  history: {
    traits: { scope: 'admin'; repeatable: true; http: 'GET /v1/history/{database}' }
    input: OnDatabase & HistoryRequest
    output: HistoryPage
  }

  /** Starts a job that backs up a database, and then deletes its earlier states, in the backup store and on the nodes. */
  purgeHistory: {
    traits: {
      scope: 'admin'
      repeatable: true
      changes: true
      audit: 'purgeHistory'
      http: 'DELETE /v1/history/{database}'
    }
    input: JobInput
    output: TransferStatus
  }

  /** Between nodes: deletes the node's files of the generations that a purge has covered. */
  finishPurge: {
    traits: { scope: 'admin'; repeatable: true; level: 7 }
    input: OnDatabase & {
      /** The last one. @minimum 0 @maximum Number.MAX_SAFE_INTEGER */
      generation: number
    }
    output: object
  }

  /** Between nodes: stores the last writes of a database now. */
  shipHistory: {
    traits: { scope: 'admin'; repeatable: true }
    input: OnDatabase & {
      /** Chooses a replica in the node's quarantine. @minimum 1 @maximum Number.MAX_SAFE_INTEGER */
      generation?: number
    }
    /** The store has the history up to here. */
    output: HistoryPosition
  }

  /** Starts a job that copies a database's current or past state into a new database. */
  branch: {
    traits: { scope: 'read'; http: 'POST /v1/transfers/branch' }
    input: JobInput &
      Moment & {
        /** The name of the branch. */
        as: DatabaseName
        /** When the nodes delete the branch. */
        expiresAtMs?: ExpiryMs
        /** Its labels from its first moment, beside `branch_of`. They take the scope `admin`. */
        labels?: FirstLabels
        wake?: Wake
      }
    output: TransferStatus
  }

  /** Starts a job that overwrites one database (field `as`) with a copy of another (field `database`). */
  promote: {
    traits: { scope: 'admin'; http: 'POST /v1/transfers/promote' }
    input: JobInput & {
      /** The database that is replaced. */
      as: DatabaseName
      /** Replaces it even if it may have writes that the copy lacks. @default false @level 7 @form ifTrue */
      force?: boolean
    }
    output: TransferStatus
  }

  /** Between nodes: a job stops the writes to the database that it replaces. */
  fence: {
    traits: { scope: 'admin'; repeatable: true; level: 7 }
    input: OnDatabase & {
      job: RandomId
      clusterId: RandomId
      step: 'hold' | 'close' | 'recall' | 'release'
      /** Of `close`: the proposed generation. @minimum 1 @maximum Number.MAX_SAFE_INTEGER */
      successor?: number
      /** Of `close`: the nodes that may not know of it. @maxItems LIMITS.replicationFactor */
      away?: readonly ShortText[]
    }
    output: object
  }
}

/** A past state of a database. It has one of the two fields, or none. */
export interface Moment {
  /**
   * What the database held at this time.
   * @default a branch: the present. A restore: the latest state, but it cannot replace a working database with itself
   * @http at @guess time timestamp date moment when until before
   */
  readonly atMs?: TimeMs
  /** In place of a time: the state just before the write at this position, such as `1.0.5812`. @form before @guess position */
  readonly before?: Position
}

/** Selects writes from a history. */
export interface HistoryRequest {
  /** @http since @guess from */
  readonly sinceMs?: TimeMs
  /** @http until @guess to */
  readonly untilMs?: TimeMs
  /**
   * Only statements that show this text. The search ignores case, spacing and the quotes around names.
   * @guess search
   */
  readonly match?: ShortText
  /** Only writes that are known to have changed at least this many rows. */
  readonly minRows?: Count
  /** Whether literals and arguments are shown. */
  readonly values?: Flag
  /**
   * The page size. A page can be longer, because writes with the same position stay together.
   * @default 100 @minimum 1 @maximum LIMITS.historyPage
   */
  readonly limit?: number
  /** `cursor` of the page before. */
  readonly cursor?: Position
  /** Only writes after this position, for a caller that follows the history. @guess follow */
  readonly after?: Position
}
