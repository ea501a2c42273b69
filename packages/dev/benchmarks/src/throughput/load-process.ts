import { fork } from 'node:child_process'
import { once } from 'node:events'
import { fileURLToPath } from 'node:url'
import type { Turn, TurnReport } from './load.js'

/** The process that sends the load, one turn after the other. */
export interface LoadProcess extends Disposable {
  /** @throws Error with the text of the first answer that was wrong */
  run(turn: Turn): Promise<TurnReport>
}

/** Starts it. */
export const startLoadProcess = (): LoadProcess => {
  const child = fork(fileURLToPath(new URL('load.js', import.meta.url)))
  const ended = once(child, 'exit').then(([code]) => ({
    report: undefined,
    error: `the load process ended with ${code}`,
  }))
  return {
    run: async (turn) => {
      const said = once(child, 'message').then(([message]) => message as { report?: TurnReport; error?: string })
      child.send(turn)
      const { report, error } = await Promise.race([said, ended])
      if (report === undefined)
        throw new Error(`${turn.workload} by ${turn.connections} connections of ${turn.address.kind}: ${error}`)
      return report
    },
    [Symbol.dispose]: () => void child.kill(),
  }
}
