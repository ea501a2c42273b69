import { DbClusterError } from '@dbcluster/protocol'
import type { Deadline } from '../deadline.js'

/** How long a write waits for a transaction that stays open. */
const WAIT_LIMIT_MS = 5_000

interface Waiting {
  readonly alone: boolean
  pass(): void
}

interface Gate {
  /** Requests with writes that are under way. */
  writing: number
  /** Whether a transaction has the database to itself. */
  taken: boolean
  /** The first one goes next. */
  readonly waiting: Waiting[]
}

/**
 * One gate for each database, which all that write on this node's replica pass. Requests pass it side by side. An open transaction
 * that writes has it alone, so that it need not fail because of others. Whoever waits is let through in the order of arrival.
 *
 * It only saves work: that no update is lost is the task of the data's version.
 */
export class WriteLocks {
  readonly #gates = new Map<string, Gate>()

  /** Whether anybody waits because of a transaction. */
  isWanted(name: string): boolean {
    return (this.#gates.get(name)?.waiting.length ?? 0) > 0
  }

  /**
   * Passes the gate.
   * @param alone waits until nobody else writes, and keeps them out
   * @returns how to leave
   * @throws DbClusterError `SQLITE_BUSY` after {@link WAIT_LIMIT_MS}; `TIMEOUT`, `CANCELLED`
   */
  async pass(name: string, alone: boolean, deadline: Deadline): Promise<() => void> {
    deadline.check()
    const gate = this.#gates.get(name) ?? { writing: 0, taken: false, waiting: [] }
    this.#gates.set(name, gate)
    const isFree = !gate.taken && gate.waiting.length === 0 && (!alone || gate.writing === 0)
    if (isFree) enter(gate, alone)
    else await this.#wait(name, gate, { alone, deadline })
    let left = false
    return () => {
      if (left) return
      left = true
      if (alone) gate.taken = false
      else gate.writing -= 1
      this.#letThrough(name, gate)
    }
  }

  /** Does what writes, side by side with others. @throws as {@link pass}, and what the work throws */
  async during<T>(name: string, deadline: Deadline, work: () => Promise<T>): Promise<T> {
    const leave = await this.pass(name, false, deadline)
    return work().finally(leave)
  }

  #wait(
    name: string,
    gate: Gate,
    { alone, deadline }: { readonly alone: boolean; readonly deadline: Deadline },
  ): Promise<void> {
    return new Promise((resolve, reject) => {
      const end = (): void => {
        clearTimeout(timer)
        stopListening()
      }
      const giveUp = (error: DbClusterError): void => {
        end()
        gate.waiting.splice(gate.waiting.indexOf(waiting), 1)
        reject(error)
        // Those behind may pass side by side with those that write.
        this.#letThrough(name, gate)
      }
      const waiting: Waiting = {
        alone,
        pass: () => {
          end()
          resolve()
        },
      }
      gate.waiting.push(waiting)
      const timer = setTimeout(() => giveUp(busy()), WAIT_LIMIT_MS)
      const stopListening = deadline.onOver(giveUp)
    })
  }

  #letThrough(name: string, gate: Gate): void {
    for (let [next] = gate.waiting; next !== undefined; [next] = gate.waiting) {
      if (gate.taken || (next.alone && gate.writing > 0)) return
      gate.waiting.shift()
      enter(gate, next.alone)
      next.pass()
    }
    if (!gate.taken && gate.writing === 0) this.#gates.delete(name)
  }
}

const enter = (gate: Gate, alone: boolean): void => {
  if (alone) gate.taken = true
  else gate.writing += 1
}

const busy = (): DbClusterError =>
  new DbClusterError(
    'SQLITE_BUSY',
    `database is locked: a transaction has been writing for ${WAIT_LIMIT_MS / 1_000} s`,
    {
      hint: 'nothing was applied: send it again, and keep transactions short',
    },
  )
