import { DbClusterError } from '@dbcluster/protocol'
import type { CallerRequest } from '../core/caller-requests.js'

/**
 * Whether other nodes may complete a request after this node has stopped. `ensure` and `hibernate` count as false, because any
 * query may create or wake a database anyway.
 */
const MAY_GO_ON: Readonly<Record<CallerRequest['kind'], boolean>> = {
  ensure: false,
  createLog: false,
  seed: true,
  sealSeed: false,
  cancelSeed: false,
  closeAbandoned: false,
  delete: true,
  hibernate: false,
  verify: false,
  putKey: false,
  putErasure: false,
  putStamp: false,
  changeSettings: true,
  confirmSync: false,
  drain: false,
  forget: true,
  recoverNetwork: true,
  setReplication: true,
  move: true,
  recover: true,
}

/** The error of a request that was in progress when this node stopped. */
export const interrupted = (kind: CallerRequest['kind']): DbClusterError =>
  MAY_GO_ON[kind]
    ? new DbClusterError('OUTCOME_UNKNOWN', 'the change has begun, and may still take effect: this node is stopping', {
        hint: 'check the state through another node, then repeat the request if need be',
      })
    : isStopping()

/** The error of a request that arrives when this node has stopped. */
export const isStopping = (): DbClusterError =>
  new DbClusterError('SHUTTING_DOWN', 'this node is stopping', { hint: 'send the request to another node' })
