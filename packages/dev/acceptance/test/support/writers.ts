import { setTimeout as pause } from 'node:timers/promises'
import type { Client, Database } from '@dbcluster/client'

/** Clients that write until they are told to stop, and remember what was acknowledged. */
export interface Writers {
  /** Rows whose write was acknowledged, in no order. */
  readonly acknowledged: readonly number[]
  /** Codes of the errors that were seen. */
  readonly errors: ReadonlySet<string>
  /** The longest time between two acknowledgements so far, in milliseconds. */
  readonly longestPauseMs: number
  /** Resolves when at least this many rows were acknowledged. */
  reached(count: number): Promise<void>
  /** Stops, and resolves when every write has ended. */
  stop(): Promise<void>
}

/** Settings of {@link startWriters}. */
export interface WritersInit {
  /** Writers for each client. @default 4 */
  readonly each?: number
  /** The lowest number. @default 1 */
  readonly first?: number
  /** A test that allows no error needs more, or it fails on a busy machine. @default 4_000 */
  readonly timeoutMs?: number
}

/**
 * Writers run at full speed while a test waits in `reached` and for this time afterwards, so the fault that follows hits writes in
 * flight. Then they slow down, and leave the processor to the nodes that start.
 */
const FULL_SPEED_MS = 500
const SLOW_PAUSE_MS = 200

/** Starts writers on `rows (n INTEGER PRIMARY KEY)`; no number is written twice. */
export const startWriters = async (
  clients: readonly Client[],
  database: string,
  { each = 4, first = 1, timeoutMs = 4_000 }: WritersInit = {},
): Promise<Writers> => {
  const handles = await Promise.all(clients.map((client) => client.database(database)))
  const acknowledged: number[] = []
  const errors = new Set<string>()
  const leaving = new AbortController()
  let next = first
  let longestPauseMs = 0
  let lastMs = performance.now()
  let awaitedAtMs = lastMs
  const write = async (db: Database): Promise<void> => {
    while (!leaving.signal.aborted) {
      const n = next
      next += 1
      try {
        await db.execute('INSERT INTO rows VALUES (?)', [n], { timeoutMs, signal: leaving.signal })
        acknowledged.push(n)
        const nowMs = performance.now()
        longestPauseMs = Math.max(longestPauseMs, nowMs - lastMs)
        lastMs = nowMs
      } catch (error) {
        errors.add((error as { readonly code?: string }).code ?? String(error))
        await pause(5)
      }
      if (performance.now() - awaitedAtMs > FULL_SPEED_MS) await pause(SLOW_PAUSE_MS)
    }
  }
  const running = handles.flatMap((db) => Array.from({ length: each }, () => write(db)))
  return {
    acknowledged,
    errors,
    get longestPauseMs() {
      return longestPauseMs
    },
    reached: async (count) => {
      do {
        awaitedAtMs = performance.now()
        await pause(5)
      } while (acknowledged.length < count)
    },
    stop: async () => {
      leaving.abort()
      await Promise.all(running)
    },
  }
}
