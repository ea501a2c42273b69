import { setTimeout as pause } from 'node:timers/promises'
import type { RqliteClient } from '../client/rqlite-client.js'
import { lookAgainMs } from '../process/look-again.js'

/** A creation waits for the outcome. But each poll takes processor time from the replicas that are to join. */
const LOOKS = { shortestMs: 15, longestMs: 500 } as const

/** Waits until Raft's configuration holds this many voters; undefined when the signal ended it. */
export const watchVoters = async (
  client: RqliteClient,
  wanted: number,
  signal: AbortSignal,
): Promise<number | undefined> => {
  const beganMs = performance.now()
  while (!signal.aborted) {
    const view = await client.status({ signal, timeoutMs: 2_000 }).catch(() => undefined)
    // The list is that of the newest configuration in the log: sure is only what is committed. Another one may lead by then.
    const isCommitted = view !== undefined && view.lastLogIndex > 0 && view.commitIndex === view.lastLogIndex
    if (isCommitted && view.voters.length >= wanted) return view.voters.length
    await pause(lookAgainMs(performance.now() - beganMs, LOOKS), undefined, { signal }).catch(() => undefined)
  }
  return undefined
}
