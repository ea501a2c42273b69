import type { Handlers } from '@dbcluster/base'
import type { SpawnCommand } from '../process-host.js'
import type { SpawnerMethods } from './spawner-messages.js'

/** A request of a node of release 0.1.0. */
type EarlierRequest =
  | { readonly type: 'spawn'; readonly id: number; readonly command: SpawnCommand }
  | { readonly type: 'signal'; readonly id: number; readonly name: 'SIGTERM' | 'SIGKILL' }

/** A reply that such a node understands. */
export type EarlierReply =
  | { readonly type: 'spawned'; readonly id: number; readonly pid: number; readonly startTime: string }
  | { readonly type: 'refused'; readonly id: number; readonly reason: string }
  | { readonly type: 'exited'; readonly id: number; readonly code?: number; readonly signal?: string }

/**
 * Handles a message of a node of release 0.1.0. Such a node starts this program if it loses its spawner between the
 * install of a newer release and its own restart.
 */
export const serveEarlierNode = async (
  message: unknown,
  handlers: Handlers<SpawnerMethods>,
  reply: (message: EarlierReply) => void,
): Promise<void> => {
  const request = message as EarlierRequest
  if (request.type === 'signal') return handlers.signal(request, {})
  const { id } = request
  try {
    reply({ type: 'spawned', id, ...(await handlers.spawn(request, {})) })
    const { code, signal } = await handlers.wait(id, {})
    reply({ type: 'exited', id, ...(code === undefined ? {} : { code }), ...(signal === undefined ? {} : { signal }) })
  } catch (error) {
    reply({ type: 'refused', id, reason: error instanceof Error ? error.message : String(error) })
  }
}
