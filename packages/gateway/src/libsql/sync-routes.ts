import { DbClusterError } from '@dbcluster/protocol'
import type { PublicRoute } from '../request/route.js'

const refuse = async (): Promise<never> => {
  throw new DbClusterError('INVALID_REQUEST', 'dbcluster does not support embedded replicas (syncUrl, sync_url)', {
    hint: 'give this address as the url of the client, and leave out the local file and the sync options',
  })
}

/**
 * Refuses embedded replicas. A client asks for `/info` first. If that fails, it tries the older protocol (gRPC), where it hides
 * every error behind a timeout. So `/info` succeeds, and the refusal is the response to the next request.
 */
export const SYNC_ROUTES: readonly PublicRoute[] = [
  {
    method: 'GET',
    path: '/info',
    handle: async () => ({
      status: 200,
      headers: { 'content-type': 'application/json' },
      body: '{"current_generation":1}',
    }),
  },
  { method: 'GET', path: '/export/:generation', handle: refuse },
  // A file that another server has filled asks for the frames that it lacks, or sends its own.
  { method: 'GET', path: '/sync/*', handle: refuse },
  { method: 'POST', path: '/sync/*', handle: refuse },
]
