import type { Consistency, DbClusterError } from '@dbcluster/protocol'
import type { RqliteCapabilities } from '../binary/capabilities.js'
import { isNothingToSnapshot } from '../internals/error-texts.js'
import type { RaftView } from '../internals/raft-view.js'
import { raftViewOf, statementsBegunOf } from '../internals/raft-view.js'
import { basicAuthorization, type ReplicaCredential } from '../security/replica-credential.js'
import { decodeReply } from './decode-results.js'
import { encodeStatements } from './encode-statements.js'
import { createHttpChannel, type HttpRequest, type Purpose } from './http-channel.js'
import { separateFaults } from './ordinary-errors.js'
import { requestError, unknownOutcome } from './request-error.js'
import { refuseIfSealed } from './seal.js'
import type {
  CallOptions,
  ExecuteOptions,
  QueryOptions,
  QueryReply,
  RqliteResult,
  RqliteStatement,
  SnapshotOptions,
} from './types.js'
import { complete, WriteRequest } from './write-request.js'

export interface RqliteClientInit {
  /** On 127.0.0.1. */
  readonly httpPort: number
  /**
   * The replica that is expected on that port. `status` fails if another one answers: replicas of one database have the same
   * credential, and may share a machine. @default any
   */
  readonly raftId?: string
  readonly capabilities: RqliteCapabilities
  /** @default none: the rqlited asks for none */
  readonly credential?: ReplicaCredential
  /** Most requests at once; further ones wait. @default 32 */
  readonly connections?: number
  /** Largest reply that is read; a blob's byte takes up to four. @default 64 MiB */
  readonly responseMaxBytes?: number
  /** Time limit of a call that names none. @default 30_000 */
  readonly timeoutMs?: number
  /**
   * Where the replica keeps its files. An error with the text of a bad disk counts as an ordinary one only while there is free space.
   * @default none: each such error is a fault
   */
  readonly directory?: string
  /** Called for writes that failed on this replica, and may have succeeded on the others. @default nobody */
  readonly onFault?: (error: DbClusterError) => void
  /** Called when a write fails because an import has sealed the database. A seal is pending, or final. @default nobody */
  readonly onSealed?: (isPending: boolean) => void
  /** Called for each HTTP request. */
  readonly onRequest?: ((purpose: Purpose) => void) | undefined
}

/**
 * Speaks to one rqlited. Nothing is forwarded by rqlite unless asked to ({@link CallOptions.forward}): what needs the
 * leader and reaches a follower fails with `NOT_LEADER`, applied nowhere; except {@link RqliteClient.readThroughRaft}.
 * Nothing is retried.
 * Every error's `details.outcome` says what is certain ({@link Outcome}).
 */
export interface RqliteClient {
  /** Reads. A statement that writes fails alone, with `SQL_NOT_A_READ`. */
  query(statements: readonly RqliteStatement[], options?: QueryOptions): Promise<QueryReply>
  /** Writes, as one Raft entry. */
  execute(statements: readonly RqliteStatement[], options?: ExecuteOptions): Promise<readonly RqliteResult[]>
  /** What this rqlited knows about Raft; asks no other node. */
  status(options?: CallOptions): Promise<RaftView>
  /** How many statements of writes this process has begun to apply. Unlike `status`, it answers while a write runs. */
  statementsBegun?(options?: CallOptions): Promise<number>
  /** Whether the store is open and a leader known; the log may not be applied yet. */
  knowsLeader(options?: CallOptions): Promise<boolean>
  /** Whether `/readyz` is content: store open, a leader known, and all that was committed when it was asked applied. */
  ready(options?: CallOptions): Promise<boolean>
  /**
   * One read through the Raft log, which proves a working majority. A follower passes it on to the leader unless `forward`
   * is false: then it also proves that this rqlited leads, and has applied all that was acknowledged before.
   */
  readThroughRaft(options?: CallOptions): Promise<void>
  /** Takes a snapshot of this replica; nothing new to take counts as done. */
  snapshot(options?: SnapshotOptions): Promise<void>
  /** Removes a member through the leader. An unknown id counts as removed. */
  remove(raftId: string, options?: CallOptions): Promise<void>
  close(): Promise<void>
}

export const createRqliteClient = (init: RqliteClientInit): RqliteClient => {
  const { capabilities } = init
  const channelInit = {
    httpPort: init.httpPort,
    authorization: init.credential === undefined ? undefined : basicAuthorization(init.credential),
    connections: init.connections ?? 32,
    responseMaxBytes: init.responseMaxBytes ?? 64 * 1024 * 1024,
    timeoutMs: init.timeoutMs ?? 30_000,
    onRequest: init.onRequest,
  }
  const channel = createHttpChannel(channelInit)

  /** @throws DbClusterError when the status isn't 200 */
  const ask = async (request: HttpRequest, options?: CallOptions): Promise<string> => {
    const { status, text } = await channel.send(request, options)
    if (status === 200 || status === 204) return text
    throw requestError(request, status, text)
  }

  const askResults = async (
    request: HttpRequest,
    options?: CallOptions,
    added = 0,
  ): Promise<readonly RqliteResult[]> => {
    const { results, error } = decodeReply(await ask(request, options), added)
    if (error !== undefined) throw requestError(request, 200, error)
    return results
  }

  const isContent = async (path: string, options?: CallOptions): Promise<boolean> =>
    (await channel.send({ what: 'readiness', writes: false, method: 'GET', path }, options)).status === 200

  const query: RqliteClient['query'] = async (statements, options = {}) => {
    if (statements.length === 0) return { results: [], consistency: options.level ?? 'weak' }
    const consistency = consistencyFor(capabilities, options.level ?? 'weak')
    const path = `/db/query?level=${consistency}&${AS_WRITTEN}${redirectUnless(options.forward)}&retries=0`
    const body = encodeStatements(statements)
    const results = await askResults({ what: 'query', writes: false, method: 'POST', path, body }, options)
    return { results: complete(results, statements.length), consistency }
  }

  /** Reads from the replica that has just run a write with these options. */
  const readAfter =
    ({ forward = false }: CallOptions) =>
    async (sql: string): Promise<RqliteResult['rows']> => {
      const options = { forward, level: forward ? 'weak' : 'none', timeoutMs: READ_AFTER_LIMIT_MS } as const
      const [result] = (await query([{ sql }], options)).results
      if (result?.error !== undefined) throw result.error
      return result?.rows ?? []
    }

  return {
    async query(statements, options = {}) {
      const reply = await query(statements, options)
      if (options.forward === true || !reply.results.some(({ error }) => error?.code === 'SQLITE_CORRUPT')) return reply
      const evidence = { statements, read: readAfter(options), directory: init.directory }
      const { results, fault } = await separateFaults(reply.results, evidence)
      if (fault !== undefined) init.onFault?.(fault)
      return { ...reply, results }
    },
    async execute(statements, options = {}) {
      if (statements.length === 0) return []
      const write = new WriteRequest(statements, options)
      const endpoint = write.returnsRows ? '/db/request' : '/db/execute'
      // rqlited needs its parser only to find RETURNING. Early versions of 8 would parse each statement for that.
      const parse = statements.some(({ sql }) => /returning/i.test(sql)) ? '' : '&noparse'
      const path = `${endpoint}?${AS_WRITTEN}${parse}${redirectUnless(options.forward)}&retries=0&timings${write.transaction ? '&transaction' : ''}`
      const request = { method: 'POST', path, body: encodeStatements(write.statements), ...WriteRequest.KIND } as const
      const reported = await askResults(request, options, write.added)
      const evidence = { statements, read: readAfter(options), directory: init.directory }
      const { results: all, fault } = await separateFaults(reported, evidence)
      if (fault !== undefined) init.onFault?.(fault)
      await refuseIfSealed(all, evidence.read, init.onSealed)
      // The other replicas may have had the lock.
      if (all.length <= write.added && fault !== undefined) throw unknownOutcome(request, fault.message)
      return write.ownResults(all)
    },
    async status(options) {
      const path = '/status?key=store'
      const text = await ask({ what: `GET ${path}`, writes: false, method: 'GET', path }, options)
      return raftViewOf(JSON.parse(text), init.raftId)
    },
    async statementsBegun(options) {
      // Requests that wait for a write may hold all shared connections.
      const own = createHttpChannel(channelInit)
      const request = { what: 'counters', writes: false, method: 'GET', path: '/debug/vars?key=db' } as const
      const { status, text } = await own.send(request, options).finally(() => own.close())
      if (status !== 200) throw requestError(request, status, text)
      return statementsBegunOf(JSON.parse(text))
    },
    knowsLeader: (options) => isContent('/readyz?timeout=2s', options),
    ready: (options) => isContent('/readyz?sync&timeout=2s', options),
    async readThroughRaft(options) {
      const path = `/db/query?level=strong&retries=0${redirectUnless(options?.forward !== false)}`
      const body = '["SELECT 1"]'
      const results = await askResults(
        { what: 'read through Raft', writes: false, method: 'POST', path, body },
        options,
      )
      const error = results[0]?.error
      if (error !== undefined) throw error
    },
    async snapshot(options) {
      const { trailingEntries } = options ?? {}
      const path = trailingEntries === undefined ? '/snapshot' : `/snapshot?trailing_logs=${trailingEntries}`
      const request = { what: 'snapshot', writes: false, method: 'POST', path } as const
      const { status, text } = await channel.send(request, options)
      if (status === 200 || status === 204 || isNothingToSnapshot(text)) return
      throw requestError(request, status, text)
    },
    async remove(raftId, options) {
      const body = JSON.stringify({ id: raftId })
      await ask(
        {
          what: `remove ${raftId}`,
          writes: true,
          method: 'DELETE',
          path: `/remove?retries=0${redirectUnless(options?.forward)}`,
          body,
        },
        options,
      )
    },
    close: () => channel.close(),
  }
}

/**
 * Blobs as arrays of bytes; and statements as they were sent. rqlite would parse each one to substitute values for
 * random() and, in newer versions, of times, and send its own rendering of the text on: ours are free of both already, and a
 * text that only looks like a call stays what it is. Older binaries pass over what they don't know.
 */
const AS_WRITTEN = 'blob_array&norwrandom&norwtime'

/** For each read that looks for the cause of an error. */
const READ_AFTER_LIMIT_MS = 5_000

const redirectUnless = (forward: boolean | undefined): string => (forward === true ? '' : '&redirect')

/** Older binaries take `linearizable` for `weak` and say nothing; `strong` is the next consistency that keeps the promise. */
const consistencyFor = (capabilities: RqliteCapabilities, level: Consistency): Consistency =>
  level === 'linearizable' && !capabilities.linearizable ? 'strong' : level
