import type { SettingsChange, SettingsResult } from '../settings/settings-forms.js'
import type { DatabaseName, ExpiryMs, FirstLabels, Flag, OnDatabase, RandomId, ShortText, Wake } from './fields.js'
import type { JobInput } from './jobs.js'
import type { KeyHash, KeyInfo, KeyName, Scope } from './keys.js'
import type { DatabaseStatusResult } from './results/database-status.js'
import type { ErasurePreview } from './results/erasure.js'
import type { ListRequest, Paged } from './results/lists.js'
import type { MoveStatus } from './results/placement-status.js'
import type { TransferStatus } from './results/transfer.js'

/** The operations on a database as a whole. */
export interface DatabaseOperations {
  /** Creates a database if it does not exist yet, unless it was erased. */
  open: {
    traits: {
      scope: 'read'
      creates: true
      repeatable: true
      changes: true
      narrow: true
      http: 'POST /v1/database/open'
    }
    input: OnDatabase
    /** @irregular */
    output: { readonly created: boolean; readonly clusterId: string }
  }

  /** Creates a database atomically, with optional template, labels and settings. A retry needs the same `owner` or `call`. */
  create: {
    traits: {
      scope: 'write'
      creates: true
      repeatable: true
      changes: true
      long: true
      http: 'POST /v1/database/create'
    }
    input: OnDatabase &
      SignUp & {
        /** The same in all retries of one call. A retry of the request that made the database then has `created: true`. @option none */
        call?: RandomId
        /** An API key that ends with the database. @option none */
        key?: FirstKey
        wake?: Wake
      }
    output: CreateResult
  }

  /** Lists the names of this app's databases. */
  list: {
    traits: { scope: 'read'; repeatable: true; http: 'GET /v1/database/list' }
    input: ListRequest
    output: { readonly databases: readonly string[] } & Paged
  }

  /** Shows the location and state of a database's replicas. */
  status: {
    traits: { scope: 'read'; repeatable: true; http: 'GET /v1/database/status' }
    input: OnDatabase
    output: DatabaseStatusResult
  }

  /** Gives the addresses of the replicas, the leader first, so that a client can go there directly. A narrow token gets only their peer ids. */
  locate: {
    traits: { scope: 'read'; repeatable: true; narrow: true }
    input: OnDatabase
    output: {
      readonly replicas: readonly { readonly peerId: string; readonly multiaddrs: readonly string[] }[]
      /** From the leader to other nodes: how far it has applied the log. That covers all writes acknowledged before the request. */
      readonly applied?: { readonly clusterId: string; readonly recovery: number; readonly index: number }
    }
  }

  /** Puts a database to sleep. */
  hibernate: {
    traits: { scope: 'write'; repeatable: true; audit: 'hibernateDatabase'; http: 'POST /v1/database/hibernate' }
    input: OnDatabase
    output: DatabaseStatusResult
  }

  /** Wakes a database, so that its next query need not wait. */
  wake: {
    traits: { scope: 'read'; repeatable: true; audit: 'wakeDatabase'; http: 'POST /v1/database/wake' }
    input: OnDatabase
    output: DatabaseStatusResult
  }

  /** Shows the settings of a database. It does not wake the database. */
  settings: {
    traits: { scope: 'read'; repeatable: true; http: 'GET /v1/database/settings' }
    input: OnDatabase
    output: SettingsResult
  }

  /** Changes the given settings. A null value unsets a setting. It does not wake the database. */
  changeSettings: {
    traits: {
      scope: 'admin'
      repeatable: true
      changes: true
      audit: 'changeSettings'
      http: 'POST /v1/database/settings'
    }
    input: OnDatabase & SettingsChange
    output: SettingsResult
  }

  /** Changes how many replicas a database has. */
  setReplication: {
    traits: { scope: 'admin'; audit: 'setReplication' }
    input: OnDatabase & {
      /** @minimum 1 @maximum LIMITS.replicationFactor */
      replicationFactor: number
    }
    output: { readonly database: string; readonly replication_factor: number }
  }

  /** Starts moving one replica to another node. */
  moveReplica: {
    traits: { scope: 'operator'; audit: 'moveReplica'; http: 'POST /v1/database/move' }
    input: OnDatabase & MoveRequest
    output: MoveStatus
  }

  /** Shows what is left of a database that has lost its majority. */
  recover: {
    traits: { scope: 'admin'; long: true; audit: 'recoverDatabase' }
    input: OnDatabase & {
      /** With its name here, the database goes on from the best replica. */
      confirm?: ShortText
    }
    output: RecoveryResult
  }

  /** Deletes a database with all its rows, on every node. */
  delete: {
    traits: { scope: 'admin'; audit: 'deleteDatabase'; http: 'DELETE /v1/database/{name}' }
    input: {
      /** @http name */
      database: DatabaseName
    }
    output: DeleteResult
  }

  /**
   * Starts a job that erases an existing or deleted database, including its backups and history of writes. The job
   * also deletes quarantined replicas, and removes the database's name from API keys.
   */
  erase: {
    traits: { scope: 'admin'; audit: 'eraseDatabase'; http: 'POST /v1/transfers/erase' }
    input: JobInput & {
      /** Also erases its branches and restored copies, and theirs. @guess copies */
      withCopies?: Flag
    }
    output: TransferStatus
  }

  /** Lists the copies that an erasure with copies would take or leave. */
  previewErasure: {
    traits: { scope: 'admin'; repeatable: true; http: 'GET /v1/database/copies' }
    input: OnDatabase
    output: ErasurePreview
  }
}

/** What a database has from its first moment. A repeated sign-up must have the same. */
export interface SignUp {
  /** The template: a database whose present rows the new one begins with. @default it is empty @guess template */
  readonly from?: DatabaseName
  readonly labels?: FirstLabels
  /** They take the scope `admin`. @option none */
  readonly settings?: Omit<SettingsChange, 'labels'>
  /**
   * Whose sign-up this is, such as the id of a user. Only a call with the same owner can repeat it. The nodes store only a hash.
   * @minLength 1 @maxLength LIMITS.ownerChars
   */
  readonly owner?: string
}

interface FirstKey {
  readonly hash: KeyHash
  /** @default 'write' */
  readonly scope?: Scope
  readonly name?: KeyName
  readonly expiresAtMs?: ExpiryMs
}

/** The outcome of a sign-up. */
export interface CreateResult {
  readonly database: string
  /** False: an earlier call with the same `owner` and arguments has made it, and this one has left it as it is. */
  readonly created: boolean
  /** The key that was asked for. */
  readonly key?: KeyInfo
}

/** Moves one replica of a database; for operators. */
export interface MoveRequest {
  /** The name or peer id of the node that gets the replica. */
  readonly to: NodeName
  /** The node that gives it up. @default the node in the most crowded zone, or the fullest */
  readonly from?: NodeName
}

/** @minLength 1 @maxLength 128 @examples ['db4'] */
type NodeName = string

/** What is left of a database without a majority, the best first, and what was done about it. */
export interface RecoveryResult {
  readonly database: string
  readonly survivors: readonly {
    readonly peer_id: string
    /** Last entry of its Raft log: what only those beyond it had may be lost. */
    readonly last_index: number
    readonly last_term: number
    /** Why it cannot be taken. */
    readonly unusable?: string
  }[]
  /** Nodes with a replica that did not answer. */
  readonly missing: readonly string[]
  /** Peer id of the one to go on from; null when none can be taken. */
  readonly chosen: string | null
  readonly recovered: boolean
}

/** The result of a deletion. */
export interface DeleteResult {
  readonly deleted: true
  /** The valid keys whose lists have the name. They can open the next database of this name. Absent: there are none. */
  readonly keys?: readonly Pick<KeyInfo, 'id' | 'name'>[]
}
