import { Deadline } from '@dbcluster/base'
import type { SleeperShare } from '@dbcluster/protocol'
import {
  type Consistency,
  type DatabaseRecord,
  DbClusterError,
  LIMITS,
  splitInternalName,
  toDbClusterError,
  toErrorBody,
} from '@dbcluster/protocol'
import { majorityGone, type RequestContext } from '@dbcluster/replica'
import type { AcrossComponents } from './components.js'
import { inOrder } from './in-order.js'
import { bytesOf, needsOwnTurn, type Outcome, timedOut } from './outcome.js'
import { type Found, sleepingHolders } from './sleepers.js'

/** After this much, a page takes no further database. */
const PAGE = { ms: 1_000, bytes: 4 * 1024 * 1024 } as const
/** Ordinary reads at a time. Each may have a result of the largest size. */
const LANES = 8
/** The time that the response needs after the last read. */
const MARGIN_MS = 100

/** One selected database. */
export interface Target {
  readonly record: DatabaseRecord
  /** The caller's position; empty if it has none. */
  readonly since: string
}

/** One request, on the node that the client has reached. */
export interface Serving {
  readonly node: AcrossComponents
  readonly context: RequestContext
  /** Handles a request of the same principal. */
  run(context: RequestContext): Promise<{ readonly result: unknown }>
}

/** What is read in each database. */
export interface Reading {
  /** Undefined: only the position. */
  readonly statement: SleeperShare['statement']
  readonly consistency: Consistency
  readonly timeoutMs: number | undefined
}

/**
 * Reads the first of these databases, at least one: sleeping ones in shares at their nodes, and the others as peeks.
 * @returns their outcomes in the same order. `true` is a database that is still at its position
 */
export const readSelected = async (
  serving: Serving,
  targets: readonly Target[],
  reading: Reading,
): Promise<readonly (Outcome | true)[]> => {
  const { node, context } = serving
  const leftMs = (): number => Math.max(0, context.deadline.leftMs() - MARGIN_MS)
  // Each read gets the same time. Votes, shares and peeks each may delay its start.
  const beginMs = Math.floor(Math.min(PAGE.ms, leftMs() / 10))
  const timeoutMs = Math.max(
    1,
    Math.floor(Math.min(reading.timeoutMs ?? LIMITS.queryTimeoutMs, leftMs() - 3 * beginMs)),
  )
  const found: (Found | undefined)[] = targets.map(() => undefined)

  const peekAt = (places: readonly number[]): Promise<number> =>
    inOrder(places, { lanes: LANES, ms: beginMs, bytes: PAGE.bytes }, async (at, mayWait) => {
      const outcome = await peek(serving, targets[at] as Target, {
        ...reading,
        timeoutMs: Math.min(timeoutMs, Math.ceil(leftMs()) || 1),
      })
      if (!needsOwnTurn(outcome, mayWait)) found[at] = outcome
      return bytesOf(outcome)
    })
  const { shares, others } = divide(node, targets)
  const limits = {
    beginMs,
    timeoutMs,
    bytesMax: Math.floor(PAGE.bytes / shares.size),
    yields: node.sleepers.mustYield(),
  }
  const readShare = async ([peerId, places]: [string, readonly number[]]): Promise<void> => {
    const own = places.map((at) => targets[at] as Target)
    const share = {
      names: own.map(({ record }) => record.name),
      clusterIds: own.map(({ record }) => record.decree.clusterId),
      since: own.map(({ since }) => since),
      ...(reading.statement && { statement: reading.statement }),
      ...limits,
    }
    const outcomes = await node.sleepers.readAt(peerId, share, context.deadline.signal)
    for (const [index, outcome] of outcomes.entries()) found[places[index] as number] = outcome
  }
  await Promise.all([peekAt(others), ...[...shares].map(readShare)])

  const refused = [...before(found, undefined).keys()].filter((at) => found[at] === false)
  // After a slow share, the next page has the full time for them.
  await peekAt(leftMs() >= timeoutMs + beginMs ? refused : refused.filter((at) => at === 0))
  context.deadline.check()
  return fitting(before(before(found, undefined), false) as (Outcome | true)[])
}

/** The items before the first occurrence of `end`. */
const before = <T>(items: readonly T[], end: T): readonly T[] =>
  items.includes(end) ? items.slice(0, items.indexOf(end)) : items

/** Gives each sleeping database to one node. That is the same node each time, which remembers the version of its file. */
const divide = ({ reserved, sleepers }: AcrossComponents, targets: readonly Target[]) => {
  const usable = sleepers.heardNodes()
  const [shares, others] = [new Map<string, number[]>(), [] as number[]]
  for (const [at, { record }] of targets.entries()) {
    const holders = reserved.has(record.name) ? [] : sleepingHolders(record).filter((peerId) => usable.has(peerId))
    const peerId = holders[Number.parseInt(record.decree.clusterId.slice(0, 6), 16) % holders.length]
    if (peerId === undefined) others.push(at)
    else if (!shares.get(peerId)?.push(at)) shares.set(peerId, [at])
  }
  return { shares, others }
}

const peek = async (
  { node, context, run }: Serving,
  { record, since }: Target,
  { statement = { sql: 'SELECT 1' }, consistency, timeoutMs }: Reading & { readonly timeoutMs: number },
): Promise<Outcome> => {
  // The router would wait seconds for the missing nodes, and do so again for each of their databases.
  const gone = majorityGone(node.network, record, new DbClusterError('NODE_UNREACHABLE', 'a node is not connected'))
  if (gone !== undefined) return { error: toErrorBody(gone) }
  const { database } = splitInternalName(record.name)
  const operation = { op: 'query', database, statement, consistency, since, json: 'arrays', peek: true }
  const request = { requestId: context.request.requestId, timeoutMs, operation } as RequestContext['request']
  const deadline = new Deadline(timeoutMs)
  const stopListening = context.deadline.onOver(deadline.cancel)
  try {
    return (await run({ ...context, deadline, request })).result as Outcome
  } catch (error) {
    const failure = toDbClusterError(error)
    return failure.code === 'TIMEOUT' ? timedOut(timeoutMs) : { error: toErrorBody(failure) }
  } finally {
    stopListening()
    deadline.end()
  }
}

/** The first outcomes that fit into one response. */
const fitting = (outcomes: readonly (Outcome | true)[]): readonly (Outcome | true)[] => {
  let bytes = 0
  for (const [at, outcome] of outcomes.entries()) {
    bytes += outcome === true ? 0 : bytesOf(outcome)
    if (bytes > LIMITS.resultBytes && at > 0) return outcomes.slice(0, at)
  }
  return outcomes
}
