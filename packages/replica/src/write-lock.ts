import type { Deadline } from '@dbcluster/base'
import { DbClusterError } from '@dbcluster/protocol'

/** How long a write waits for an open transaction. */
const WAIT_LIMIT_MS = 5_000

/** Ordinary write requests share the lock. An open transaction that writes holds the lock exclusively. */
export type LockMode = 'shared' | 'exclusive'

interface Waiter {
  readonly mode: LockMode
  admit(): void
}

/**
 * Makes a database's other writers wait, in order of arrival, while an open transaction writes.
 * The lock only saves retries. Even without it, no update is lost: the commit fails if the data version has changed (`entries/data-version.ts`).
 */
export class WriteLock {
  readonly #waiters: Waiter[] = []
  #sharers = 0
  #isExclusive = false
  readonly #waitLimitMs: number

  /** Creates a free lock. @param waitLimitMs the timeout of `acquire`. @default 5,000 */
  constructor(waitLimitMs = WAIT_LIMIT_MS) {
    this.#waitLimitMs = waitLimitMs
  }

  /** Whether a request waits for the lock. */
  get isWanted(): boolean {
    return this.#waiters.length > 0
  }

  /**
   * Waits for the lock, and takes it.
   * @returns an idempotent function that releases the lock
   * @throws DbClusterError `SQLITE_BUSY` after `waitLimitMs`; `TIMEOUT`, `CANCELLED`
   */
  async acquire(mode: LockMode, deadline: Deadline): Promise<() => void> {
    deadline.check()
    if (!this.isWanted && this.#isFree(mode)) this.#enter(mode)
    else await this.#wait(mode, deadline)
    let isHeld = true
    return () => {
      if (!isHeld) return
      isHeld = false
      if (mode === 'exclusive') this.#isExclusive = false
      else this.#sharers -= 1
      this.#admitWaiters()
    }
  }

  #wait(mode: LockMode, deadline: Deadline): Promise<void> {
    return new Promise((resolve, reject) => {
      const end = (): void => {
        clearTimeout(timer)
        stopListening()
      }
      const giveUp = (error: DbClusterError): void => {
        end()
        this.#waiters.splice(this.#waiters.indexOf(waiter), 1)
        reject(error)
        // Check the queue again. If the removed waiter wanted the lock exclusively, it may have blocked waiters that can share the lock.
        this.#admitWaiters()
      }
      const admit = (): void => {
        end()
        resolve()
      }
      const waiter: Waiter = { mode, admit }
      this.#waiters.push(waiter)
      const timer = setTimeout(() => giveUp(busy(this.#waitLimitMs)), this.#waitLimitMs)
      const stopListening = deadline.onOver(giveUp)
    })
  }

  #admitWaiters(): void {
    for (let [next] = this.#waiters; next !== undefined && this.#isFree(next.mode); [next] = this.#waiters) {
      this.#waiters.shift()
      this.#enter(next.mode)
      next.admit()
    }
  }

  #isFree(mode: LockMode): boolean {
    return !this.#isExclusive && (mode === 'shared' || this.#sharers === 0)
  }

  #enter(mode: LockMode): void {
    if (mode === 'exclusive') this.#isExclusive = true
    else this.#sharers += 1
  }
}

const busy = (waitedMs: number): DbClusterError =>
  new DbClusterError('SQLITE_BUSY', `database is locked: a transaction has been writing for ${waitedMs / 1_000} s`, {
    hint: 'nothing was applied: send it again, and keep transactions short',
  })
