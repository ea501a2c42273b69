import type { HistoryRecord } from '@dbcluster/protocol'
import type { HistoryStore } from '../history-store.js'
import type { Timeline } from '../segment-name.js'
import { findChain, recordsOf } from './chain.js'

interface Reading {
  readonly store: HistoryStore
  readonly signal: AbortSignal
}

/** Segments that are searched for a first table. An application that goes on writing for so long has probably created one. */
const SEARCHED_MAX = 200

/**
 * Where the stored part of a timeline begins. If that is index 1, the database began empty: one from a file begins with a snapshot.
 * @returns the first index, and a time at which the timeline existed
 */
export const beginningOf = async (
  { store, signal }: Reading,
  timeline: Timeline | undefined,
): Promise<{ readonly index: number; readonly timeMs: number } | undefined> => {
  if (timeline === undefined) return undefined
  for (const folder of await store.folders(timeline, signal)) {
    const [segment] = await store.segments(timeline, folder, signal)
    if (segment === undefined) continue
    const [record] = await store.get(segment, signal)
    return { index: segment.first, timeMs: Math.min(record?.appendedAtMs ?? segment.throughMs, segment.throughMs) }
  }
  return undefined
}

/** Whether a database that had no table at an index got one later. */
export const hasTableInHistory = async (
  { store, signal, createsTable }: Reading & { createsTable(record: HistoryRecord): boolean },
  timeline: Timeline | undefined,
  afterIndex: number,
): Promise<boolean> => {
  const { segments, isBroken } = await findChain(store, { timeline, afterIndex, end: {} }, signal)
  if (isBroken || segments.filter(({ writes }) => writes > 0).length > SEARCHED_MAX) return true
  for await (const record of recordsOf(store, { afterIndex, segments }, signal)) if (createsTable(record)) return true
  return false
}
