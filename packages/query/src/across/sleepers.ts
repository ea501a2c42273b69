import { setTimeout as pause } from 'node:timers/promises'
import { Deadline, memoized } from '@dbcluster/base'
import { settingsOf } from '@dbcluster/metadata'
import {
  type CancelSignal,
  createChecker,
  type DatabaseRecord,
  decodeMessage,
  encodeMessage,
  type Logger,
  SLEEPERS_PROTOCOL,
  SleeperRequestSchema,
  type SleeperShare,
  toDbClusterError,
  toErrorBody,
} from '@dbcluster/protocol'
import {
  checkStatements,
  type DatabaseComponents,
  damageError,
  holdersOf,
  type LocalDatabases,
  type ReadRequest,
  type Sleeper,
  StoppedFiles,
  withIntegerArguments,
} from '@dbcluster/replica'
import { plannerWithoutForeignKeys } from '@dbcluster/sql'
import { inOrder } from './in-order.js'
import { bytesOf, needsOwnTurn, type Outcome, timedOut } from './outcome.js'

/** Enough reads to fill a batch for each of two reader processes. */
const LANES = 32
/** While other requests need the processors, a node reads one file at a time, and pauses after each. */
const YIELDING = { quietMs: 1_000, pauseFactor: 2, pauseMaxMs: 20 } as const
/** The longest wait for a request that reads no file. */
const ANSWER_WITHIN_MS = 1_000

/** What a node has found of one database. `true`: it is still at the caller's position. `false`: it needs an ordinary read. */
export type Found = Outcome | boolean

/** Reads many sleeping databases, each from a file of the node that holds it. DESIGN.md has the whole way. */
export class Sleepers {
  readonly #node: DatabaseComponents & { readonly logger: Logger }
  readonly #files: StoppedFiles
  readonly #proofs: LocalDatabases['proofs']
  readonly #logs: LocalDatabases['logs']
  readonly #requests = createChecker(SleeperRequestSchema)

  constructor(node: DatabaseComponents & { readonly logger: Logger }, { sleepers, proofs, logs }: LocalDatabases) {
    this.#node = node
    this.#files = new StoppedFiles(node, sleepers)
    this.#proofs = proofs
    this.#logs = logs
  }

  /** This node, and the connected nodes that have not fallen silent. */
  heardNodes(): ReadonlySet<string> {
    const { network } = this.#node
    return new Set([network.peerId, ...network.connectedPeers().filter((one) => network.health(one).silent !== true)])
  }

  /** Whether this node serves other requests, and its machine has no spare time. Peeks do not count as such requests. */
  mustYield(): boolean {
    return this.#node.isMachineBusy() && this.#node.gates.quietMs() < YIELDING.quietMs
  }

  /** Lets a node read its share. @returns what it has found of the first databases. The others were beyond its budget */
  async readAt(peerId: string, share: SleeperShare, signal: AbortSignal): Promise<readonly Found[]> {
    if (peerId === this.#node.network.peerId) return this.#readHere(share, signal)
    const timeoutMs = 2 * ANSWER_WITHIN_MS + share.beginMs + share.timeoutMs
    const found = await this.#ask<Found[]>(peerId, share, { signal, timeoutMs })
    return found ?? share.names.map(() => false)
  }

  /** Whether a node has a record of each name that is not a tombstone. Undefined if it does not respond. */
  knownAt(peerId: string, names: readonly string[]): Promise<readonly boolean[] | undefined> {
    return this.#ask(peerId, { names }, { timeoutMs: ANSWER_WITHIN_MS })
  }

  /** Handles a request on `SLEEPERS_PROTOCOL`. Accept it from members only. @throws DbClusterError `INVALID_REQUEST` */
  async handle(incoming: { from: string; payload: Uint8Array; signal: CancelSignal }): Promise<Uint8Array> {
    const request = this.#requests.check(decodeMessage(incoming.payload))
    if ('since' in request) return encodeMessage(await this.#readHere(request, incoming.signal))
    if ('runs' in request) return encodeMessage(await this.#proofs.vote(incoming.from, request))
    return encodeMessage(request.names.map((name) => this.#node.coordinator.record(name)?.deleted === false))
  }

  async #readHere(share: SleeperShare, signal: CancelSignal): Promise<readonly Found[]> {
    const found: Found[] = share.names.map(() => false)
    const open: (Sleeper & { readonly at: number; readonly since: string })[] = []
    const lagging = this.#logs.isUsed ? await this.#applyDeltas(share.names) : undefined
    const heard = this.heardNodes()
    for (const [at, name] of share.names.entries()) {
      const [sleeper, since = ''] = [this.#sleeperOf(name, share.clusterIds[at]), share.since[at]]
      if (sleeper === undefined || lagging?.has(name)) continue
      // A node that is cut off hears of no wake, so it would skip a changed database for as long as that lasts.
      if (this.#files.isAt(sleeper, since) && hasMajority(sleeper.record, heard)) found[at] = true
      else open.push({ at, since, ...sleeper })
    }
    if (open.length === 0) return found

    const proofs = await Promise.all(open.map(({ record }) => this.#proofs.prove(record.name, 'position')))
    const proven = new Set(open.filter(({ stopped }, at) => stopped === proofs[at]))
    const deadline = new Deadline(share.beginMs + share.timeoutMs, signal)
    const requestFor = requestsOf(this.#node, share)
    const yields = share.yields || this.mustYield()
    const budget = { lanes: yields ? 1 : LANES, ms: share.beginMs, bytes: share.bytesMax }
    let [bytes, end] = [0, found.length]
    const count = await inOrder(open, budget, async (one, mayWait) => {
      if (!proven.has(one)) return 0
      const read = async (): Promise<Outcome | undefined> => {
        const answer = await this.#files.read(one, { since: one.since, request: requestFor(one.record), deadline })
        if (typeof answer !== 'string') return answer
        this.#node.logger.debug('A sleeping file was not read', { database: one.record.name, declined: answer })
        return undefined
      }
      const beganMs = performance.now()
      const outcome = await read().catch((error: unknown) => failureOf(error, share))
      if (yields) await pause(Math.min(YIELDING.pauseFactor * (performance.now() - beganMs), YIELDING.pauseMaxMs))
      if (needsOwnTurn(outcome, mayWait)) end = Math.min(end, one.at)
      const size = outcome === undefined ? 0 : bytesOf(outcome)
      // Reads that were in progress together must not outgrow a message.
      if (outcome !== undefined && bytes < 2 * share.bytesMax) found[one.at] = outcome
      bytes += size
      return size
    })
    signal.removeEventListener('abort', deadline.cancel)
    deadline.end()
    return found.slice(0, Math.min(end, open[count]?.at ?? end))
  }

  /** No record shows a delta, so the replicas that take some wait for their logs. @returns those that may still lack one */
  async #applyDeltas(names: readonly string[]): Promise<ReadonlySet<string>> {
    const bound = names.filter((name) => this.#logs.seemsBound(name))
    const current = await Promise.all(bound.map((name) => this.#logs.makeCurrent(name)))
    return new Set(bound.filter((_, at) => !current[at]))
  }

  /** The replica here, if it has stopped in the last run that this node has heard of. */
  #sleeperOf(name: string, clusterId: string | undefined): Sleeper | undefined {
    const { coordinator, network } = this.#node
    const [record, stopped] = [coordinator.database(name), coordinator.certainStop(name)]
    if (record === undefined || stopped === undefined || stopped.clusterId !== clusterId) return undefined
    return sleepingHolders(record).includes(network.peerId) ? { record, stopped } : undefined
  }

  /** @returns undefined after any failure, or when the node falls silent. The databases then get ordinary reads, which report their errors */
  #ask<T>(
    peerId: string,
    request: object,
    options: { signal?: AbortSignal; timeoutMs: number },
  ): Promise<T | undefined> {
    const { network } = this.#node
    if (!network.connectedPeers().includes(peerId)) return Promise.resolve(undefined)
    return new Promise((resolve) => {
      const giveUp = (): void => resolve(undefined)
      void network
        .request(peerId, SLEEPERS_PROTOCOL, encodeMessage(request), { onSilent: giveUp, ...options })
        .then((response) => resolve(decodeMessage(response) as T))
        .catch(giveUp)
    })
  }
}

const hasMajority = (record: DatabaseRecord, nodes: ReadonlySet<string>): boolean => {
  const holders = holdersOf(record)
  return holders.filter((peerId) => nodes.has(peerId)).length > holders.length / 2
}

/**
 * The nodes that have stopped in the last run that a record knows. None if the database is awake or damaged.
 * A feed visits the same records every second.
 */
export const sleepingHolders = memoized((record: DatabaseRecord): readonly string[] => {
  if (damageError(record) !== undefined) return []
  const states = holdersOf(record).flatMap((peerId) => {
    const state = record.replicas[peerId]?.value
    return state?.clusterId === record.decree.clusterId ? { peerId, run: state.run ?? 1, status: state.status } : []
  })
  const lastRun = Math.max(...states.map(({ run }) => run))
  const stopped = states.filter(({ run, status }) => run === lastRun && status === 'stopped')
  // A node that has died still reports its replica as awake. With the others asleep, no majority is left in that run.
  return stopped.length >= holdersOf(record).length / 2 ? stopped.map(({ peerId }) => peerId) : []
})

/** Any other failure, such as a large result, is left to an ordinary read with its higher limits. */
const failureOf = (thrown: unknown, { timeoutMs }: SleeperShare): Outcome | undefined => {
  const error = toDbClusterError(thrown)
  if (error.code === 'TIMEOUT') return timedOut(timeoutMs)
  return error.code === 'SQL_ERROR' ? { error: toErrorBody(error) } : undefined
}

/** Checks the statement once for each kind of database. */
const requestsOf = (
  node: Pick<DatabaseComponents, 'planner' | 'limits'>,
  { statement, bytesMax }: SleeperShare,
): ((record: DatabaseRecord) => ReadRequest | undefined) => {
  if (statement === undefined) return () => undefined
  const limits = { ...node.limits, resultBytesMax: Math.min(node.limits.resultBytesMax, bytesMax) }
  const given = { op: 'query', database: '', json: 'arrays', statement } as ReadRequest['operation']
  const requests = new Map<string, ReadRequest>()
  return (record) => {
    const [{ foreignKeys }, { integerArguments }] = [record.decree, settingsOf(record)]
    const kind = `${foreignKeys} ${integerArguments}`
    if (!requests.has(kind)) {
      const operation = integerArguments ? withIntegerArguments(given) : given
      const planner = foreignKeys ? node.planner : plannerWithoutForeignKeys(node.planner)
      requests.set(kind, { operation, limits, statements: checkStatements({ planner, limits }, operation).statements })
    }
    return requests.get(kind)
  }
}
