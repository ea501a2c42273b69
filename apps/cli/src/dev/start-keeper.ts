import { spawn } from 'node:child_process'
import { once } from 'node:events'
import type { ProcessIdentity } from '@dbcluster/runtime'

/** What the keeper knows from its start. */
export interface KeptCluster {
  readonly directory: string
  /** Whether the directory is deleted in the end. */
  readonly isTemporary: boolean
  readonly devPid: number
}

/** The process that cleans up if this one is killed. */
export interface Keeper {
  /** Names a process that must not outlive this one. */
  add(child: ProcessIdentity): void
  /** Ends the keeper, which then cleans up nothing. Never rejects. */
  dismiss(): Promise<void>
}

/**
 * Starts the keeper in its own session, so that a signal to the process group of `dev` does not reach it.
 * @param program the built `keeper.js`
 * @throws when the system refuses
 */
export const startKeeper = async (program: string, cluster: Omit<KeptCluster, 'devPid'>): Promise<Keeper> => {
  const kept: KeptCluster = { ...cluster, devPid: process.pid }
  const keeper = spawn(process.execPath, [program, JSON.stringify(kept)], {
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore'],
  })
  await once(keeper, 'spawn')
  const ended = once(keeper, 'exit').catch(() => undefined)
  // The cluster also works after somebody has killed its keeper.
  keeper.stdin.on('error', () => undefined)
  return {
    add: ({ pid, startTime }) => void keeper.stdin.write(`${JSON.stringify({ pid, startTime })}\n`),
    dismiss: async () => {
      keeper.kill('SIGKILL')
      await ended
    },
  }
}
