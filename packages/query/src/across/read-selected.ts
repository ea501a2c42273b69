import { Deadline } from '@dbcluster/base'
import {
  type Consistency,
  type DatabaseRecord,
  LIMITS,
  splitInternalName,
  toDbClusterError,
  toErrorBody,
} from '@dbcluster/protocol'
import type { SleeperShare } from '@dbcluster/protocol/internal'
import type { RequestContext } from '@dbcluster/replica'
import type { AcrossComponents } from './components.js'
import { inOrder, PAGE } from './in-order.js'
import { bytesOf, type Outcome } from './outcome.js'
import type { Found } from './sleepers.js'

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

/** What is read in each database. */
export interface Reading {
  /** Undefined: only the position. */
  readonly statement: SleeperShare['statement']
  readonly consistency: Consistency
  readonly timeoutMs: number | undefined
  /** Handles a request of the same principal. */
  run(context: RequestContext): Promise<{ readonly result: unknown }>
}

/**
 * Reads the first of these databases, at least one: sleeping ones in shares at their nodes, and the others as peeks.
 * @returns their outcomes in the same order. `true` is a database that is still at its position
 */
export const readSelected = async (
  { node, context }: { readonly node: AcrossComponents; readonly context: RequestContext },
  targets: readonly Target[],
  reading: Reading,
): Promise<readonly (Outcome | true)[]> => {
  const wantedMs = reading.timeoutMs ?? LIMITS.queryTimeoutMs
  const sharesMs = Math.ceil(Math.min(wantedMs, context.deadline.leftMs() / 4))
  const found = await readShares(node, targets, { ...reading, timeoutMs: sharesMs, signal: context.deadline.signal })

  // Each read that begins gets the same time, so no database fails because of those before it.
  const leftMs = Math.max(0, context.deadline.leftMs() - MARGIN_MS)
  const ms = Math.min(PAGE.ms, leftMs / 10)
  const timeoutMs = Math.max(1, Math.floor(Math.min(wantedMs, leftMs - ms)))
  const open = [...found.keys()].filter((at) => found[at] === false)
  const count = await inOrder(open, { lanes: LANES, ms, bytes: PAGE.bytes }, async (at) => {
    const outcome = await peek(context, targets[at] as Target, { ...reading, timeoutMs })
    found[at] = outcome
    return bytesOf(outcome)
  })
  context.deadline.check()
  return fitting(found.slice(0, open[count]) as (Outcome | true)[])
}

/** @returns what the nodes have found, up to the first database that one of them has not reached */
const readShares = async (
  node: AcrossComponents,
  targets: readonly Target[],
  {
    statement,
    timeoutMs,
    signal,
  }: Pick<SleeperShare, 'timeoutMs'> & Pick<Reading, 'statement'> & { signal: AbortSignal },
): Promise<Found[]> => {
  const found: Found[] = targets.map(() => false)
  const [shares, yields] = [divide(node, targets), node.sleepers.mustYield()]
  let reached = targets.length
  const read = async ([peerId, places]: [string, readonly number[]]): Promise<void> => {
    const own = places.map((at) => targets[at] as Target)
    const share = {
      names: own.map(({ record }) => record.name),
      clusterIds: own.map(({ record }) => record.decree.clusterId),
      since: own.map(({ since }) => since),
      ...(statement && { statement }),
      yields,
      bytesMax: Math.floor(PAGE.bytes / shares.size),
      timeoutMs,
    }
    const outcomes = await node.sleepers.readAt(peerId, share, signal)
    for (const [index, outcome] of outcomes.entries()) found[places[index] as number] = outcome
    reached = Math.min(reached, places[outcomes.length] ?? reached)
  }
  await Promise.all([...shares].map(read))
  return found.slice(0, reached)
}

/** Gives each sleeping database to one node. That is the same node each time, which remembers the version of its file. */
const divide = (
  { reserved, sleepers }: AcrossComponents,
  targets: readonly Target[],
): ReadonlyMap<string, readonly number[]> => {
  const usable = sleepers.heardNodes()
  const shares = new Map<string, number[]>()
  for (const [at, { record }] of targets.entries()) {
    if (reserved.has(record.name)) continue
    const holders = sleepers.holdersOf(record).filter((peerId) => usable.has(peerId))
    const peerId = holders[Number.parseInt(record.decree.clusterId.slice(0, 6), 16) % holders.length]
    if (peerId !== undefined && !shares.get(peerId)?.push(at)) shares.set(peerId, [at])
  }
  return shares
}

const peek = async (
  context: RequestContext,
  { record, since }: Target,
  { statement = { sql: 'SELECT 1' }, consistency, timeoutMs, run }: Reading & { readonly timeoutMs: number },
): Promise<Outcome> => {
  const { database } = splitInternalName(record.name)
  const operation = { op: 'query', database, statement, consistency, since, json: 'arrays', peek: true }
  const request = { requestId: context.request.requestId, timeoutMs, operation } as RequestContext['request']
  const deadline = new Deadline(timeoutMs)
  const stopListening = context.deadline.onOver(deadline.cancel)
  try {
    return (await run({ ...context, deadline, request })).result as Outcome
  } catch (error) {
    return { error: toErrorBody(toDbClusterError(error)) }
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
