import { setTimeout as pause } from 'node:timers/promises'
import type { Client, Consistency } from '@dbcluster/client'

/** A read that lacked rows which it had to have. */
export interface StaleRead {
  readonly level: Consistency
  readonly via: number
  readonly rows: number
  readonly expected: number
}

/** Clients that count the rows of a table again and again, while others insert. */
export interface WatchedReads {
  /** Reads that have succeeded, by client and level. */
  readonly counts: ReadonlyMap<string, number>
  readonly stale: readonly StaleRead[]
  /** Resolves when each client has read so often at each level from now on. */
  more(count: number): Promise<void>
  /** Stops, and resolves when every read has ended. */
  stop(): Promise<void>
}

const READ_PAUSE_MS = 10
const GIVE_UP_MS = 4_000

/** @param acknowledged inserts into `rows` so far, which only grow */
export const watchReads = (clients: readonly Client[], database: string, acknowledged: () => number): WatchedReads => {
  const stopping = new AbortController()
  const counts = new Map<string, number>()
  const stale: StaleRead[] = []
  const read = async (via: number, level: 'weak' | 'strong'): Promise<void> => {
    const db = await (clients[via] as Client).database(database)
    while (!stopping.signal.aborted) {
      const expected = acknowledged()
      try {
        const { rows } = await db.query('SELECT count(*) AS n FROM rows', [], {
          consistency: level,
          timeoutMs: GIVE_UP_MS,
        })
        const found = Number(rows[0]?.[0])
        if (found < expected) stale.push({ level, via, rows: found, expected })
        counts.set(`${via} ${level}`, (counts.get(`${via} ${level}`) ?? 0) + 1)
      } catch {
        // Nobody leads, or the node is starting.
      }
      await pause(READ_PAUSE_MS)
    }
  }
  const running = clients.flatMap((_, via) => [read(via, 'weak'), read(via, 'strong')])
  return {
    counts,
    stale,
    more: async (count) => {
      const wanted = [...counts].map(([key, now]) => [key, now + count] as const)
      while (wanted.some(([key, least]) => (counts.get(key) ?? 0) < least)) await pause(5)
    },
    stop: async () => {
      stopping.abort()
      await Promise.all(running)
    },
  }
}
