import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type Authenticator, createAuthenticator } from '@dbcluster/auth'
import type { CallerRequest } from '@dbcluster/coordinator'
import { type Copies, createCopies } from '@dbcluster/copies'
import { copiesProgram } from '@dbcluster/copies/test-program'
import {
  type AuditEntry,
  type ClientResponse,
  type DatabaseRecord,
  DbClusterError,
  decodeMessage,
  encodeMessage,
  isJsonMessage,
  type KeyRecord,
  LEVEL,
  type Operation,
  type Principal,
} from '@dbcluster/protocol'
import { FileReader, type PrivateView, ViewFailure } from '@dbcluster/reader'
import { readerProgram } from '@dbcluster/reader/test-program'
import { type DatabaseComponents, QueryGates } from '@dbcluster/replica'
import type { HostedReplica, RemovedReplica } from '@dbcluster/rqlite'
import { createSqlPlanner, type SqlPlannerInit } from '@dbcluster/sql'
import { type QueryComponents, QueryService } from '../../src/index.js'
import { nodeLeases } from '../../src/server/node-leases.js'
import { dialectOfNetwork } from '../../src/server/planner-of-network.js'
import { type LoggedLine, recordingLogger } from './logger.js'

export const HERE = 'nodeHere'
export const CREDENTIAL = 'a credential that nobody else may see'

const ADMISSION: QueryComponents['admission'] = {
  keyRatePerSecond: 10_000,
  keyConcurrency: 200,
  databaseRatePerSecond: 0,
  databaseConcurrency: 1_000,
  databasesPerApp: 10_000,
  importMaxBytes: 4 * 1024 ** 3,
}

/** A record of an established database with a replica on each of these nodes. */
export const recordOf = (name: string, peerIds: readonly string[] = [HERE]): DatabaseRecord => ({
  kind: 'database',
  name,
  decree: {
    generation: 1,
    ballot: { round: 1, proposer: HERE },
    clusterId: 'c'.repeat(32),
    replicationFactor: peerIds.length,
    foreignKeys: true,
    rqliteMajor: 8,
    replicas: peerIds.map((peerId) => ({
      peerId,
      raftId: raftIdOf(peerId),
      host: '127.0.0.1',
      httpPort: 5_001,
      raftPort: 7_001,
    })),
  },
  established: true,
  deleted: false,
  replicas: Object.fromEntries(
    peerIds.map((peerId) => [peerId, { value: { clusterId: 'c'.repeat(32), status: 'active' as const }, clock: {} }]),
  ),
  clock: {},
})

export const raftIdOf = (peerId: string): string => (peerId === HERE ? 'raft-here' : `raft-${peerId}`)

/** A forwarded request, as the other node gets it. */
export type Answer = (peerId: string, message: unknown, signal: AbortSignal | undefined) => unknown

export interface WorldInit {
  /** Nodes that answer nothing, and whether that is known. */
  readonly frozen?: Map<string, boolean>
  /** @default HERE */
  readonly peerId?: string
  readonly replicas?: Readonly<Record<string, HostedReplica>>
  /** @default a real one */
  readonly reader?: QueryComponents['reader']
  readonly records?: readonly DatabaseRecord[]
  /** Whether the replicas fail their verification. @default false */
  readonly isDamaged?: boolean
  /** In quarantine here. */
  readonly removed?: readonly RemovedReplica[]
  readonly principal?: Partial<Principal>
  readonly admission?: Partial<QueryComponents['admission']>
  readonly nowMs?: () => number
  readonly planner?: SqlPlannerInit
  readonly limits?: Partial<QueryComponents['limits']>
  /** Components instead of the doubles that do nothing. */
  readonly optional?: Partial<
    Pick<
      QueryComponents,
      | 'time'
      | 'usage'
      | 'maxSizeBytes'
      | 'keepsHistory'
      | 'backups'
      | 'reservationsFile'
      | 'jobsDirectory'
      | 'sync'
      | 'rawForms'
      | 'transfersDirectory'
    >
  >
  /** `alone`: each replica reports this node as its only voter, so a lease needs no other node. @default 'alone' */
  readonly leases?: 'alone' | 'withVoters'
  /** How far the node has come since its start. @default it has caught up */
  readonly progress?: Partial<Record<'admitted' | 'hasCaughtUp', boolean>>
  readonly requireLevel?: (level: number, feature: string) => void
  /** What other nodes answer; an error that it throws is the network's. @default nobody can be reached */
  readonly answer?: Answer
}

let reader: FileReader | undefined

/** One for all worlds of a test file: its processes end with this one. */
export const testReader = (): FileReader => {
  // With the usual budget, a first read on a busy machine may move to a reader process.
  reader ??= new FileReader({ program: readerProgram(), processesMax: 2, budgetMs: 100 })
  return reader
}

/** A view of a database that views cannot read. */
const UNSUPPORTED: PrivateView = {
  run: () => Promise.reject(new ViewFailure('unsupported', 'the test has switched views off')),
  reset: () => undefined,
  close: () => undefined,
}

/** That reader, whose views work only while `hasViews` says so. Without them, open transactions take their fallback. */
export const readerWithViews = (
  hasViews: () => boolean,
  over: Partial<QueryComponents['reader']> = {},
): QueryComponents['reader'] => ({
  read: (...job) => testReader().read(...job),
  readNow: (...job) => testReader().readNow(...job),
  readTogether: (...job) => testReader().readTogether(...job),
  rewrite: (...job) => testReader().rewrite(...job),
  schemaVersion: (file) => testReader().schemaVersion(file),
  applicationId: (file) => testReader().applicationId(file),
  hiddenRows: (...job) => testReader().hiddenRows(...job),
  prepare: (file) => testReader().prepare(file),
  verify: (file) => testReader().verify(file),
  onDamage: (listener) => testReader().onDamage(listener),
  isDamaged: (file) => testReader().isDamaged(file),
  views: {
    open: (init) => (hasViews() ? testReader().views.open(init) : UNSUPPORTED),
    pendingCheckpoint: (path) => testReader().views.pendingCheckpoint(path),
    execute: (job, signal) => testReader().views.execute(job, signal),
    checkpoint: (path, isRequired, run) => testReader().views.checkpoint(path, isRequired, run),
  },
  ...over,
})

let copies: Copies | undefined

const testCopies = (): Copies => {
  copies ??= createCopies({ program: copiesProgram(), version: '0' })
  return copies
}

const LEASE_MEMORY = { periodMs: 1_000, startsAtMs: 0, storePeriod: () => undefined }

const ignore = (): void => undefined

const refuse = (): never => {
  throw new DbClusterError('INVALID_REQUEST', 'the test has no such component')
}

/** It inherits from the replica, because tests change their replicas later. */
const asOnlyVoter = (replica: HostedReplica, peerId: string): HostedReplica => {
  const voters = [{ id: `${peerId}.1`, address: '', voter: true }]
  const status: HostedReplica['client']['status'] = async (call) => ({ ...(await replica.client.status(call)), voters })
  return Object.create(replica, { client: { get: () => ({ ...replica.client, status }) } })
}

/** A node's query path among doubles of everything around it. */
export interface World {
  readonly service: QueryService
  readonly components: QueryComponents
  /** The components for the parts behind the service. */
  readonly node: QueryComponents & DatabaseComponents
  readonly records: Map<string, DatabaseRecord>
  readonly ensured: string[]
  readonly removed: string[]
  readonly lines: LoggedLine[]
  readonly audited: AuditEntry[]
  ask(operation: Operation, over?: Partial<AskOver>): Promise<ClientResponse>
  /** The result. @throws the error's body */
  result<T>(operation: Operation, over?: Partial<AskOver>): Promise<T>
}

interface AskOver {
  readonly timeoutMs: number
  readonly credential: string
  readonly signal: AbortSignal
  readonly hops: number
  /** What a node that passes the request on says of its caller. */
  readonly principal: Partial<Principal> | undefined
}

export const createWorld = (init: WorldInit = {}): World => {
  const records = new Map((init.records ?? []).map((record) => [record.name, record]))
  const { leases = 'alone', nowMs = Date.now } = init
  const keys = new Map<string, KeyRecord>()
  const audited: AuditEntry[] = []
  const [ensured, removed, lines]: [string[], string[], LoggedLine[]] = [[], [], []]
  const principal: Principal = { app: 'app', scope: 'admin', subject: 'test', ...init.principal }
  const usable = (name: string): DatabaseRecord | undefined => {
    const record = records.get(name)
    return record?.established === true && !record.deleted ? record : undefined
  }
  const authenticator: Authenticator = {
    ...createAuthenticator({}),
    validForMs: () => 0,
    expiryMs: () => 0,
    authenticate: async (credential) => {
      if (credential === CREDENTIAL) return principal
      throw new DbClusterError('UNAUTHENTICATED', 'the API key is not known here')
    },
  }
  const placed = [...records.values()].flatMap((record) => record.decree.replicas.map((replica) => replica.peerId))
  const replicas: QueryComponents['replicas'] = {
    get: (name) => {
      const replica = init.replicas?.[name]
      return replica && leases === 'alone' ? asOnlyVoter(replica, init.peerId ?? HERE) : replica
    },
    file: (name) => init.replicas?.[name]?.file ?? '',
    readFile: async (name, read) => read(init.replicas?.[name]?.file ?? '', new AbortController().signal),
    seeds: { bytes: async () => 0, progress: () => 0.5 },
    integrity: { copyAt: async () => undefined } as never,
    sleepers: { position: async () => ({ refused: 'notAsleep' }), knownPosition: () => undefined } as never,
    logs: {} as never,
    view: async () => undefined,
  }
  const answer = async (request: CallerRequest): Promise<object> => {
    switch (request.kind) {
      case 'ensure':
      case 'seed': {
        const record = (request.kind === 'ensure' ? usable(request.name) : undefined) ?? recordOf(request.name)
        if (request.kind === 'ensure') ensured.push(request.name)
        records.set(request.name, record)
        return { record, created: true }
      }
      case 'verify':
        return init.isDamaged ? { verdict: 'damaged', mayCopy: false } : { verdict: 'sound', mayCopy: true }
      case 'delete':
        removed.push(request.name)
        records.delete(request.name)
        return {}
      case 'putKey': {
        const { id, grant } = request
        const known = keys.get(id)
        const key: KeyRecord =
          grant === undefined
            ? { kind: 'key', id, ...known, revoked: true, clock: {} }
            : (known ?? { kind: 'key', id, grant, revoked: false, clock: {} })
        keys.set(id, key)
        return { key }
      }
      default:
        return { details: {} }
    }
  }
  const components: QueryComponents = {
    coordinator: {
      ask: answer as QueryComponents['coordinator']['ask'],
      database: usable,
      ownSleep: () => undefined,
      places: undefined,
      record: (name) => records.get(name),
      databases: (prefix, { after = '' } = {}) =>
        [...records.values()].filter(({ name }) => name > after && name.startsWith(prefix)),
      ownReplica: () => ({ awakeBecause: undefined, leaderless: false }),
      nodes: () => [],
      roster: undefined,
      admitted: true,
      key: (id) => keys.get(id),
      keys: () => [...keys.values()],
      level: LEVEL,
      requireLevel: init.requireLevel ?? (() => undefined),
      countDatabases: (app) => components.coordinator.databases(`${app}_`).length,
      records: () => [],
      hasCaughtUp: true,
      upgradeWait: undefined,
      admissionWait: { reason: 'no node of the network is connected', advice: 'check the peers' },
      ...{ certainStop: () => undefined, voteOnSleep: () => undefined },
      ...init.progress,
    },
    network: {
      peerId: init.peerId ?? HERE,
      notify: ignore,
      multiaddrs: () => [`/ip4/127.0.0.1/tcp/4001/p2p/${HERE}`],
      connectedPeers: () => [...new Set(placed)].filter((peerId) => peerId !== HERE),
      health: (peerId) => ({
        state: 'healthy',
        lastSeenAt: undefined,
        ...(init.frozen?.get(peerId) && { silent: true }),
      }),
      request: async (peerId, _protocol, payload, options) => {
        if (init.frozen?.has(peerId)) {
          init.frozen.set(peerId, true)
          options?.onSilent?.()
          throw new DbClusterError('TIMEOUT', 'it is frozen')
        }
        if (init.answer === undefined) throw new DbClusterError('NODE_UNREACHABLE', 'nobody is there')
        const request = isJsonMessage(payload) ? JSON.parse(String(payload)) : decodeMessage(payload)
        return encodeMessage(await init.answer(peerId, request, options?.signal as AbortSignal))
      },
    },
    replicas,
    sizes: { of: async () => 4_096 },
    reader: init.reader ?? testReader(),
    copies: testCopies(),
    removedReplicas: { list: async () => init.removed ?? [], verify: async () => true, isSound: async () => true },
    seedsDirectory: join(tmpdir(), `dbcluster-seeds-${process.pid}`),
    transfersDirectory: join(tmpdir(), `dbcluster-transfers-${process.pid}`),
    gates: new QueryGates(replicas),
    authenticator,
    planner: createSqlPlanner(init.planner),
    limits: { statementsMax: 10_000, resultRowsMax: 100_000, resultBytesMax: 16 * 1024 ** 2, ...init.limits },
    logger: recordingLogger(lines),
    nowMs,
    time: { nowMs, reachedMs: nowMs },
    admission: { ...ADMISSION, ...init.admission },
    // So the tests of all ways to write also show that notes change no result.
    keepsHistory: true,
    leaseMemory: LEASE_MEMORY,
    backups: undefined,
    hibernationTimeoutMs: undefined,
    jobsDirectory: undefined,
    logs: undefined,
    remains: { list: async () => [], present: async () => undefined, erase: async () => 0 },
    reservationsFile: undefined,
    sqliteVersion: undefined,
    rawForms: {} as never,
    countTraffic: ignore,
    sharedLog: { mode: 'off', countWake: ignore },
    isMachineBusy: () => false,
    sync: { maxBytes: 0, retentionMs: 0, count: ignore },
    maxSizeBytes: 0,
    inviter: { invite: refuse },
    monitor: new Proxy({} as never, { get: () => refuse }),
    usage: { count: ignore, countRequest: ignore },
    ...init.optional,
    audit: { record: (entry) => void audited.push(entry) },
  }
  const service = new QueryService(components)
  const ask = async (operation: Operation, over: Partial<AskOver> = {}): Promise<ClientResponse> => {
    const { timeoutMs = 60_000, credential = CREDENTIAL, signal = new AbortController().signal, hops = 0 } = over
    const request = { requestId: 'r1', timeoutMs, operation }
    const answer =
      hops === 0
        ? service.handleClient({ from: 'app', payload: encodeMessage({ ...request, credential }), signal })
        : service.handleForward({
            from: 'node',
            payload: encodeMessage({ principal: { ...principal, ...over.principal }, hops, request }),
            signal,
          })
    const { takesRaw: _, ...response } = decodeMessage(await answer) as ClientResponse & { takesRaw?: true }
    return response
  }
  const result = async <T>(operation: Operation, over?: Partial<AskOver>): Promise<T> => {
    const response = await ask(operation, over)
    if (response.ok) return response.result as T
    throw response.error
  }
  const node = { ...components, createLeases: nodeLeases(components), dialect: dialectOfNetwork(components) }
  return { service, components, node, records, ensured, removed, lines, audited, ask, result }
}
