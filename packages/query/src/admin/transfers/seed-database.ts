import type { CallerRequest } from '@dbcluster/coordinator'
import type { AdminNode } from '../components.js'

/**
 * Has the coordinator make a database from a file, until the signal withdraws that.
 * @throws DbClusterError `CANCELLED`, and the errors of the request `seed`
 */
export const seedDatabase = async (
  { coordinator }: Pick<AdminNode, 'coordinator'>,
  request: CallerRequest<'seed'>,
  signal: AbortSignal,
): Promise<void> => {
  signal.throwIfAborted()
  const { name, seed } = request
  // It fails only on a node that stops. The request below then fails too.
  const cancel = (): void => void coordinator.ask({ kind: 'cancelSeed', name, seed }).catch(() => undefined)
  signal.addEventListener('abort', cancel)
  try {
    await coordinator.ask(request)
  } finally {
    signal.removeEventListener('abort', cancel)
  }
}
