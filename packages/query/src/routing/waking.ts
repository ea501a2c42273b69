import { setTimeout as pause } from 'node:timers/promises'
import type { DatabaseComponents, Route } from '@dbcluster/replica'

/** A read that waits for a wake tries the sleeping file again at this interval. */
const READ_AGAIN_MS = 250
/** A request keeps the database that it woke awake for at most this long before it runs. A database that cannot serve must give its place up. */
const STAY_MAX_MS = 5_000

type Gates = DatabaseComponents['gates']

/** Waits at the gate here. A read that may get the sleeping file yet is never refused at once. */
export const passGate = (
  { gates, coordinator }: Pick<DatabaseComponents, 'gates' | 'coordinator'>,
  { record: { name }, deadline, readOnly }: Route,
  signal: AbortSignal,
): ReturnType<Gates['pass']> => {
  const mayReadFile = readOnly && coordinator.ownReplica(name).isUp !== true
  return gates.pass(name, signal, { leftMs: deadline.leftMs(), mayReadFile })
}

/**
 * Waits for a wake, and meanwhile repeats a read of the sleeping file. That file is not readable while the database falls asleep, and
 * the wake may have to wait long for a place.
 * @returns the result of whichever ends first
 */
export const wakeOrRead = async <W, R>(
  { deadline }: Route,
  wake: (signal: AbortSignal) => Promise<W>,
  read: () => Promise<R | undefined>,
): Promise<W | R> => {
  const ending = new AbortController()
  const end = (): void => ending.abort(deadline.signal.reason)
  if (deadline.signal.aborted) end()
  deadline.signal.addEventListener('abort', end, { once: true })
  const waking = wake(ending.signal).then((woken) => ({ woken }))
  try {
    for (;;) {
      const woken = await Promise.race([waking, pause(READ_AGAIN_MS, undefined, { ref: false })])
      if (woken !== undefined) return woken.woken
      const result = await read()
      if (result !== undefined) return result
    }
  } finally {
    deadline.signal.removeEventListener('abort', end)
    ending.abort()
  }
}

/**
 * Counts a request as in progress from the wake on. It may still have to wait for a leader, or go to the leader's node. The database
 * would look idle meanwhile, and lose its place.
 */
export class Stay {
  readonly #gates: Gates
  readonly #route: Route
  #leave: (() => void) | undefined
  #timer: NodeJS.Timeout | undefined

  constructor(gates: Gates, route: Route) {
    this.#gates = gates
    this.#route = route
  }

  begin(): void {
    this.end()
    this.#leave = this.#gates.enterAsleep(this.#route.record.name, this.#route.operation.op)
    this.#timer = setTimeout(this.#leave, STAY_MAX_MS)
  }

  end(): void {
    clearTimeout(this.#timer)
    this.#leave?.()
  }
}
