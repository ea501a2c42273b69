import type { HistoryRecord } from '@dbcluster/protocol'
import type { Backup } from '../../catalog/listing.js'
import type { HistoryStore } from '../history-store.js'
import { SEED_INDEX, type Timeline } from '../segment-name.js'
import { findChain, recordsOf } from './chain.js'

interface Reading {
  readonly store: HistoryStore
  readonly signal: AbortSignal
}

/** With all that the store has of a database, the oldest first. */
interface Stored extends Reading {
  readonly backups: readonly Backup[]
  readonly timelines: readonly Timeline[]
}

interface Beginning {
  readonly index: number
  readonly timeMs: number
  readonly notBeforeMs: number | undefined
}

/** Segments that are searched for a first table. An application that goes on writing for so long has probably created one. */
const SEARCHED_MAX = 200

/**
 * Where the stored part of a timeline begins. If that is index 1, the database began empty: one from a file begins with a snapshot.
 * @returns the first index, a time at which the timeline existed, and an earlier one if a wrong clock leaves that in doubt
 */
export const beginningOf = async (
  { store, signal }: Reading,
  timeline: Timeline | undefined,
): Promise<Beginning | undefined> => {
  if (timeline === undefined) return undefined
  for (const folder of await store.folders(timeline, signal)) {
    const [segment] = await store.segments(timeline, folder, signal)
    if (segment === undefined) continue
    const [record] = await store.get(segment, signal)
    const timeMs = Math.min(record?.appendedAtMs ?? segment.throughMs, segment.throughMs)
    return { index: segment.first, timeMs, notBeforeMs: record?.notBeforeMs }
  }
  return undefined
}

/**
 * The time up to the first image, if a database began from a file that did not reach the store. Nothing records when it began, so the
 * gap begins when the generation before was last seen.
 */
export const gapAfterSeed = async (
  reading: Stored,
  timeline: Timeline,
): Promise<{ readonly fromMs: number; readonly toMs: number } | undefined> => {
  const backups = reading.backups.filter(({ network }) => network === timeline.network)
  const at = backups.findIndex(({ generation }) => generation === timeline.generation)
  const [previous, first] = [backups[at - 1], backups[at]]
  if (timeline.recovery > 0 || first?.note?.isImage !== true || first.note.position?.index === SEED_INDEX)
    return undefined
  const began = await beginningOf(reading, timeline)
  if (began?.index !== SEED_INDEX + 1) return undefined
  const seenMs = previous === undefined ? Number.POSITIVE_INFINITY : await lastSeenMs(reading, previous)
  return { fromMs: Math.min(seenMs, began.timeMs - 1), toMs: first.takenAtMs }
}

/** The last time at which the generation of a copy is known to have served. Its last copy can be seconds younger than its successor. */
export const lastSeenMs = async (
  { store, signal, backups, timelines }: Stored,
  copy: Pick<Backup, 'network' | 'generation' | 'takenAtMs'>,
): Promise<number> => {
  const isOfIt = (one: Backup | Timeline): boolean => one.network === copy.network && one.generation === copy.generation
  const backup = backups.findLast((one) => isOfIt(one) && !one.isFinal)
  if (backup === undefined) return copy.takenAtMs
  const timeline = timelines.findLast(isOfIt)
  const segment = timeline && (await store.last(timeline, signal))
  return Math.max(backup.takenAtMs, segment?.throughMs ?? 0)
}

/** Whether a database that had no table at an index got one later. */
export const hasTableInHistory = async (
  { store, signal, createsTable }: Reading & { createsTable(record: HistoryRecord): boolean },
  timeline: Timeline | undefined,
  afterIndex: number,
): Promise<boolean> => {
  const chain = await findChain(store, { timeline, afterIndex, end: {} }, signal)
  if (chain.isBroken || chain.segments.filter(({ writes }) => writes > 0).length > SEARCHED_MAX) return true
  for await (const record of recordsOf(chain, signal)) if (createsTable(record)) return true
  return false
}
