import { setTimeout } from 'node:timers/promises'
import { isDbClusterError } from '@dbcluster/protocol'
import type { RqliteClient } from '../client/rqlite-client.js'
import { lookAgainMs } from './look-again.js'

/** Creation and waking wait for what is found. */
const LOOKS = { shortestMs: 20, longestMs: 250 } as const
/** A new process listens after about this time. */
const START_MS = 30
/** A look that takes longer is given up and repeated: the majority may have changed meanwhile. */
const LOOK_LIMIT_MS = 3_000

/** How readiness is waited for. */
export interface ReadyInit {
  /** Told whenever rqlited answers, ready or not. */
  readonly onAnswer?: () => void
  /**
   * It joins, and asks again this often. An attempt can fail at the asker and be committed all the same: it serves then, and
   * still asks once more. So it has to be ready for longer than that. If a leader removed it earlier, that request would add it again.
   */
  readonly joinIntervalMs?: number
  /** Called once, when rqlited answers. If this function finds the replica ready, the polling ends. */
  readonly shortcut?: ((signal: AbortSignal) => Promise<boolean>) | undefined
}

/** Waits until rqlited answers at all, member of a cluster or not. Ends early, with false, when the signal is aborted. */
export const waitUntilUp = (client: RqliteClient, signal: AbortSignal): Promise<boolean> =>
  waitUntil(signal, async () => {
    await client.status({ signal, timeoutMs: LOOK_LIMIT_MS })
    return true
  })

/**
 * Waits until a replica is ready: a read through Raft, since `/readyz` is content before anybody knows that a majority works, and
 * the log applied. Ends early, with false, when the signal is aborted.
 */
export const waitUntilReady = async (
  client: RqliteClient,
  signal: AbortSignal,
  { onAnswer, joinIntervalMs, shortcut }: ReadyInit = {},
): Promise<boolean> => {
  const options = { signal, timeoutMs: LOOK_LIMIT_MS }
  const knowsLeader = async (): Promise<boolean> => {
    const knows = await client.knowsLeader(options).catch((error: unknown) => {
      // rqlited waits for a leader that it knows, and cannot reach.
      if (isDbClusterError(error) && error.code === 'TIMEOUT') return false
      throw error
    })
    onAnswer?.()
    return knows
  }
  if (shortcut !== undefined) {
    await pause(START_MS, signal)
    if ((await waitUntil(signal, () => knowsLeader().then(() => true))) && (await shortcut(signal))) return true
  }
  const isReady = async (): Promise<boolean> => {
    if (!(await knowsLeader())) return false
    await client.readThroughRaft(options)
    // Asked before that read, a follower would often miss the end of the log, and rqlited looks for it every 50 ms only.
    if (!(await client.ready(options))) return false
    // Fails if another replica of the database has the port, and has given all these answers.
    await client.status(options)
    return true
  }
  if (!(await waitUntil(signal, isReady))) return false
  if (joinIntervalMs === undefined) return true
  await pause(2 * joinIntervalMs, signal)
  return waitUntil(signal, isReady)
}

const waitUntil = async (signal: AbortSignal, holds: () => Promise<boolean>): Promise<boolean> => {
  const beganMs = performance.now()
  while (!signal.aborted) {
    try {
      if (await holds()) return true
    } catch {
      // Not listening yet, no leader yet: that is what is waited for.
    }
    await pause(lookAgainMs(performance.now() - beganMs, LOOKS), signal)
  }
  return false
}

const pause = (ms: number, signal: AbortSignal): Promise<void> =>
  setTimeout(ms, undefined, { signal }).catch(() => undefined)
