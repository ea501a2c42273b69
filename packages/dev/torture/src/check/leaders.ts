import type { Operation } from '../history/operations.js'
import { isExact } from './reads.js'

/** A time in which one node served all writes and exact reads of a database, in microseconds. */
interface Reign {
  readonly node: string
  readonly from: number
  to: number
}

/** The node that led the database of a key during a whole time; undefined if the leader may have changed. */
export type SteadyLeader = (key: string, from: number, to: number) => string | undefined

/**
 * Finds the leaders in the answers that clients got. That also shows elections that no fault caused. A write that bypassed
 * the leader's node, or an exact read of a sleeping database, looks like a change of leader: it only makes checks milder.
 */
export const steadyLeaders = (operations: readonly Operation[]): SteadyLeader => {
  const reigns = new Map<string, Reign[]>()
  const witnesses = operations.filter(({ invocation }) => !('level' in invocation) || isExact(invocation.level))
  for (const { invocation, servedBy, calledAt, endedAt } of witnesses) {
    if (servedBy === undefined) continue
    const own = reigns.get(databaseOf(invocation.key)) ?? []
    reigns.set(databaseOf(invocation.key), own)
    const last = own.at(-1)
    if (last?.node === servedBy) last.to = calledAt
    else own.push({ node: servedBy, from: endedAt, to: calledAt })
  }
  return (key, from, to) => reigns.get(databaseOf(key))?.find((reign) => reign.from <= from && to <= reign.to)?.node
}

const databaseOf = (key: string): string => key.slice(0, key.indexOf('/'))
